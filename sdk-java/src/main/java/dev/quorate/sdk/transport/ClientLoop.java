package dev.quorate.sdk.transport;

import dev.quorate.sdk.attempts.AwakeClock;
import dev.quorate.sdk.attempts.Downloads;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The one thread on which a client does everything: sockets, matching answers to requests, routing, retries, timers. One thread needs no
 * locks and no hand-over between threads, and tasks that wait while it works become one batch. A program that needs more than one core
 * for its client opens several clients.
 */
public final class ClientLoop implements Executor {
    private static final long QUIET_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long QUIET_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final ClientTime time;
    private final AwakeClock awakeClock = new AwakeClock();
    private final Downloads downloads = new Downloads();

    @SuppressWarnings("deprecation") // Its successor needs Netty 4.2, which older versions of gRPC do not bundle.
    public ClientLoop(String name, ClientTime time) {
        this.time = time;
        group = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        loop = group.next();
    }

    EventLoop eventLoop() {
        return loop;
    }

    public ClientTime time() {
        return time;
    }

    /** The present time, from any thread. */
    public long nanos() {
        return time.nanos();
    }

    public AwakeClock awakeClock() {
        return awakeClock;
    }

    Downloads downloads() {
        return downloads;
    }

    public boolean isCurrentThread() {
        return loop.inEventLoop();
    }

    /** What the thread is doing now. */
    public StackTraceElement[] stackTrace() {
        return loop instanceof SingleThreadEventExecutor executor
                ? executor.threadProperties().stackTrace()
                : new StackTraceElement[0];
    }

    /** In order, after what the loop is doing now. Throws {@link RejectedExecutionException} once closed. */
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    /** At once when on the loop already, for the callbacks of gRPC, which mostly are. */
    Executor inline() {
        return task -> {
            if (loop.inEventLoop()) {
                task.run();
            } else {
                loop.execute(task);
            }
        };
    }

    /** Throws {@link RejectedExecutionException} once closed. */
    public void schedule(Runnable task, long delayNanos) {
        time.schedule(this, task, delayNanos);
    }

    /** Ends the thread once {@code quiet} holds, or soon after anyway; from the loop. This waits for gRPC, and so goes by the machine's time. */
    public void endWhen(BooleanSupplier quiet) {
        endWhen(quiet, ClientTime.SYSTEM.nanos() + QUIET_LIMIT_NANOS);
    }

    private void endWhen(BooleanSupplier quiet, long limitNanos) {
        if (quiet.getAsBoolean() || ClientTime.SYSTEM.nanos() - limitNanos >= 0) {
            var unused = group.shutdownGracefully(0, QUIET_LIMIT_NANOS, TimeUnit.NANOSECONDS);
        } else {
            ClientTime.SYSTEM.schedule(this, () -> endWhen(quiet, limitNanos), QUIET_POLL_NANOS);
        }
    }

    /** Waits for the end of the thread, unless it is the calling thread, which cannot. False when something keeps it. */
    public boolean awaitEnd() {
        if (loop.inEventLoop()) {
            return true;
        }
        try {
            return group.awaitTermination(2 * QUIET_LIMIT_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            return true; // it ends all the same
        }
    }
}
