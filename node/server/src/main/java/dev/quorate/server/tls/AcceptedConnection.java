package dev.quorate.server.tls;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A connection to a node with TLS, encrypted or not. Confined to the event loop. */
final class AcceptedConnection {
    static final Attributes.Key<AcceptedConnection> KEY = Attributes.Key.create("quorate-caller");

    final Channel channel;
    final Port port;
    final InetSocketAddress remote;
    Caller caller;
    boolean anonymous;

    AcceptedConnection(Channel channel, Port port, Caller caller) {
        this.channel = channel;
        this.port = port;
        this.remote = (InetSocketAddress) channel.remoteAddress();
        this.caller = caller;
    }

    InetAddress host() {
        return remote.getAddress();
    }

    /** At once: gRPC's own close would wait for streams that never end. */
    void close() {
        channel.unsafe().close(channel.voidPromise());
    }
}
