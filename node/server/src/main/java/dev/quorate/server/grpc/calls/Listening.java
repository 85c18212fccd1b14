package dev.quorate.server.grpc.calls;

import dev.quorate.server.config.Address;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Port;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** What all listeners of a node have in common, before and after it has a ring. */
public final class Listening {
    /** The name in the health service that also requires answers to reads of all slots. */
    public static final String READY = "quorate.ready";

    /** The name in the health service that fails while the node limps or is cut off, and another seems fit. */
    public static final String FIT = "quorate.fit";

    private Listening() {}

    /** Its calls run on the event loop. */
    public static NettyServerBuilder builder(
            Port port, Address address, NettyEventLoop loop, TransportSecurity security) throws IOException {
        return NettyServerBuilder.forAddress(address.resolveToListen(), security.listening(port))
                .bossEventLoopGroup(loop.group())
                .workerEventLoopGroup(loop.group())
                .channelType(loop.serverChannel())
                .directExecutor()
                .handshakeTimeout(10, TimeUnit.SECONDS)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    /** @throws IOException with the setting and the next step, if the address cannot be bound */
    public static Server start(NettyServerBuilder builder, Port port, Address address) throws IOException {
        try {
            return builder.build().start();
        } catch (IOException refused) {
            Throwable cause = refused.getCause() == null ? refused : refused.getCause();
            throw new IOException(
                    "cannot listen on " + address + " (listen." + port.name().toLowerCase(Locale.ROOT) + "): "
                            + cause.getMessage() + ": stop what listens there, or choose another address",
                    refused);
        }
    }
}
