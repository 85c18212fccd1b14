package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Turns values into stored bytes and back. Must be thread-safe; may throw anything, which surfaces as
 * {@link QuorateException.Reason#CODEC_FAILED} where the value is used. Libraries plug in by {@link #of}: for Jackson
 * {@code Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Cart.class))}, for
 * protobuf {@code Codec.of(Cart::toByteArray, Cart.parser()::parseFrom)}.
 *
 * <p>If the bytes are JSON, a change keeps the members and digits that the codec would lose. That holds for an update, for a put of {@link Versioned#with},
 * and for a put in {@link QuorateClient#transact} of a key that the function has read.
 */
public interface Codec<T> {
    /** A fresh array, which the client keeps. */
    byte[] encode(T value);

    /** The value of bytes that {@link #encode} made, perhaps in an older version of the program. */
    T decode(byte[] bytes);

    /** This codec, with changes that store just what {@link #encode} gives. They drop the members of the stored JSON that the codec does not know. */
    default Codec<T> droppingUnknown() {
        return new DroppingCodec<>(this);
    }

    /** The bytes as they are. */
    static Codec<byte[]> bytes() {
        return of(byte[]::clone, bytes -> bytes);
    }

    /** Text. Bytes that are not UTF-8, and strings with half a surrogate pair, are an error rather than question marks. */
    static Codec<String> utf8() {
        return of(text -> Utf8.encode("the text", text), Codec::strictUtf8);
    }

    /** Whole numbers as decimal digits, which is how counters are read and what {@code increment} changes. */
    static Codec<Long> integer() {
        return of(
                number -> number.toString().getBytes(StandardCharsets.US_ASCII),
                digits -> Long.parseLong(new String(digits, StandardCharsets.US_ASCII)));
    }

    /**
     * JSON, written and read by Jackson 3, which the program adds to its own dependencies. Missing properties are null or zero. Decoding fails for
     * an integer that a {@code double} or {@code float} would round, and for a fraction where the type has a whole number. For a generic type or a mapper of your own, use {@link #of}.
     *
     * @throws IllegalStateException if {@code tools.jackson.core:jackson-databind} is not on the class path, or has too old a {@code jackson-annotations} beside it
     */
    static <T> Codec<T> json(Class<T> type) {
        requireNonNull(type, "type");
        try {
            return JacksonCodecs.of(type);
        } catch (LinkageError unusable) {
            throw JacksonLibraries.explain(unusable);
        }
    }

    /** A codec of two functions. */
    static <T> Codec<T> of(Encoder<? super T> encoder, Decoder<? extends T> decoder) {
        requireNonNull(encoder, "encoder");
        requireNonNull(decoder, "decoder");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                try {
                    return encoder.encode(value);
                } catch (Exception failure) {
                    throw QuorateException.codecFailed("encode", failure);
                }
            }

            @Override
            public T decode(byte[] bytes) {
                try {
                    return decoder.decode(bytes);
                } catch (Exception failure) {
                    throw QuorateException.codecFailed("decode", failure);
                }
            }
        };
    }

    /** One half of {@link #of}. */
    @FunctionalInterface
    interface Encoder<T> {
        byte[] encode(T value) throws Exception;
    }

    /** The other half of {@link #of}. */
    @FunctionalInterface
    interface Decoder<T> {
        T decode(byte[] bytes) throws Exception;
    }

    private static String strictUtf8(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }
}
