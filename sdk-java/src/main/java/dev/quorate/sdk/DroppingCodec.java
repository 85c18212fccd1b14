package dev.quorate.sdk;

/** {@link Codec#droppingUnknown()}. */
record DroppingCodec<T>(Codec<T> codec) implements Codec<T> {
    @Override
    public byte[] encode(T value) {
        return codec.encode(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return codec.decode(bytes);
    }
}
