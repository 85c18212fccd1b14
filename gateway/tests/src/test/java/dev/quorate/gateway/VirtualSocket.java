package dev.quorate.gateway;

import dev.quorate.gateway.server.Connections;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import java.io.ByteArrayOutputStream;
import java.time.Duration;

/** The socket of a client on virtual time, for {@link Connections#add}. It has no buffer, so the gateway keeps whatever the client has not read. */
public class VirtualSocket extends EmbeddedChannel implements DuplexChannel {
    private final VirtualLoop loop;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private long readablePieces = Long.MAX_VALUE;

    public VirtualSocket(VirtualLoop loop) {
        this.loop = loop;
    }

    /** In one write. */
    public void transmit(byte[] bytes) {
        writeInbound(Unpooled.wrappedBuffer(bytes));
        loop.runFor(Duration.ZERO);
    }

    /** The client closes its sending side. */
    public void endInput() {
        pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        loop.runFor(Duration.ZERO);
    }

    /** Reads that many of the gateway's writes, now or when they come, and then no more. */
    public void readPieces(long pieces) {
        readablePieces = pieces;
        flush();
        loop.runFor(Duration.ZERO);
    }

    /** What was read since the last call. */
    public byte[] takeReceived() {
        byte[] bytes = received.toByteArray();
        received.reset();
        return bytes;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pieces) {
        for (; readablePieces > 0 && pieces.current() != null; readablePieces--) {
            received.writeBytes(ByteBufUtil.getBytes((ByteBuf) pieces.current()));
            pieces.remove();
        }
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return newSucceededFuture();
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOutputShutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdownInput() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isInputShutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isShutdown() {
        throw new UnsupportedOperationException();
    }
}
