package dev.quorate.server.grpc.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import dev.quorate.core.runtime.Standstill;
import dev.quorate.core.runtime.WaitingCall;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.server.access.Credential;
import dev.quorate.server.grpc.calls.AccessInterceptor;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.kv.CallHeaders.UnaryMethod;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one connection, before gRPC gets them. It keeps the headers of a call for the {@link UnaryShortcut} until the first frame of data shows
 * whether the call can take it; if not, gRPC gets the headers then. A call whose data never comes keeps its stream, as one without a deadline does. Confined to the event loop.
 */
final class ShortcutListener extends Http2FrameListenerDecorator {
    /** A call whose headers gRPC has not seen. */
    private record HeldCall(Http2Headers headers, CallHeaders plain, Credential credential, long arrivedNanos) {}

    private interface ParsedRequest {
        void start(ShortcutCall call, @Nullable Duration left);
    }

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
        if (!refuses(stream.id(), method, shortcut.admission.refusalOfCall(client))) {
            stream.setProperty(
                    held,
                    new HeldCall(
                            headers, plain, credential, shortcut.context.clock().nanos()));
        }
        return true;
    }

    @Override
    public int onDataRead(ChannelHandlerContext channel, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        HeldCall call = release(stream);
        if (call != null) {
            if (endOfStream && isOneMessage(data) && serves(streamId, call, data)) {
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
        client.passing(streamId);
        try {
            short weight = Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT;
            super.onHeadersRead(channel, streamId, call.headers, 0, weight, false, 0, false);
        } finally {
            client.passing(0);
        }
    }

    private boolean refuses(int streamId, UnaryMethod method, @Nullable StatusRuntimeException refusal) {
        if (refusal != null) {
            writer.end(streamId, shortcut.headersOf(refusal, method.writes()));
        }
        return refusal != null;
    }

    /** Returns false if the message is not valid. */
    private boolean serves(int streamId, HeldCall call, ByteBuf data) {
        if (refuses(streamId, call.plain.method(), shortcut.admission.refusalAtQueue(client))) {
            return true;
        }
        int size = data.readableBytes() - AnswerWriter.PREFIX_BYTES;
        data.getBytes(data.readerIndex() + AnswerWriter.PREFIX_BYTES, shortcut.scratch, 0, size);
        ParsedRequest request;
        try {
            request = parse(call.plain.method(), size);
        } catch (InvalidProtocolBufferException invalid) {
            return false;
        }
        shortcut.served.increment();
        shortcut.admission.enqueue(client, new ShortcutCall(streamId, call, request, size), size);
        return true;
    }

    /** The parsers copy what they keep of the bytes. */
    private ParsedRequest parse(UnaryMethod method, int size) throws InvalidProtocolBufferException {
        return switch (method) {
            case GET -> parse(KeyCall.GET, size);
            case PUT -> parse(KeyCall.PUT, size);
            case DELETE -> parse(KeyCall.DELETE, size);
            case QUERY -> {
                QueryRequest query = QueryRequest.parser().parseFrom(shortcut.scratch, 0, size);
                yield (call, left) -> shortcut.operations.query(
                        call.caller, KvCodec.query(query), left, size, call.answering(AnswerLayouts::query, null));
            }
            case QUERY_INDEX -> {
                QueryIndexRequest query = QueryIndexRequest.parser().parseFrom(shortcut.scratch, 0, size);
                yield (call, left) -> shortcut.operations.queryIndex(
                        call.caller,
                        KvCodec.queryIndex(query),
                        left,
                        size,
                        call.answering(AnswerLayouts::queryIndex, null));
            }
        };
    }

    private ParsedRequest parse(KeyCall kind, int size) throws InvalidProtocolBufferException {
        KeyRequest request = FieldReader.decode(shortcut.scratch, size, KeyRequest.decoder(kind));
        return (call, left) ->
                shortcut.operations.start(call.caller, request, left, size, call.answering(kind.answer, request));
    }

    private @Nullable Duration timeLeft(HeldCall call) {
        long timeoutNanos = call.plain.timeoutNanos();
        if (timeoutNanos == CallHeaders.NO_TIMEOUT) {
            return null;
        }
        long waitedNanos = shortcut.context.clock().nanos() - call.arrivedNanos;
        return Duration.ofNanos(timeoutNanos - waitedNanos - KvGrpcService.MARGIN_NANOS);
    }

    private final class ShortcutCall implements WaitingCall {
        private final int streamId;
        private final UnaryMethod method;
        private final CallContext caller;
        private final int size;
        private final long arrivedNanos;
        private final long unreadSinceNanos;
        private final @Nullable Duration timeout;

        /** Null once the call has left the queue. */
        private @Nullable ParsedRequest request;

        ShortcutCall(int streamId, HeldCall call, ParsedRequest request, int size) {
            this.streamId = streamId;
            this.method = call.plain.method();
            this.caller = new CallContext(
                    client,
                    call.credential,
                    /* repeated= */ false,
                    call.plain.traceparent(),
                    call.plain.userAgent(),
                    /* streamed= */ false,
                    /* routesByShare= */ false);
            this.request = request;
            this.size = size;
            this.arrivedNanos = client.queue().arrivalNanos();
            this.unreadSinceNanos = client.queue().unreadSinceNanos();
            this.timeout = timeLeft(call);
        }

        @Override
        public String user() {
            return caller.userName();
        }

        /** A call that its client has cancelled is dropped here, since the shortcut does not watch for resets. */
        @Override
        public boolean hasNext() {
            if (request != null && !writer.awaitsAnswer(streamId)) {
                leaveQueue();
            }
            return request != null;
        }

        @Override
        public boolean isHeldBack() {
            return client.hasEnough();
        }

        @Override
        public long arrivedNanos() {
            return arrivedNanos;
        }

        @Override
        public long writeUnreadSinceNanos() {
            return method.writes() ? unreadSinceNanos : Standstill.NONE;
        }

        @Override
        public @Nullable Duration timeout() {
            return timeout;
        }

        @Override
        public void startNext(@Nullable Duration left) {
            ParsedRequest parsed = Objects.requireNonNull(request);
            leaveQueue();
            if (refuses(streamId, method, shortcut.admission.refusalOfCall(client))) {
                return;
            }
            try {
                parsed.start(this, left);
            } catch (RuntimeException defect) {
                // Otherwise the client would wait for its deadline.
                writer.end(
                        streamId,
                        AnswerWriter.headersOf(
                                shortcut.context.defects().report("unary call", defect), method.writes()));
            }
        }

        @Override
        public void refuseNext() {
            leaveQueue();
            refuses(streamId, method, shortcut.admission.callWaitedTooLong(client));
        }

        private void leaveQueue() {
            request = null;
            shortcut.admission.leftQueue(client, size);
        }

        private <A> ClientOperations.Recipient<A> answering(FieldWriter.Layout<A> layout, @Nullable KeyRequest asked) {
            return new ClientOperations.Recipient<>() {
                @Override
                public void answered(A answer) {
                    writer.answer(streamId, WireMessage.of(answer, layout));
                }

                @Override
                public void failed(Status status) {
                    writer.end(streamId, AnswerWriter.headersOf(status, method.writes()));
                }

                @Override
                public void refused(Status status) {
                    boolean forbidsRetry = asked != null && shortcut.operations.retryWouldSpoil(asked);
                    writer.end(streamId, AnswerWriter.headersOf(status, forbidsRetry));
                }
            };
        }
    }
}
