package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A blocked Bloom filter: lines of 64 bytes, then a checksum. All bits of a key lie in one line, so a test costs one cache miss. The keys are keyed
 * hashes already, and their bits are used as they are.
 */
final class BloomFilter {
    static final int MOST_KEYS = 1 << 16;
    /** For a run with nothing older beneath it. Such runs hold most of the keys, and a get asks only one of them. */
    static final int OLDEST_BITS_PER_KEY = 10;

    static final int BITS_PER_KEY = 16;

    private static final int LINE_BYTES = 64;
    private static final int PROBES = 7;
    private static final int PROBE_BITS = 9;

    private BloomFilter() {}

    static int length(int keys, int bitsPerKey) {
        return (keys * bitsPerKey / (LINE_BYTES * Byte.SIZE) + 1) * LINE_BYTES + Integer.BYTES;
    }

    /** {@code hashes} has two numbers for each key. The checksum also covers the span of hashes for which the filter answers. */
    static ByteBuffer build(long[] hashes, int keys, int bitsPerKey, KeyHash from, KeyHash to) {
        byte[] bits = new byte[length(keys, bitsPerKey)];
        for (int key = 0; key < keys; key++) {
            int line = lineAt(hashes[2 * key], bits.length);
            long rest = hashes[2 * key + 1];
            for (int probe = 0; probe < PROBES; probe++, rest >>>= PROBE_BITS) {
                bits[line + byteOf(rest)] |= bitOf(rest);
            }
        }
        ByteBuffer filter = ByteBuffer.wrap(bits);
        return filter.putInt(bits.length - Integer.BYTES, checksum(filter, from, to));
    }

    static boolean mayHold(ByteBuffer filter, long high, long low) {
        int line = lineAt(high, filter.limit());
        long rest = low;
        for (int probe = 0; probe < PROBES; probe++, rest >>>= PROBE_BITS) {
            if ((filter.get(line + byteOf(rest)) & bitOf(rest)) == 0) {
                return false;
            }
        }
        return true;
    }

    static boolean isSound(ByteBuffer filter, KeyHash from, KeyHash to) {
        return checksum(filter, from, to) == filter.getInt(filter.limit() - Integer.BYTES);
    }

    private static int checksum(ByteBuffer filter, KeyHash from, KeyHash to) {
        CRC32C crc = new CRC32C();
        crc.update(from.toBytes().unsafeArray());
        crc.update(to.toBytes().unsafeArray());
        MappedChecksum.update(crc, filter, 0, filter.limit() - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** The keys of one filter share their first bits, so the later ones choose the line. */
    private static int lineAt(long high, int filterBytes) {
        return (int) (((high & 0xffffffffL) * (filterBytes / LINE_BYTES)) >>> Integer.SIZE) * LINE_BYTES;
    }

    private static int byteOf(long probe) {
        return (int) (probe >>> 3) & (LINE_BYTES - 1);
    }

    private static byte bitOf(long probe) {
        return (byte) (1 << (probe & 7));
    }
}
