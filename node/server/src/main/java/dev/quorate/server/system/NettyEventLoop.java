package dev.quorate.server.system;

import dev.quorate.core.node.Loops;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadEventLoop;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One thread of a node. It is the transport's own event loop: servers and channels share it and call without an executor in
 * between, so a request is decoded, decided, logged and fanned out without a thread hop.
 *
 * <p>If a task throws an exception, the node's state may be wrong, and no caller waits for the outcome. So the exception goes to {@code defects}, which
 * ends the process in production. So does an {@link Error} outside a task, see {@link #escalate}.
 */
public final class NettyEventLoop implements EventLoop {
    private static final Duration QUIET = Duration.ZERO;
    private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

    private String threadName;
    private final int index;
    private final MultiThreadIoEventLoopGroup group;
    private final SingleThreadEventLoop loop;
    private final boolean epoll;
    private final Consumer<Throwable> defects;

    // Set before the node serves.
    private List<NettyEventLoop> siblings = List.of(this);
    private Loops loops;
    private Metrics.Histogram waits = nanos -> {};

    // Of the loop: by sibling, the tasks of this pass for it.
    private final List<List<Runnable>> outgoing = new ArrayList<>();
    private boolean passScheduled;

    /** Knows its loop, so that a sibling recognises its tasks. */
    private final class LoopThread extends FastThreadLocalThread {
        private final NettyEventLoop owner = NettyEventLoop.this;

        LoopThread(Runnable work) {
            super(work, threadName);
            setDaemon(false);
        }
    }

    /** The first loop of a node. */
    public NettyEventLoop(String threadName, Consumer<Throwable> defects) {
        this(threadName, Loops.FIRST, defects);
    }

    private NettyEventLoop(String threadName, int index, Consumer<Throwable> defects) {
        this.threadName = threadName;
        this.index = index;
        this.epoll = Epoll.isAvailable();
        this.defects = defects;
        IoHandlerFactory handlers = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        ThreadFactory threads = LoopThread::new;
        this.group = new MultiThreadIoEventLoopGroup(1, threads, handlers);
        this.loop = (SingleThreadEventLoop) group.next();
        this.loops = new Loops(Loops.FIRST, List.of(this));
    }

    /** For a node that learns its id when it joins. Call before {@link #addSiblings}. */
    public void rename(String name) {
        threadName = name;
        execute(() -> Thread.currentThread().setName(name));
    }

    /**
     * Treats an {@link Error} among the causes of a failure like one of a task, if the caller runs on a loop. Stages catch everything, but an error can strike between
     * any two steps of core: Java reports an unreadable page of a mapped file some time after the read. For what netty and gRPC catch, see {@link TransportErrors}.
     */
    public static void escalate(@Nullable Throwable failure) {
        Error error = Watched.errorIn(failure);
        if (error != null && Thread.currentThread() instanceof LoopThread thread) {
            thread.owner.defects.accept(error);
        }
    }

    /** For a stage that nothing else waits for, and that would hide an {@link Error} of its last reaction. */
    public static void escalateErrorOf(CompletionStage<?> last) {
        var unused = last.whenComplete((value, failure) -> escalate(failure));
    }

    /** Call once, on the first loop's object, before the node serves. They stop with it. */
    public void addSiblings(int count) {
        List<NettyEventLoop> all = new ArrayList<>(List.of(this));
        for (int next = 1; next <= count; next++) {
            all.add(new NettyEventLoop(threadName + "." + next, next, defects));
        }
        for (NettyEventLoop each : all) {
            each.siblings = List.copyOf(all);
            each.loops = new Loops(each.index, List.copyOf(all));
            all.forEach(to -> each.outgoing.add(new ArrayList<>()));
        }
    }

    /** Call before the node serves. */
    public void measureWaits(Metrics metrics) {
        waits = metrics.histogram("loop_wait_seconds", "Wait of tasks passed between event loops");
    }

    /** Among its siblings, from 0. */
    public int index() {
        return index;
    }

    /** All loops of the node, this one included. */
    public List<NettyEventLoop> siblings() {
        return siblings;
    }

    /** The way from this loop to its siblings. */
    public Loops loops() {
        return loops;
    }

    /** The tasks of a sibling arrive together at the end of its pass: one by one, each could cost a wake-up. */
    @Override
    public void execute(Runnable task) {
        if (siblings.size() > 1
                && Thread.currentThread() instanceof LoopThread thread
                && thread.owner != this
                && thread.owner.siblings.get(0) == siblings.get(0)) {
            thread.owner.passTo(index, task);
        } else {
            loop.execute(() -> run(task));
        }
    }

    private void passTo(int sibling, Runnable task) {
        outgoing.get(sibling).add(task);
        if (!passScheduled) {
            passScheduled = true;
            loop.execute(this::passAll);
        }
    }

    private void passAll() {
        passScheduled = false;
        long nowNanos = System.nanoTime();
        for (NettyEventLoop sibling : siblings) {
            if (!outgoing.get(sibling.index).isEmpty()) {
                sibling.take(outgoing.set(sibling.index, new ArrayList<>()), nowNanos);
            }
        }
    }

    private void take(List<Runnable> tasks, long sentNanos) {
        try {
            loop.execute(() -> {
                waits.record(System.nanoTime() - sentNanos);
                tasks.forEach(this::run);
            });
        } catch (RejectedExecutionException stopped) {
            // The loops of a node stop one after the other.
        }
    }

    @Override
    public boolean isCurrent() {
        return loop.inEventLoop();
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
        Future<?> scheduled = loop.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /**
     * Runs the task when the loop has done what is ready and queued now: what gathered until then leaves in one message and one
     * flush. Call on the loop.
     */
    public void atEndOfPass(Runnable task) {
        // Behind what is queued, and behind what that queues. A task of netty's for the end of an iteration comes after
        // the phase in which the transport flushes: what it wrote would wait for all that is ready by then.
        loop.execute(() -> loop.execute(() -> run(task)));
    }

    /** Runs the task on the loop and waits for its value. For start, stop and operators' threads, never for the path of a request. */
    public <T> T ask(Duration limit, Supplier<T> task) throws TimeoutException, InterruptedException {
        if (isCurrent()) {
            return task.get();
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                answer.complete(task.get());
            } catch (Throwable thrown) {
                escalate(thrown);
                answer.completeExceptionally(thrown);
            }
        });
        try {
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException thrown) {
            throw new IllegalStateException(thrown.getCause());
        }
    }

    /** For transports. */
    public EventLoopGroup group() {
        return group;
    }

    /** For transports. */
    public Class<? extends ServerChannel> serverChannel() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** For transports. */
    public Class<? extends Channel> channel() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Runs what is queued and ends the threads of all siblings. Not to be called on one of them. */
    public void stop() throws InterruptedException {
        for (NettyEventLoop each : siblings) {
            each.stopThread();
        }
    }

    private void stopThread() throws InterruptedException {
        Future<?> stopped = group.shutdownGracefully(QUIET.toMillis(), STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        if (!stopped.await(2 * STOP_LIMIT.toMillis())) {
            defects.accept(
                    new IllegalStateException("the event loop did not stop within " + STOP_LIMIT.multipliedBy(2)));
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable thrown) {
            defects.accept(thrown);
        }
    }
}
