package dev.quorate.server.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Chooses the operations that a limping node refuses in streams, so that a client which ignores shares asks another owner (limping.md K7). A key
 * that comes again is served, since its client may have no other node. That holds for all streams of the loop, as the client may connect anew.
 * Confined to the event loop.
 */
final class Redirects {
    static final int MOST_KEYS = 4096;

    /** A client repeats a call within its timeout, by default this one. Later calls for the key are new ones. */
    static final Duration REMEMBERED = Duration.ofSeconds(2);

    private final BiPredicate<String, ByteString> hasBetterOwner;
    private final LongSupplier nanos;

    // The time of the refusal by the hash of bucket and key, oldest first. A collision only serves an operation.
    private final Map<Integer, Long> refused = new LinkedHashMap<>();

    /** @param hasBetterOwner takes a bucket and a key */
    Redirects(BiPredicate<String, ByteString> hasBetterOwner, LongSupplier nanos) {
        this.hasBetterOwner = hasBetterOwner;
        this.nanos = nanos;
    }

    boolean refuses(PipelineRequest.Operation operation) {
        return switch (operation.getOpCase()) {
            case GET ->
                refuses(operation.getGet().getBucket(), operation.getGet().getKey(), WriteOptions.getDefaultInstance());
            case PUT ->
                refuses(
                        operation.getPut().getBucket(),
                        operation.getPut().getKey(),
                        operation.getPut().getOptions());
            case DELETE ->
                refuses(
                        operation.getDelete().getBucket(),
                        operation.getDelete().getKey(),
                        operation.getDelete().getOptions());
            case INCREMENT ->
                refuses(
                        operation.getIncrement().getBucket(),
                        operation.getIncrement().getKey(),
                        operation.getIncrement().getOptions());
            case UPDATE_SET ->
                refuses(
                        operation.getUpdateSet().getBucket(),
                        operation.getUpdateSet().getKey(),
                        operation.getUpdateSet().getOptions());
            case OP_NOT_SET -> false;
        };
    }

    /** A retry is served, because only this node may know what became of the first attempt. */
    private boolean refuses(String bucket, ByteString key, WriteOptions options) {
        if (Integer.toUnsignedLong(options.getAttempt()) > 1 || !hasBetterOwner.test(bucket, key)) {
            return false;
        }
        long nowNanos = nanos.getAsLong();
        forgetBefore(nowNanos - REMEMBERED.toNanos());
        // A key that cannot be remembered could be refused again and again.
        return refused.size() < MOST_KEYS && refused.putIfAbsent(Objects.hash(bucket, key), nowNanos) == null;
    }

    private void forgetBefore(long oldestNanos) {
        var times = refused.values().iterator();
        while (times.hasNext() && times.next() - oldestNanos < 0) {
            times.remove();
        }
    }
}
