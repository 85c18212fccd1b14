package dev.quorate.server.grpc.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.server.access.Credential;
import dev.quorate.server.grpc.calls.AccessInterceptor;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.kv.CallHeaders.UnaryMethod;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one connection, before gRPC gets them. It keeps the headers of a call for the {@link UnaryShortcut} until the first frame of data shows
 * whether the call can take it; if not, gRPC gets the headers then. A call whose data never comes keeps its stream, as one without a deadline does. Confined to the event loop.
 */
final class ShortcutListener extends Http2FrameListenerDecorator {
    /**
     * A call whose headers gRPC has not seen.
     *
     * @param admittedOf see {@code Admission.share}
     */
    private record HeldCall(
            Http2Headers headers, CallHeaders plain, Credential credential, double admittedOf, long arrivedNanos) {}

    private final UnaryShortcut shortcut;
    private final ClientConnection client;
    private final AccessInterceptor.ConnectionUsers users;
    private final AnswerWriter writer;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey held;

    ShortcutListener(
            UnaryShortcut shortcut,
            ClientConnection client,
            AccessInterceptor.ConnectionUsers users,
            AnswerWriter writer) {
        super(writer.http2.decoder().frameListener());
        this.shortcut = shortcut;
        this.client = client;
        this.users = users;
        this.writer = writer;
        this.connection = writer.http2.connection();
        this.held = connection.newKey();
    }

    /** The decoder calls this form for all headers. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext channel,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        if (endOfStream) {
            // Trailers of a request, or a call without one.
            HeldCall call = release(stream);
            if (call != null) {
                passOn(channel, streamId, call);
            }
        } else if (takes(stream, headers)) {
            return;
        }
        super.onHeadersRead(channel, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }

    private boolean takes(Http2Stream stream, Http2Headers headers) {
        UnaryMethod method = UnaryMethod.of(headers);
        if (method == null) {
            return false;
        }
        CallHeaders plain = CallHeaders.of(method, headers, shortcut.clusterId);
        Credential credential = plain == null ? null : users.admitted(plain.authorization());
        if (plain == null || credential == null) {
            shortcut.passedOn.increment();
            return false;
        }
        if (!refuses(stream.id(), shortcut.admission.refusalAtHeaders(client))) {
            long nowNanos = shortcut.context.clock().nanos();
            stream.setProperty(held, new HeldCall(headers, plain, credential, shortcut.admission.share(), nowNanos));
        }
        return true;
    }

    @Override
    public int onDataRead(ChannelHandlerContext channel, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        HeldCall call = release(stream);
        if (call != null) {
            // Calls that must wait for earlier ones wait in gRPC.
            if (endOfStream && isOneMessage(data) && !client.hasEnough() && serves(streamId, call, data)) {
                // None if the call has failed at once: RequestDiscarder has returned the bytes to the window then.
                return connection.local().flowController().unconsumedBytes(stream);
            }
            passOn(channel, streamId, call);
        }
        return super.onDataRead(channel, streamId, data, padding, endOfStream);
    }

    private @Nullable HeldCall release(@Nullable Http2Stream stream) {
        return stream == null ? null : stream.removeProperty(held);
    }

    /** Whole and not compressed. */
    private static boolean isOneMessage(ByteBuf data) {
        int messageBytes = data.readableBytes() - AnswerWriter.PREFIX_BYTES;
        return messageBytes >= 0
                && messageBytes <= UnaryShortcut.FRAME_BYTES
                && data.getByte(data.readerIndex()) == 0
                && data.getInt(data.readerIndex() + 1) == messageBytes;
    }

    private void passOn(ChannelHandlerContext channel, int streamId, HeldCall call) throws Http2Exception {
        shortcut.passedOn.increment();
        Duration left = timeLeft(call);
        if (left != null) {
            CallHeaders.setTimeout(call.headers, left.plusNanos(KvGrpcService.MARGIN_NANOS));
        }
        client.passing(new ClientConnection.AdmittedCall(streamId, call.admittedOf));
        try {
            short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
            super.onHeadersRead(channel, streamId, call.headers, 0, weight, false, 0, false);
        } finally {
            client.passing(null);
        }
    }

    private boolean refuses(int streamId, @Nullable StatusRuntimeException refusal) {
        if (refusal != null) {
            writer.end(streamId, shortcut.headersOf(refusal));
        }
        return refusal != null;
    }

    /** Returns false if the message is not valid. */
    private boolean serves(int streamId, HeldCall call, ByteBuf data) {
        if (refuses(streamId, shortcut.admission.refusalAtStart(client, call.admittedOf))) {
            return true;
        }
        int size = data.readableBytes() - AnswerWriter.PREFIX_BYTES;
        data.getBytes(data.readerIndex() + AnswerWriter.PREFIX_BYTES, shortcut.scratch, 0, size);
        ShortcutCall answer = new ShortcutCall(streamId, call.plain.method());
        try {
            begin(call, size, answer);
        } catch (InvalidProtocolBufferException invalid) {
            return false;
        } catch (RuntimeException defect) {
            // The codec would close the connection, with all its calls.
            answer.failed(shortcut.context.defects().report("unary call", defect));
        }
        shortcut.served.increment();
        return true;
    }

    /** The parsers copy what they keep of the bytes. */
    private void begin(HeldCall call, int size, ShortcutCall answer) throws InvalidProtocolBufferException {
        ClientOperations operations = shortcut.operations;
        CallContext caller = new CallContext(
                client, call.credential, /* repeated= */ false, call.plain.traceparent(), /* streamed= */ false);
        byte[] bytes = shortcut.scratch;
        Duration timeout = timeLeft(call);
        switch (call.plain.method()) {
            case GET ->
                operations.get(
                        caller, KvCodec.get(GetRequest.parser().parseFrom(bytes, 0, size)), timeout, size, answer);
            case PUT ->
                operations.write(
                        caller, KvCodec.put(PutRequest.parser().parseFrom(bytes, 0, size)), timeout, size, answer);
            case DELETE ->
                operations.write(
                        caller,
                        KvCodec.delete(DeleteRequest.parser().parseFrom(bytes, 0, size)),
                        timeout,
                        size,
                        answer);
        }
    }

    private @Nullable Duration timeLeft(HeldCall call) {
        long timeoutNanos = call.plain.timeoutNanos();
        if (timeoutNanos == CallHeaders.NO_TIMEOUT) {
            return null;
        }
        long waitedNanos = shortcut.context.clock().nanos() - call.arrivedNanos;
        return Duration.ofNanos(timeoutNanos - waitedNanos - KvGrpcService.MARGIN_NANOS);
    }

    private final class ShortcutCall implements ClientOperations.Recipient<ClientAnswer> {
        private final int streamId;
        private final UnaryMethod method;

        ShortcutCall(int streamId, UnaryMethod method) {
            this.streamId = streamId;
            this.method = method;
        }

        @Override
        public void answered(ClientAnswer answer) {
            MessageLite response = switch (method) {
                case GET -> KvCodec.getResponse(answer);
                case PUT -> KvCodec.putResponse(answer);
                case DELETE -> KvCodec.deleteResponse(answer);
            };
            writer.answer(streamId, response);
        }

        @Override
        public void failed(Status status) {
            writer.end(streamId, AnswerWriter.headersOf(status));
        }
    }
}
