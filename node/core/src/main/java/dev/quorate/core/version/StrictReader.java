package dev.quorate.core.version;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import java.util.Arrays;

/**
 * Reads a range of an array and refuses everything that our writers would not write. So one value has one encoding, and
 * equal bytes mean equal values.
 */
final class StrictReader {
    private final byte[] array;
    private final int start;
    private final int endExclusive;
    private int position;

    StrictReader(byte[] array, int start, int endExclusive) {
        this.array = array;
        this.start = start;
        this.endExclusive = endExclusive;
        this.position = start;
    }

    StrictReader(Bytes bytes) {
        this(bytes.backingArray(), bytes.offset(), bytes.offset() + bytes.length());
    }

    int position() {
        return position;
    }

    int remaining() {
        return endExclusive - position;
    }

    /** Skips bytes that the caller knows to exist. */
    void skip(int length) {
        position += length;
    }

    /** Continues at a {@link #position} that this reader has had. */
    void moveTo(int known) {
        position = known;
    }

    MalformedException malformed(String why) {
        return new MalformedException(why, position - start);
    }

    int unsignedByte() {
        if (position == endExclusive) {
            throw malformed("cut short");
        }
        return array[position++] & 0xff;
    }

    /** An unsigned 64-bit number in at most ten bytes of seven bits, low bits first. */
    long varint() {
        int first = unsignedByte();
        if (first < 0x80) {
            return first;
        }
        long value = first & 0x7f;
        for (int shift = 7; ; shift += 7) {
            int next = unsignedByte();
            if (shift == 63 && next > 1) {
                throw malformed("a number beyond 64 bits");
            }
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                if (next == 0) {
                    throw malformed("an overlong number");
                }
                return value;
            }
        }
    }

    /** A varint that must lie between the bounds, both included, neither negative. */
    long varintBetween(long lowest, long highest, String what) {
        long value = varint();
        if (value < lowest || value > highest) {
            throw malformed(what + " " + Long.toUnsignedString(value) + " is not within " + lowest + ".." + highest);
        }
        return value;
    }

    /** Eight bytes, big-endian. */
    long fixed64() {
        if (remaining() < Long.BYTES) {
            throw malformed("cut short");
        }
        long value = BigEndian.longAt(array, position);
        position += Long.BYTES;
        return value;
    }

    /** Four bytes, big-endian. */
    int fixed32() {
        if (remaining() < Integer.BYTES) {
            throw malformed("cut short");
        }
        int value = BigEndian.intAt(array, position);
        position += Integer.BYTES;
        return value;
    }

    /** In an array of their own. */
    Bytes bytes(int length) {
        int from = pass(length);
        return Bytes.owning(Arrays.copyOfRange(array, from, position));
    }

    /** As a {@link Bytes#partOf} the array. */
    Bytes part(int length) {
        return partFrom(pass(length));
    }

    /** What was read since that position, as a {@link Bytes#partOf} the array. */
    Bytes partFrom(int known) {
        return Bytes.partOf(array, known, position - known);
    }

    /** Passes over the next so many bytes if they are the expected ones. */
    boolean passIfEqual(int length, Bytes expected) {
        boolean equal = length <= remaining() && expected.isAt(array, position, length);
        position += equal ? length : 0;
        return equal;
    }

    /** Returns the position at which the bytes begin. */
    int pass(int length) {
        if (remaining() < length) {
            throw malformed("cut short: " + length + " bytes announced, " + remaining() + " left");
        }
        position += length;
        return position - length;
    }

    void end() {
        if (position != endExclusive) {
            throw malformed(remaining() + " bytes too many");
        }
    }
}
