package dev.quorate.server.grpc.calls;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The first handler of a client's socket, by which the {@link RequestBudget} stops reading it, and learns how much of what was read still lies in the
 * buffers. Confined to the event loop.
 */
final class ReadValve extends ChannelDuplexHandler implements RequestBudget.Sender {
    /** Nothing public tells how much of an incomplete frame or TLS record a decoder has. */
    private static final Method UNDECODED_BYTES = undecodedBytes();

    private final Channel channel;
    private final ClientConnection connection;
    private final RequestBudget budget;
    private final Consumer<String> disconnect;
    private long readBytes;

    ReadValve(Channel channel, ClientConnection connection, RequestBudget budget, Consumer<String> disconnect) {
        this.channel = channel;
        this.connection = connection;
        this.budget = budget;
        this.disconnect = disconnect;
    }

    private static Method undecodedBytes() {
        try {
            Method method = ByteToMessageDecoder.class.getDeclaredMethod("actualReadableBytes");
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException missing) {
            throw new LinkageError("this version of Netty hides the bytes of its decoders", missing);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        readBytes += bytes;
        if (budget.admits(this, bytes)) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** The handlers of TLS and HTTP/2 ask for more whenever a read has not completed a message. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (channel.config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    public long heldBytes() {
        long bytes = connection.arrivedBytes();
        try {
            for (Map.Entry<String, ChannelHandler> each : channel.pipeline()) {
                if (each.getValue() instanceof ByteToMessageDecoder decoder) {
                    bytes += (Integer) UNDECODED_BYTES.invoke(decoder);
                }
                if (each.getValue() instanceof Http2ConnectionHandler http2) {
                    bytes += http2.decoder()
                            .flowController()
                            .unconsumedBytes(http2.connection().connectionStream());
                }
            }
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError("a decoder hides its bytes", impossible);
        }
        return bytes;
    }

    @Override
    public long progress() {
        return connection.progress();
    }

    @Override
    public long readBytes() {
        return readBytes;
    }

    @Override
    public void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
    }

    @Override
    public void disconnect(String why) {
        disconnect.accept(why);
    }
}
