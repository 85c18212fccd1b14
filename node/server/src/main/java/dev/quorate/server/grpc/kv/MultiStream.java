package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.WaitingCall;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of one call and streams their outcomes. It offers them to the queue of its connection in small groups, and only while the client reads: the answers for a thousand
 * keys may be a thousand times larger than the request.
 */
final class MultiStream<T> implements WaitingCall {
    /** Starts one operation; {@code done} is called once, perhaps before it returns. */
    interface Item<T> {
        void start(@Nullable Duration timeout, Consumer<T> done);
    }

    static final int WINDOW = 64;

    private final ServerCallStreamObserver<T> observer;
    private final CallContext call;
    private final ClientQueue queue;
    private final ServerContext context;
    private final List<Item<T>> items;
    private final IntFunction<T> refusal;
    private final Runnable whenEnded;

    /** By index modulo the window: since when an item could start. The wait for earlier items of the call is no sign of overload. */
    private final long[] offeredNanos = new long[WINDOW];

    private EventLoop.@Nullable Timer limit;
    private @Nullable Duration timeout;
    private long beganNanos;
    private boolean ended;
    private boolean queued;
    private int offered;
    private int started;
    private int finished;

    /**
     * @param refusal the outcome of the item with that index if it has waited too long
     * @param whenEnded called once, when no further item will start or be sent
     */
    MultiStream(
            ServerCallStreamObserver<T> observer,
            CallContext call,
            ServerContext context,
            List<Item<T>> items,
            IntFunction<T> refusal,
            Runnable whenEnded) {
        this.observer = observer;
        this.call = call;
        this.queue = call.connection().queue();
        this.context = context;
        this.items = items;
        this.refusal = refusal;
        this.whenEnded = whenEnded;
    }

    /**
     * Call from the service method, while handlers may still be set.
     *
     * @param untilDeadline null if each item has the default timeout
     */
    void start(@Nullable Duration untilDeadline, Duration longest) {
        timeout = untilDeadline;
        beganNanos = context.clock().nanos();
        observer.setOnReadyHandler(this::advance);
        observer.setOnCancelHandler(this::end);
        if (items.isEmpty()) {
            complete();
            return;
        }
        limit = context.loop().after(longest, this::expire);
        advance();
    }

    /** Without this limit, a client that reads nothing and has no deadline would keep its items in memory for ever. */
    private void expire() {
        if (!ended) {
            end();
            observer.onError(StatusMapping.exception(Failure.of(Failure.Kind.DEADLINE)
                    .with(
                            "cause",
                            items.size() - finished + " of " + items.size()
                                    + " outcomes were missing, or not read by the client")));
        }
    }

    private void complete() {
        end();
        observer.onCompleted();
    }

    private void end() {
        if (ended) {
            return;
        }
        ended = true;
        if (limit != null) {
            limit.cancel();
        }
        queue.remove(this);
        queue.hold((long) (started - offered) * ClientQueue.OPERATION_BYTES);
        whenEnded.run();
    }

    private void advance() {
        if (ended || !observer.isReady()) {
            return;
        }
        long nowNanos = context.clock().nanos();
        while (offered < items.size() && offered - finished < WINDOW) {
            offeredNanos[offered++ % WINDOW] = nowNanos;
            queue.hold(ClientQueue.OPERATION_BYTES);
        }
        if (!queued && started < offered) {
            queued = true;
            // Items that have waited for the client to read have not waited for the node.
            Arrays.fill(offeredNanos, nowNanos);
            queue.add(this);
        }
    }

    @Override
    public String user() {
        return call.userName();
    }

    @Override
    public boolean hasNext() {
        queued = !ended && started < offered && observer.isReady();
        return queued;
    }

    @Override
    public long arrivedNanos() {
        return offeredNanos[started % WINDOW];
    }

    @Override
    public @Nullable Duration timeout() {
        return timeout == null ? null : timeout.minusNanos(arrivedNanos() - beganNanos);
    }

    @Override
    public void startNext(@Nullable Duration left) {
        Item<T> item = items.get(take());
        confined(() -> item.start(left, this::done));
    }

    @Override
    public void refuseNext() {
        int index = take();
        confined(() -> done(refusal.apply(index)));
    }

    private int take() {
        queue.hold(-ClientQueue.OPERATION_BYTES);
        return started++;
    }

    /** An exception ends this call, whose client would otherwise wait for the missing outcome. */
    private void confined(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException defect) {
            end();
            observer.onError(StatusMapping.exception(context.defects().report("call of many operations", defect)));
        }
    }

    private void done(T outcome) {
        finished++;
        if (ended || observer.isCancelled()) {
            return;
        }
        observer.onNext(outcome);
        if (finished == items.size()) {
            complete();
        } else {
            advance();
        }
    }
}
