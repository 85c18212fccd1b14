package dev.quorate.server.grpc.kv;

import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.server.grpc.calls.GrpcRefusals;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a Get, Put, Delete, Query or QueryIndex that needs nothing of gRPC: no compression, no earlier attempts, and no reason for a refusal.
 *
 * @param timeoutNanos {@link #NO_TIMEOUT} if the client has set none
 */
record CallHeaders(
        UnaryMethod method,
        long timeoutNanos,
        @Nullable String authorization,
        @Nullable String traceparent,
        @Nullable CharSequence userAgent) {
    static final long NO_TIMEOUT = -1;

    private static final long MALFORMED = -2;
    private static final int TIMEOUT_DIGITS = 8;
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString GRPC_PROTO = AsciiString.cached("application/grpc+proto");
    private static final AsciiString IDENTITY = AsciiString.cached("identity");

    enum UnaryMethod {
        GET(KvServiceGrpc.getGetMethod()),
        PUT(KvServiceGrpc.getPutMethod()),
        DELETE(KvServiceGrpc.getDeleteMethod()),
        QUERY(KvServiceGrpc.getQueryMethod()),
        QUERY_INDEX(KvServiceGrpc.getQueryIndexMethod());

        private static final List<UnaryMethod> ALL = List.of(values());

        private final String path;

        UnaryMethod(MethodDescriptor<?, ?> method) {
            this.path = "/" + method.getFullMethodName();
        }

        boolean writes() {
            return this == PUT || this == DELETE;
        }

        /** Null for all other methods. */
        static @Nullable UnaryMethod of(Http2Headers headers) {
            // The codec's table of recent headers keeps this text, so nothing is decoded.
            String asked = String.valueOf(headers.path());
            for (UnaryMethod method : ALL) {
                if (method.path.equals(asked)) {
                    return method;
                }
            }
            return null;
        }
    }

    /** Null unless the headers are plain. Of repeated headers the last one counts, as in gRPC. */
    static @Nullable CallHeaders of(UnaryMethod method, Http2Headers headers, String clusterId) {
        boolean plain = POST.contentEquals(headers.method());
        boolean typed = false;
        long timeoutNanos = NO_TIMEOUT;
        String authorization = null;
        String traceparent = null;
        CharSequence userAgent = null;
        int bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            CharSequence value = header.getValue();
            bytes += header.getKey().length() + value.length();
            switch (header.getKey().toString()) {
                case "content-type" -> {
                    typed = true;
                    plain &= GRPC.contentEquals(value) || GRPC_PROTO.contentEquals(value);
                }
                case "grpc-timeout" -> timeoutNanos = timeoutNanos(value);
                case "authorization" -> authorization = value.toString();
                case "traceparent" -> traceparent = value.toString();
                case "user-agent" -> userAgent = value;
                case "quorate-cluster" -> plain &= clusterId.equalsIgnoreCase(value.toString());
                case "grpc-encoding" -> plain &= IDENTITY.contentEquals(value);
                case "grpc-previous-rpc-attempts", "connection", "host" -> plain = false;
                default -> {}
            }
        }
        return plain && typed && timeoutNanos != MALFORMED && bytes <= GrpcRefusals.METADATA_BYTES
                ? new CallHeaders(method, timeoutNanos, authorization, traceparent, userAgent)
                : null;
    }

    /** Rounded up to milliseconds, and at most what eight digits of them hold, a day. */
    static void setTimeout(Http2Headers headers, Duration left) {
        long millis = Math.max(1, Math.min(99_999_999, left.toMillis() + 1));
        headers.set(TIMEOUT, AsciiString.of(millis + "m"));
    }

    /** Of up to eight digits and a unit. */
    private static long timeoutNanos(CharSequence text) {
        int digits = text.length() - 1;
        if (digits < 1 || digits > TIMEOUT_DIGITS) {
            return MALFORMED;
        }
        long number = 0;
        for (int i = 0; i < digits; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return MALFORMED;
            }
            number = 10 * number + (digit - '0');
        }
        return switch (text.charAt(digits)) {
            case 'n' -> number;
            case 'u' -> TimeUnit.MICROSECONDS.toNanos(number);
            case 'm' -> TimeUnit.MILLISECONDS.toNanos(number);
            case 'S' -> TimeUnit.SECONDS.toNanos(number);
            case 'M' -> TimeUnit.MINUTES.toNanos(number);
            case 'H' -> TimeUnit.HOURS.toNanos(number);
            default -> MALFORMED;
        };
    }
}
