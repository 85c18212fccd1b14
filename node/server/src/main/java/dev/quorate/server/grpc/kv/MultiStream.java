package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.server.grpc.StatusMapping;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of one call and streams their outcomes. It starts them in small groups, and only while the client reads: the answers for a thousand
 * keys may be a thousand times larger than the request.
 */
final class MultiStream<T> {
    /** Starts one operation; {@code done} is called once, perhaps before it returns. */
    interface Item<T> {
        void start(Consumer<T> done);
    }

    static final int WINDOW = 64;

    private final ServerCallStreamObserver<T> observer;
    private final List<Item<T>> items;
    private final Runnable whenEnded;
    private EventLoop.@Nullable Timer limit;
    private boolean ended;
    private int started;
    private int finished;
    private boolean starting;

    /** @param whenEnded called once, when no further item will start or be sent */
    MultiStream(ServerCallStreamObserver<T> observer, List<Item<T>> items, Runnable whenEnded) {
        this.observer = observer;
        this.items = items;
        this.whenEnded = whenEnded;
    }

    /** Call from the service method, while handlers may still be set. */
    void start(EventLoop loop, Duration longest) {
        observer.setOnReadyHandler(this::advance);
        observer.setOnCancelHandler(this::end);
        if (items.isEmpty()) {
            complete();
            return;
        }
        limit = loop.after(longest, this::expire);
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
        whenEnded.run();
    }

    private void advance() {
        // An operation that ends at once calls this method from within the loop below, which continues by itself.
        if (starting) {
            return;
        }
        starting = true;
        while (!ended && started < items.size() && started - finished < WINDOW && observer.isReady()) {
            items.get(started++).start(this::done);
        }
        starting = false;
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
