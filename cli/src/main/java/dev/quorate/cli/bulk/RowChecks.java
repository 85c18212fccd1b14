package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.rows.Hazard;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.rows.RowSink;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Sibling;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Chooses the bucket of each row, and finds what the nodes would refuse, so that a dry run reports it too. */
final class RowChecks {
    private static final int LARGEST_KEY_BYTES = 2048;

    private static final int MOST_VALUES = 1000;
    private static final Duration LONGEST_LIFE = Duration.ofDays(3650).plusSeconds(1);
    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,19}");
    private static final Pattern BUCKET_NAME = Pattern.compile("[\\w.-]{0,64}");

    private final TimedTopology cluster;
    private final int largestRecordBytes;
    private final @Nullable String chosen;
    private final GlobalOptions options;
    private final RowSink sink;
    private final Tally tally;
    private final Map<String, BulkTarget> targets = new HashMap<>();
    private String firstNamed = "";

    /**
     * @param chosen the bucket for all rows; null for the one that each row names
     * @param sink says which hazards the user accepts
     */
    RowChecks(TimedTopology cluster, @Nullable String chosen, GlobalOptions options, RowSink sink, Tally tally) {
        this.cluster = cluster;
        this.largestRecordBytes = cluster.limits().getMaxRecordBytes();
        this.chosen = chosen;
        this.options = options;
        this.sink = sink;
        this.tally = tally;
    }

    /** Null if the row has failed. */
    @Nullable
    BulkTarget admit(Row row) {
        if (!BUCKET_NAME.matcher(row.bucket()).matches()) {
            tally.failed(row, "the name of a bucket is 1 to 64 of A-Z a-z 0-9 . _ -");
            return null;
        }
        BulkTarget target = targetOf(row);
        BulkBucket bucket = target.bucket();
        String refusal = refusal(row, bucket);
        if (refusal != null) {
            tally.failed(row, refusal);
            return null;
        }
        if (row.type() != null && row.type() != bucket.type()) {
            tally.warn(
                    row.origin(),
                    "rows come from a bucket of the type " + row.type() + ", and " + bucket.name() + " has the type "
                            + bucket.type());
        } else if (row.type() == TypeName.linearizable) {
            tally.warn(
                    row.origin(),
                    "values get new versions, which may be lower; for fencing numbers, use 'kvctl bucket copy' or a backup");
        } else if (row.type() == null && bucket.type() == TypeName.set && !row.listsValues()) {
            Hazard.WHOLE_SETS.stop(
                    sink,
                    row.origin(),
                    "each row replaces a whole set, so only the last row of a key would stay",
                    "put all items of a key into the 'siblings' of one row");
        }
        if (bucket.expiresByDefault() && row.values().stream().anyMatch(value -> !value.hasExpireTime())) {
            Hazard.SHORTER_TTL.stop(
                    sink,
                    row.origin(),
                    "the row has no expiry, but its value would expire, because the bucket " + bucket.name()
                            + " has a default TTL or a maximum TTL",
                    "import it into a bucket without one");
        }
        return target;
    }

    private BulkTarget targetOf(Row row) {
        if (firstNamed.isEmpty()) {
            firstNamed = row.bucket();
        }
        if (chosen != null && !row.bucket().isEmpty() && !row.bucket().equals(firstNamed)) {
            throw CommandFailure.usage(
                    row.origin() + ": the rows name the buckets " + firstNamed + " and " + row.bucket()
                            + ", whose keys would replace each other in " + chosen,
                    "leave out --bucket, or import the rows of one bucket at a time");
        }
        return targets.computeIfAbsent(
                chosen != null ? chosen : row.bucket().isEmpty() ? "default" : row.bucket(),
                name -> BulkTarget.ofImport(
                        cluster,
                        BulkBucket.named(
                                cluster.topology(),
                                name,
                                "choose another with --bucket, or create it: "
                                        + options.inSameCluster("kvctl bucket create " + name
                                                + (row.type() == null ? "" : " --type " + row.type()))),
                        sink.accepts(Hazard.SHORTER_TTL)));
    }

    private @Nullable String refusal(Row row, BulkBucket bucket) {
        int keyBytes = row.key().size();
        if (keyBytes == 0 || keyBytes > LARGEST_KEY_BYTES) {
            return keyBytes == 0
                    ? "the key is empty"
                    : "the key has " + keyBytes + " bytes, more than the limit of " + LARGEST_KEY_BYTES;
        }
        Separator separator = bucket.separator();
        String objection = separator == null
                ? null
                : separator.objectionTo(row.key(), cluster.topology().getLevel());
        if (objection != null) {
            return objection;
        }
        if (row.type() == TypeName.set && bucket.type() != TypeName.set) {
            return "it is a set, and the bucket " + bucket.name() + " has the type " + bucket.type();
        }
        Instant now = cluster.now();
        Collection<Sibling> values = Comparison.living(row.values(), now).values();
        if (values.size() > (bucket.holdsOneValue() ? 1 : MOST_VALUES)) {
            return "it has " + values.size() + " values, and a key in a bucket of the type " + bucket.type() + " holds "
                    + (bucket.holdsOneValue() ? "one" : "at most " + MOST_VALUES);
        }
        for (Sibling value : values) {
            int bytes = keyBytes + value.getValue().size();
            if (bytes > largestRecordBytes) {
                return "key and value together have " + bytes + " bytes, more than the limit of " + largestRecordBytes
                        + " (setting replication.maxRecord)";
            }
            if (value.getExpireTime().getSeconds() - now.getEpochSecond() > LONGEST_LIFE.toSeconds()) {
                return "it expires in more than 3650 days, which is the longest time to live";
            }
            if (bucket.type() == TypeName.counter && !isLong(value.getValue().toStringUtf8())) {
                return "the bucket " + bucket.name()
                        + " holds counters, so the value must be a decimal number of 64 bits";
            }
        }
        return null;
    }

    private static boolean isLong(String text) {
        return INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE;
    }
}
