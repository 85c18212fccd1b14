package dev.quorate.cli.backup;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanRequest;
import java.util.Locale;

/**
 * A sixteenth of the hashes, which one scan reads.
 *
 * @param number the first hexadecimal digit of its hashes
 */
record HashRange(int number) {
    static final int COUNT = 16;

    String first() {
        return Integer.toHexString(number) + "0".repeat(31);
    }

    String last() {
        return Integer.toHexString(number) + "f".repeat(31);
    }

    String partName(long index) {
        return String.format(Locale.ROOT, "part-%x-%04d.zst", number, index);
    }

    static boolean isPartName(String name) {
        return name.matches("part-[0-9a-f]-[0-9]{4,9}\\.zst");
    }

    ScanRequest.Builder scan() {
        return ScanRequest.newBuilder()
                .setAllBuckets(true)
                .setFirstHash(ByteString.fromHex(first()))
                .setLastHash(ByteString.fromHex(last()));
    }
}
