package dev.quorate.server.grpc;

import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.server.system.SystemClock;
import dev.quorate.server.system.SystemRandom;
import dev.quorate.server.tls.TransportSecurity;

/** Contexts for tests of one service or listener. */
public final class TestContext {
    private TestContext() {}

    public static ServerContext of(NettyEventLoop loop, Metrics metrics) {
        return of(
                loop,
                new SystemClock(),
                new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics),
                metrics);
    }

    public static ServerContext of(NettyEventLoop loop, Clock clock, Capacity capacity, Metrics metrics) {
        return new ServerContext(
                loop,
                clock,
                new SystemRandom(),
                new SocketBuffers(none -> {}),
                capacity,
                new Defects("n1", () -> 0x4f, metrics),
                metrics,
                TransportSecurity.none(loop, metrics));
    }
}
