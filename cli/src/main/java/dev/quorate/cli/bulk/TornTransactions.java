package dev.quorate.cli.bulk;

import dev.quorate.proto.kv.v1.BucketType;
import java.util.Optional;
import java.util.stream.Stream;

/** The note of the commands that move data by a scan, which reads each key at its own moment. */
public final class TornTransactions {
    private TornTransactions() {}

    /**
     * Empty unless the cluster has transactions, and a linearizable bucket takes part.
     *
     * @param what such as "a backup"
     */
    public static Optional<String> note(String what, Stream<BucketType> types) {
        return types.anyMatch(BucketType.BUCKET_TYPE_LINEARIZABLE::equals)
                ? Optional.of("note: " + what
                        + " can hold a part of a transaction that ran while it was made. A snapshot cannot")
                : Optional.empty();
    }
}
