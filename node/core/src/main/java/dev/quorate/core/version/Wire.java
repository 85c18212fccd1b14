package dev.quorate.core.version;

/** The varints of records, peer messages and tokens. Writers return the position after what they wrote. */
final class Wire {
    private Wire() {}

    /** Size of the value as a {@link #varint}, read as unsigned. */
    static int varintSize(long value) {
        return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    static int varint(byte[] target, int position, long value) {
        while ((value & ~0x7fL) != 0) {
            target[position++] = (byte) (value | 0x80);
            value >>>= 7;
        }
        target[position] = (byte) value;
        return position + 1;
    }
}
