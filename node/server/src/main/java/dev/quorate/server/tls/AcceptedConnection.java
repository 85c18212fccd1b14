package dev.quorate.server.tls;

import dev.quorate.certificates.Validity;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A connection to this node, encrypted or not. Written on its loop, read on the first. */
final class AcceptedConnection {
    static final Attributes.Key<AcceptedConnection> KEY = Attributes.Key.create("quorate-caller");

    /** Null on a node without TLS, which closes no connection for its kind. */
    private final @Nullable Channel channel;

    final Port port;
    final InetSocketAddress remote;
    volatile Caller caller;
    volatile boolean anonymous;

    /** Null without a certificate. */
    volatile @Nullable Validity validity;

    AcceptedConnection(@Nullable Channel channel, InetSocketAddress remote, Port port, Caller caller) {
        this.channel = channel;
        this.port = port;
        this.remote = remote;
        this.caller = caller;
    }

    InetAddress host() {
        return remote.getAddress();
    }

    /** At once: gRPC's own close would wait for streams that never end. */
    void close() {
        if (channel != null) {
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
        }
    }
}
