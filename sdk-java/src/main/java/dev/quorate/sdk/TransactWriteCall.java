package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The commit of a {@link Transaction}. All attempts have the same request id. */
final class TransactWriteCall extends TransactionCall<List<ActionResult>> {
    private final TransactWriteRequest request;

    private TransactWriteCall(Engine engine, TransactWriteRequest request, @Nullable Duration timeout) {
        super(
                engine,
                request.getActions(0).getBucket(),
                request.getActions(0).getKey(),
                request.getActionsList(),
                timeout,
                engine.nanos());
        this.request = request.getRequestId().isEmpty()
                ? request.toBuilder().setRequestId(engine.newRequestId()).build()
                : request;
    }

    static CompletableFuture<List<ActionResult>> start(
            Engine engine, TransactWriteRequest request, @Nullable Duration timeout, boolean wait) {
        return request.getActionsCount() == 0
                ? refuseEmpty()
                : new TransactWriteCall(engine, request, timeout).submit(wait);
    }

    @Override
    public RequestKind kind() {
        return RequestKind.TRANSACT_WRITE;
    }

    /** The start time keeps a node that resumes after a long pause from running the request again (transactions.md M8). */
    @Override
    MessageLite request(AttemptExchange leaving) {
        leaving.attempt.allowForTransaction(keyCount(), transferMillis(leaving));
        long nodeMillis = leaving.attempt.node().connection.nodeMillis(leaving);
        if (nodeMillis == 0) {
            return request;
        }
        Instant began = Instant.ofEpochMilli(nodeMillis).minusNanos(engine.nanos() - startNanos);
        return request.toBuilder().setStartTime(Options.toWire(began)).build();
    }

    @Override
    protected void committed(TransactWriteResponse response) {
        engine.succeed(
                this,
                response.getResultsList().stream()
                        .map(each -> new ActionResult(
                                each.getExisted(), each.getVersion(), each.hasNumber() ? each.getNumber() : null))
                        .toList());
    }
}
