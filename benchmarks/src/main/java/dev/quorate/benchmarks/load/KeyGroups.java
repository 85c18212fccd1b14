package dev.quorate.benchmarks.load;

import java.util.Arrays;

/**
 * Deals the numbered keys of a load out to groups, like cards: key 0 is the first of group 0, key 1 the first of group 1, and so on. A key keeps its 16
 * bytes, as in {@code k0000007/0000042}, and later keys of a group sort after earlier ones.
 *
 * @param first the number of the first group, so that several sets of groups fit into one bucket
 */
public record KeyGroups(long first, long count) {
    /** For {@code kvctl bucket create --separator}. */
    public static final String SEPARATOR = "/";

    /** The limit for the number of a group, and for its keys: each has seven digits. */
    public static final long MOST = 10_000_000;

    /** How many keys a read of the newest ones asks for. */
    public static final int NEWEST = 20;

    private static final int PREFIX_BYTES = 9;

    public static KeyGroups of(long count) {
        return new KeyGroups(0, count);
    }

    /** @param numbered a {@link BenchKey} */
    public byte[] key(byte[] numbered) {
        long number = BenchKey.numberOf(numbered);
        byte[] key = BenchKey.of((first + number % count) * 10 * MOST + number / count);
        key[PREFIX_BYTES - 1] = (byte) SEPARATOR.charAt(0);
        return key;
    }

    /** The partition key and the separator. */
    public byte[] prefix(byte[] numbered) {
        return Arrays.copyOf(key(numbered), PREFIX_BYTES);
    }

    public byte[] sortKey(byte[] numbered) {
        return Arrays.copyOfRange(key(numbered), PREFIX_BYTES, BenchKey.sizeBytes());
    }

    /** A target that passes each operation on with its key in these groups. Closing it closes the other one. */
    public Target in(Target bucket) {
        return new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                bucket.start(operation, key(key), completion);
            }

            @Override
            public void close() {
                bucket.close();
            }
        };
    }
}
