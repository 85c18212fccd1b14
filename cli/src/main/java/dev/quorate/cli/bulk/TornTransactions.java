package dev.quorate.cli.bulk;

import dev.quorate.proto.kv.v1.BucketType;
import java.util.Optional;
import java.util.stream.Stream;

/** The note of the commands that move data by a scan, where the nodes do not count locks (Feature.WHOLE_BACKUPS). */
public final class TornTransactions {
    private TornTransactions() {}

    /**
     * Empty unless a linearizable bucket takes part.
     *
     * @param what such as "a backup"
     */
    public static Optional<String> note(String what, Stream<BucketType> types) {
        return types.anyMatch(BucketType.BUCKET_TYPE_LINEARIZABLE::equals)
                ? Optional.of("note: " + what
                        + " can hold a part of a transaction that ran while it was made, below level 12 or with "
                        + QuietBuckets.ALLOW + ". A snapshot cannot")
                : Optional.empty();
    }
}
