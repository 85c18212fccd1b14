package dev.quorate.benchmarks.load;

/** Keys of 16 bytes: a letter and the number, so that runs with the same settings use the same keys. */
public final class BenchKey {
    private static final int BYTES = 16;

    private BenchKey() {}

    public static int sizeBytes() {
        return BYTES;
    }

    public static byte[] of(long number) {
        byte[] key = new byte[BYTES];
        key[0] = 'k';
        long rest = number;
        for (int i = BYTES - 1; i > 0; i--) {
            key[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return key;
    }

    public static long numberOf(byte[] key) {
        long number = 0;
        for (int i = 1; i < BYTES; i++) {
            number = 10 * number + key[i] - '0';
        }
        return number;
    }
}
