package dev.quorate.gateway.store;

import org.jspecify.annotations.Nullable;

/** What a present key holds. Every write states its expiry, so a bucket's default TTL never applies. */
public final class Value {
    /** The expiry of a value that has none. */
    public static final long NEVER = Long.MAX_VALUE;

    private final byte[] bytes;
    private final long expiryMillis;

    /**
     * Takes the array over without a copy, so the caller must not change it afterwards.
     *
     * @param expiryMillis the first millisecond of Unix time in which the value does not exist, at most 3650 days ahead; or {@link #NEVER}
     */
    public Value(byte[] bytes, long expiryMillis) {
        this.bytes = bytes;
        this.expiryMillis = expiryMillis;
    }

    /** The array itself, which the caller must not change. */
    public byte[] bytes() {
        return bytes;
    }

    public long expiryMillis() {
        return expiryMillis;
    }

    /** 0 for an absent key. */
    public static int lengthOf(@Nullable Value value) {
        return value == null ? 0 : value.bytes.length;
    }
}
