package dev.quorate.cli.connect;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The one thread of all channels of this process. The threads of gRPC would stay for a second after the last channel, waiting in the kernel, and a JVM that
 * exits waits 300 ms for threads in native code. This one can be stopped first.
 */
public final class NetworkThread {
    private static final long STOP_MILLIS = 100;

    private static @Nullable EventLoopGroup loop;

    private NetworkThread() {}

    static synchronized EventLoopGroup loop() {
        if (loop == null) {
            loop = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("network", true), NioIoHandler.newFactory());
        }
        return loop;
    }

    /** Call before the process exits. It ends all connections. */
    public static synchronized void stop() {
        if (loop != null) {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(STOP_MILLIS);
            loop = null;
        }
    }
}
