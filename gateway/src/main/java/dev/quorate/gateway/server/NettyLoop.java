package dev.quorate.gateway.server;

import dev.quorate.gateway.steps.Loop;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/** The loop as a thread of Netty, which also serves all sockets. */
record NettyLoop(EventLoop thread) implements Loop {
    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        var unused = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
