package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.redis.RespClient;
import dev.quorate.redis.VirtualLoop;
import dev.quorate.redis.Wire;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client and its socket on virtual time. The socket has no buffer, so the gateway keeps whatever the client has not read. */
final class VirtualClient extends EmbeddedChannel implements DuplexChannel {
    private final VirtualLoop loop;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private long readablePieces = Long.MAX_VALUE;

    VirtualClient(VirtualLoop loop) {
        this.loop = loop;
    }

    /** In one write, as a pipeline. */
    VirtualClient send(String... lines) {
        return sendRaw(
                Stream.of(lines).map(line -> Wire.encoded(Wire.request(line))).collect(Collectors.joining()));
    }

    VirtualClient sendRaw(String bytes) {
        writeInbound(Unpooled.wrappedBuffer(bytes.getBytes(ISO_8859_1)));
        loop.runFor(Duration.ZERO);
        return this;
    }

    /** Reads that many of the gateway's writes, now or when they come, and then no more. */
    VirtualClient readOnly(long pieces) {
        readablePieces = pieces;
        flush();
        loop.runFor(Duration.ZERO);
        return this;
    }

    /** All that were read since the last call. */
    List<String> replies(int count) {
        RespClient parser =
                new RespClient(new ByteArrayInputStream(received.toByteArray()), OutputStream.nullOutputStream());
        received.reset();
        return parser.replies(count);
    }

    String reply() {
        return replies(1).get(0);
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
