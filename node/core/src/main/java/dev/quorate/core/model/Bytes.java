package dev.quorate.core.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** An immutable byte string. Ordered as unsigned bytes, the order of LMDB and of the ring. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** A part may keep this much more than its own bytes alive, or as much again if it is longer. A usual record has less beside its value. */
    static final int SHARED_SLACK = 256;

    private final byte[] array;
    private final int offset;
    private final int length;

    private Bytes(byte[] array) {
        this(array, 0, array.length);
    }

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    public static Bytes copyOf(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** Copies the remaining bytes of the buffer; its position does not change. */
    public static Bytes copyOf(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(buffer.position(), copy);
        return owning(copy);
    }

    /** Takes the array without a copy: the caller must never write to it again. */
    public static Bytes owning(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /**
     * A part of an array to which nothing writes any more. Limits of memory count only the part, so one that is small beside the rest is copied, and all
     * others share the array.
     */
    public static Bytes partOf(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (length == 0) {
            return EMPTY;
        }
        return bytes.length - length <= Math.max(length, SHARED_SLACK)
                ? new Bytes(bytes, offset, length)
                : new Bytes(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    public static Bytes utf8(String text) {
        return owning(text.getBytes(StandardCharsets.UTF_8));
    }

    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public byte at(int index) {
        return array[offset + Objects.checkIndex(index, length)];
    }

    public byte[] toByteArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** An array of exactly these bytes, which is a copy only if they are a {@link #partOf} a longer one. Only read it, and do not keep it beyond the call. */
    public byte[] unsafeArray() {
        return length == array.length ? array : toByteArray();
    }

    /** The array that holds these bytes from {@link #offset} on. It is never a copy, so encoders of values and records use it. Only read it. */
    public byte[] backingArray() {
        return array;
    }

    public int offset() {
        return offset;
    }

    public void putInto(ByteBuffer target) {
        target.put(array, offset, length);
    }

    /** Returns the position after these bytes. */
    public int putInto(byte[] target, int position) {
        System.arraycopy(array, offset, target, position, length);
        return position + length;
    }

    public void addTo(Checksum checksum) {
        checksum.update(array, offset, length);
    }

    public ByteBuffer asReadOnlyBuffer() {
        return ByteBuffer.wrap(array).asReadOnlyBuffer().slice(offset, length);
    }

    public String utf8() {
        return new String(array, offset, length, StandardCharsets.UTF_8);
    }

    public String hex() {
        return HexFormat.of().formatHex(array, offset, offset + length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(
                array, offset, offset + length, other.array, other.offset, other.offset + other.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes bytes && isAt(bytes.array, bytes.offset, bytes.length);
    }

    /** Whether that range of the array holds exactly these bytes. */
    public boolean isAt(byte[] other, int otherOffset, int otherLength) {
        return Arrays.equals(array, offset, offset + length, other, otherOffset, otherOffset + otherLength);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    /** At most 32 bytes, as text when printable: safe for logs. */
    @Override
    public String toString() {
        int shown = Math.min(length, 32);
        boolean printable = true;
        for (int i = 0; i < shown; i++) {
            printable &= at(i) >= 0x20 && at(i) < 0x7f;
        }
        String head = printable
                ? new String(array, offset, shown, StandardCharsets.US_ASCII)
                : "0x" + HexFormat.of().formatHex(array, offset, offset + shown);
        return shown == length ? head : head + "...(" + length + " bytes)";
    }

    /** These bytes, then the others. */
    public Bytes concat(Bytes others) {
        byte[] both = new byte[length + others.length];
        others.putInto(both, putInto(both, 0));
        return owning(both);
    }
}
