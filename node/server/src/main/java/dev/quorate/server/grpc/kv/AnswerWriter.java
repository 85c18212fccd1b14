package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.calls.RetryPushback;
import dev.quorate.server.grpc.wire.WireMessage;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** Writes the answers of the {@link UnaryShortcut} to one connection, as gRPC's protocol says. Confined to the event loop. */
final class AnswerWriter {
    /** Before each message: whether it is compressed, and its length. */
    static final int PREFIX_BYTES = 5;

    private static final AsciiString HTTP_OK = AsciiString.cached("200");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString DETAILS = AsciiString.cached("grpc-status-details-bin");
    private static final Http2Headers HEADERS = ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC);
    private static final Http2Headers OK = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    final Http2ConnectionHandler http2;

    private final UnaryShortcut shortcut;
    private final ClientConnection client;
    private final ChannelHandlerContext channel;
    private boolean flushScheduled;

    AnswerWriter(
            UnaryShortcut shortcut,
            ClientConnection client,
            Http2ConnectionHandler http2,
            ChannelHandlerContext channel) {
        this.shortcut = shortcut;
        this.client = client;
        this.http2 = http2;
        this.channel = channel;
    }

    /** The client owes the memory of the message until its socket has taken it, or the stream has ended. */
    void answer(int streamId, WireMessage message) {
        if (!awaitsAnswer(streamId)) {
            return;
        }
        int size = message.size();
        ByteBuf data = framed(message, size);
        var unusedHeaders = write(streamId, HEADERS, false);
        var unusedData = http2.encoder().writeData(channel, streamId, data, 0, false, channel.newPromise());
        client.owe(size);
        var unused = write(streamId, OK, true).addListener(sent -> client.owe(-size));
        scheduleFlush();
    }

    /** Ends a call without a message. */
    void end(int streamId, Http2Headers failure) {
        if (awaitsAnswer(streamId)) {
            var unused = write(streamId, failure, true);
            scheduleFlush();
        }
    }

    /** False if the client has cancelled the call. The codec would take an answer for a mistake, and close the connection. */
    boolean awaitsAnswer(int streamId) {
        Http2Stream stream = http2.connection().stream(streamId);
        return stream != null && !stream.isHeadersSent() && !stream.isResetSent();
    }

    private ChannelFuture write(int streamId, Http2Headers headers, boolean endOfStream) {
        return http2.encoder().writeHeaders(channel, streamId, headers, 0, endOfStream, channel.newPromise());
    }

    private ByteBuf framed(WireMessage message, int size) {
        byte[] bytes = size <= shortcut.scratch.length ? shortcut.scratch : new byte[size];
        message.writeTo(bytes);
        return channel.alloc()
                .directBuffer(PREFIX_BYTES + size)
                .writeByte(0)
                .writeInt(size)
                .writeBytes(bytes, 0, size);
    }

    /** The answers of one pass of the loop share a write to the socket. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            channel.executor().execute(() -> {
                flushScheduled = false;
                http2.flush(channel);
            });
        }
    }

    static Http2Headers headersOf(Status failure, boolean forbidsRetry) {
        List<AsciiString> headers = new ArrayList<>(List.of(
                CONTENT_TYPE,
                GRPC,
                STATUS,
                AsciiString.of(Integer.toString(failure.getCode())),
                MESSAGE,
                percentEncoded(failure.getMessage()),
                DETAILS,
                new AsciiString(Base64.getEncoder().withoutPadding().encode(failure.toByteArray()), false)));
        if (forbidsRetry && RetryPushback.invitesRetry(failure.getCode())) {
            headers.add(AsciiString.of(RetryPushback.TRAILER.name()));
            headers.add(AsciiString.of(RetryPushback.NEVER));
        }
        return ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, headers.toArray(AsciiString[]::new));
    }

    private static AsciiString percentEncoded(String message) {
        StringBuilder text = new StringBuilder(message.length());
        for (byte next : message.getBytes(StandardCharsets.UTF_8)) {
            if (next < ' ' || next >= '~' || next == '%') {
                HexFormat.of().withUpperCase().toHexDigits(text.append('%'), next);
            } else {
                text.append((char) next);
            }
        }
        return new AsciiString(text);
    }
}
