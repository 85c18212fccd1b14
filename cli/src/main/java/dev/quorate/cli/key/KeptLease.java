package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.time.Duration;
import java.util.Arrays;

/** Leaves the key of a lease taken after its holder has exited, for {@code kvctl lock --at-least}. */
final class KeptLease {
    /** The value ends with the holder's name, so a refused rival prints this too. A changed value also ends the renewals. */
    private static final ByteString FINISHED = ByteString.copyFromUtf8(" (finished)");

    private static final int MOST_ROUNDS = 5;

    private KeptLease() {}

    /** Never changes the value of another holder. */
    static void keep(Bucket<byte[]> bucket, byte[] key, Lease lease, Duration time) {
        byte[] own = bucket.get(key).valueOrNull();
        // If the lease is still held after the read, the value that was read is its own.
        lease.renew();
        WriteOptions options = WriteOptions.DEFAULT.withExpireAfter(LeaseTimes.wholeSeconds(time));
        for (int round = 1; ; round++) {
            Versioned<byte[]> present = bucket.get(key);
            if (own == null || !Arrays.equals(present.valueOrNull(), own)) {
                return;
            }
            try {
                byte[] finished = ByteString.copyFrom(own).concat(FINISHED).toByteArray();
                bucket.putIfCurrent(key, present.with(finished), options);
                return;
            } catch (QuorateException failure) {
                // A renewal may have come between the read and the write.
                boolean unclear =
                        failure.outcomeUnknown() || failure.reason() == QuorateException.Reason.PRECONDITION_FAILED;
                if (!unclear || round == MOST_ROUNDS) {
                    throw failure;
                }
            }
        }
    }
}
