package dev.quorate.cli.backup;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanRequest;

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

    /** @param bucket empty for all */
    ScanRequest.Builder scan(String bucket) {
        return ScanRequest.newBuilder()
                .setAllBuckets(bucket.isEmpty())
                .setBucket(bucket)
                .setFirstHash(ByteString.fromHex(first()))
                .setLastHash(ByteString.fromHex(last()));
    }
}
