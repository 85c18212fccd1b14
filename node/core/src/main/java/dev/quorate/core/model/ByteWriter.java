package dev.quorate.core.model;

import java.util.Arrays;

/** A byte array that grows as needed. */
public final class ByteWriter {
    private byte[] buffer;
    private int length;

    public ByteWriter(int capacity) {
        buffer = new byte[capacity];
    }

    public void varint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer[length++] = (byte) (rest & 0x7f | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
    }

    public void fixed64(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
    }

    public void text(String text) {
        sized(Bytes.utf8(text));
    }

    /** The length, then the bytes. */
    public void sized(Bytes content) {
        varint(content.length());
        reserve(content.length());
        length = content.putInto(buffer, length);
    }

    public Bytes bytes() {
        return Bytes.owning(Arrays.copyOf(buffer, length));
    }

    private void reserve(int more) {
        if (length + more > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
        }
    }
}
