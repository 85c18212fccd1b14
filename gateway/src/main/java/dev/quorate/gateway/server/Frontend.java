package dev.quorate.gateway.server;

import dev.quorate.gateway.refusals.Refusal;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;

/** The protocol that a {@link GatewayServer} speaks. Its methods are called on the loop, except that {@link #close} follows the loop's end. */
public interface Frontend extends AutoCloseable {
    Resources<?> resources();

    /**
     * It may add codecs to the channel's pipeline, which then ends with the connection. TLS is there already.
     *
     * @param number counts the accepted connections from 1
     */
    ClientConnection connect(DuplexChannel channel, long number);

    /** Tells a client in plaintext why its connection is about to be closed. The refusal is logged already. */
    void turnAway(Channel channel, Refusal refusal);

    /** Adds those that only this protocol has. */
    void addMetrics(MetricsText metrics);

    /** Ends its threads. */
    @Override
    void close();
}
