package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An atomic read of several keys. It is retried and hedged like a get. */
final class TransactGetCall extends TransactionCall<ItemValues> {
    private final List<Item<?>> items;
    private final TransactGetRequest request;

    private TransactGetCall(
            Engine engine, List<Item<?>> items, TransactGetRequest request, @Nullable Duration timeout) {
        super(engine, items.get(0).bucket(), items.get(0).key, request.getItemsList(), timeout, engine.nanos());
        this.items = items;
        this.request = request;
    }

    static ItemValues read(Engine engine, List<Item<?>> items, @Nullable Duration timeout) {
        Waiting waiting = new Waiting(engine);
        waiting.refuseLoopThread();
        try {
            return waiting.await(start(engine, items, timeout, true), timeout, false);
        } catch (QuorateException failure) {
            throw errorsOf(items).complete(failure);
        }
    }

    static CompletableFuture<ItemValues> readAsync(Engine engine, List<Item<?>> items, @Nullable Duration timeout) {
        return CallFuture.failingAs(start(engine, items, timeout, false), errorsOf(items)::complete, engine);
    }

    private static TransactionErrors errorsOf(List<Item<?>> items) {
        return new TransactionErrors(items, Map.of(), null);
    }

    private static CompletableFuture<ItemValues> start(
            Engine engine, List<Item<?>> items, @Nullable Duration timeout, boolean wait) {
        Options.checkTimeout(timeout);
        TransactGetRequest.Builder request = TransactGetRequest.newBuilder();
        items.forEach(item -> request.addItemsBuilder().setBucket(item.bucket()).setKey(item.key));
        return items.isEmpty()
                ? CompletableFuture.completedFuture(new ItemValues(items, List.of()))
                : new TransactGetCall(engine, items, request.build(), timeout).submit(wait);
    }

    @Override
    public RequestKind kind() {
        return RequestKind.TRANSACT_GET;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        leaving.attempt.allowForTransaction(keyCount(), transferMillis(leaving));
        return request;
    }

    @Override
    protected void gotAtomically(TransactGetResponse response) {
        engine.succeed(this, new ItemValues(items, response.getResponsesList()));
    }
}
