package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a bucket's bytes become values.
 *
 * @param demand the type that the program requires of the bucket; null for any
 */
record ValueShape<T>(
        String bucket,
        Codec<T> codec,
        @Nullable Resolver<T> resolver,
        @Nullable TypeDemand demand) {
    ValueShape(String bucket, Codec<T> codec, @Nullable Resolver<T> resolver) {
        this(bucket, codec, resolver, null);
    }

    byte[] encode(T value) {
        try {
            return requireNonNull(codec.encode(value), "the codec answered null");
        } catch (RuntimeException failure) {
            throw QuorateException.codecFailed("encode", failure);
        }
    }

    /** A shape that gives these bytes for any value. */
    ValueShape<T> withEncoded(byte[] stored) {
        return new ValueShape<>(bucket, Codec.of(same -> stored, codec::decode), resolver, demand);
    }

    T decode(byte[] bytes) {
        try {
            // Null would pass for a deletion, and the next update for the first value of the key.
            return requireNonNull(codec.decode(bytes), "the codec answered null");
        } catch (RuntimeException failure) {
            throw QuorateException.codecFailed("decode", failure);
        }
    }

    T resolve(Resolver<T> chosen, List<T> values) {
        try {
            return requireNonNull(chosen.resolve(values), "the resolver answered null");
        } catch (RuntimeException failure) {
            throw QuorateException.codecFailed("resolve " + values.size() + " siblings into", failure);
        }
    }
}
