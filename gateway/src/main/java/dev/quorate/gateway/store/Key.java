package dev.quorate.gateway.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key with the name of its bucket. It is comparable so that hash maps stay fast when a client chooses keys whose hash codes collide. */
public final class Key implements Comparable<Key> {
    private final String bucket;
    private final byte[] name;
    private final int hash;

    /** Takes the array over without a copy, so the caller must not change it afterwards. */
    public Key(String bucket, byte[] name) {
        this.bucket = bucket;
        this.name = name;
        this.hash = 31 * bucket.hashCode() + Arrays.hashCode(name);
    }

    public static Key of(String bucket, String name) {
        return new Key(bucket, name.getBytes(UTF_8));
    }

    public String bucket() {
        return bucket;
    }

    /** The array itself, which the caller must not change. */
    public byte[] name() {
        return name;
    }

    @Override
    public int compareTo(Key other) {
        int byBucket = bucket.compareTo(other.bucket);
        return byBucket == 0 ? Arrays.compareUnsigned(name, other.name) : byBucket;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && hash == key.hash && compareTo(key) == 0;
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return bucket + "/" + new String(name, UTF_8);
    }
}
