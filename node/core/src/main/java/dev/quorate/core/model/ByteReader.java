package dev.quorate.core.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Refuses with {@link IllegalArgumentException} what {@link ByteWriter} does not write, so that one value has one encoding. */
public final class ByteReader {
    private final byte[] bytes;
    private int position;

    public ByteReader(Bytes bytes) {
        this.bytes = bytes.unsafeArray();
    }

    public int left() {
        return bytes.length - position;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = bytes[need(1)];
            if (shift == 63 && (next & 0xfe) != 0) {
                break;
            }
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                if (next == 0 && shift > 0) {
                    throw malformed("an overlong number");
                }
                return value;
            }
        }
        throw malformed("a number beyond 64 bits");
    }

    /** Reads a number from lowest to highest, both included; neither is negative. */
    public long between(long lowest, long highest, String what) {
        long value = varint();
        if (value < lowest || value > highest) {
            throw malformed(what + " " + Long.toUnsignedString(value) + " is not within " + lowest + ".." + highest);
        }
        return value;
    }

    public int intBetween(int lowest, int highest, String what) {
        return (int) between(lowest, highest, what);
    }

    /** Reads the number of elements that follow; each takes at least one byte. */
    public int count(int most, String what) {
        int count = intBetween(0, most, what);
        if (count > left()) {
            throw malformed(count + " " + what + " cannot fit in " + left() + " bytes");
        }
        return count;
    }

    public long fixed64() {
        return ByteBuffer.wrap(bytes, need(Long.BYTES), Long.BYTES).getLong();
    }

    public String text(int longest, String what) {
        int length = intBetween(0, longest, what);
        ByteBuffer encoded = ByteBuffer.wrap(bytes, need(length), length);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(encoded).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(what + " is not UTF-8", e);
        }
    }

    public Bytes sized(String what) {
        int length = count(Integer.MAX_VALUE, what);
        return Bytes.copyOf(ByteBuffer.wrap(bytes, need(length), length));
    }

    public void end() {
        if (left() != 0) {
            throw malformed(left() + " bytes too many");
        }
    }

    public IllegalArgumentException malformed(String why) {
        return new IllegalArgumentException(why + " at byte " + position);
    }

    private int need(int length) {
        if (left() < length) {
            throw malformed("cut short");
        }
        int start = position;
        position += length;
        return start;
    }
}
