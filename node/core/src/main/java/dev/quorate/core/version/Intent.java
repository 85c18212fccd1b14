package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's lock on a linearizable key, with the value that the key gets if the transaction commits (transactions.md M2).
 *
 * <pre>varint bucket, sized key | varint begin | varint start | varint timeout | varint version | u8 0 for a check, else 1 + kind | varint expiry | sized value</pre>
 *
 * @param timeoutMillis for so long, other requests wait before they end the transaction
 * @param version tells this intent from a later one of the same run, and becomes that of the next value
 * @param next null if the key is only checked or read
 */
public record Intent(
        Run run, int timeoutMillis, long version, @Nullable NextValue next) {
    /**
     * One try of a transaction to lock its keys. Older runs come first, and of two runs of one request the later one (transactions.md M6).
     *
     * @param record the key of the transaction record
     * @param begin the version with which that record became pending
     * @param startMillis of the request, in Unix time
     */
    public record Run(Key record, long begin, long startMillis) implements Comparable<Run> {
        private static final Comparator<Run> BY_AGE = Comparator.comparingLong(Run::startMillis)
                .thenComparing(run -> run.record.bytes())
                .thenComparingInt(run -> run.record.bucketId())
                .thenComparingLong(run -> -run.begin);

        @Override
        public int compareTo(Run other) {
            return BY_AGE.compare(this, other);
        }
    }

    /** As in {@link RegisterState}. */
    public record NextValue(Sibling.Content kind, Bytes value, long expiryMillis) {}

    public Intent with(@Nullable NextValue other) {
        return new Intent(run, timeoutMillis, version, other);
    }

    void writeTo(ByteWriter out) {
        out.varint(run.record.bucketId());
        out.sized(run.record.bytes());
        out.varint(run.begin);
        out.varint(run.startMillis);
        out.varint(timeoutMillis);
        out.varint(version);
        out.varint(next == null ? 0 : 1 + RegisterState.KINDS.indexOf(next.kind));
        if (next != null) {
            out.varint(next.expiryMillis);
            out.sized(next.value);
        }
    }

    static Intent read(StrictReader in) {
        Key record =
                new Key((int) in.varintBetween(1, Integer.MAX_VALUE, "bucket of a transaction record"), in.bytes((int)
                        in.varintBetween(1, Key.MAX_LENGTH, "length of a key")));
        Run run = new Run(
                record,
                in.varintBetween(1, Long.MAX_VALUE, "begin version"),
                in.varintBetween(0, Long.MAX_VALUE, "start time"));
        int timeoutMillis = (int) in.varintBetween(1, Integer.MAX_VALUE, "lock timeout");
        long version = in.varintBetween(1, Long.MAX_VALUE, "version of an intent");
        int form = (int) in.varintBetween(0, RegisterState.KINDS.size(), "kind of a next value");
        if (form == 0) {
            return new Intent(run, timeoutMillis, version, null);
        }
        Sibling.Content kind = RegisterState.KINDS.get(form - 1);
        long expiryMillis = in.varintBetween(0, Long.MAX_VALUE, "expiry");
        int maxBytes = kind == Sibling.Content.TOMBSTONE ? 0 : Integer.MAX_VALUE;
        Bytes value = in.part((int) in.varintBetween(0, maxBytes, "length of a value"));
        return new Intent(run, timeoutMillis, version, new NextValue(kind, value, expiryMillis));
    }
}
