package dev.quorate.server.grpc.kv;

import dev.quorate.core.model.Bytes;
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

    private final BiPredicate<String, Bytes> hasBetterOwner;
    private final LongSupplier nanos;

    // The time of the refusal by the hash of bucket and key, oldest first. A collision only serves an operation.
    private final Map<Integer, Long> refused = new LinkedHashMap<>();

    /** @param hasBetterOwner takes a bucket and a key */
    Redirects(BiPredicate<String, Bytes> hasBetterOwner, LongSupplier nanos) {
        this.hasBetterOwner = hasBetterOwner;
        this.nanos = nanos;
    }

    /** A retry is served, because only this node may know what became of the first attempt. */
    boolean refuses(KeyRequest request) {
        if (request.isRetry() || !hasBetterOwner.test(request.bucket, request.key)) {
            return false;
        }
        long nowNanos = nanos.getAsLong();
        forgetBefore(nowNanos - REMEMBERED.toNanos());
        // A key that cannot be remembered could be refused again and again.
        return refused.size() < MOST_KEYS
                && refused.putIfAbsent(Objects.hash(request.bucket, request.key), nowNanos) == null;
    }

    private void forgetBefore(long oldestNanos) {
        var times = refused.values().iterator();
        while (times.hasNext() && times.next() - oldestNanos < 0) {
            times.remove();
        }
    }
}
