package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's lock on a linearizable key, with the value that the key gets if the transaction commits (transactions.md M2).
 *
 * <pre>
 * intent     varint bucket, sized key | run | varint timeout | varint version | u8 0 for a check, else 1 + kind | varint expiry | sized value
 * named run  u8 0 | varint number | 16 bytes of digest | varint start | varint locked
 * begun run  varint number | varint start
 * </pre>
 *
 * @param startMillis of the attempt, in Unix time
 * @param lockedMillis when it was stored, in Unix time; 0 for a begun run
 * @param timeoutMillis so long after that, other requests end the transaction
 * @param version tells this intent from a later one of the same run, and becomes that of the next value
 * @param next null if the key is only checked or read
 */
public record Intent(
        Run run,
        long startMillis,
        long lockedMillis,
        int timeoutMillis,
        long version,
        @Nullable NextValue next) {
    /**
     * One try of a transaction to lock its keys. Its coordinator has <i>named</i> it (transactions.md M1), or its record has <i>begun</i> it (M13). All
     * attempts of a request that share a run have equal instances.
     *
     * @param record the key of the transaction record
     * @param digest of the actions; null for a begun run
     * @param begunMillis the start time in the record of a begun run, which nodes of level 11 compare; 0 for a named one
     */
    public record Run(Key record, long number, @Nullable KeyHash digest, long begunMillis) {
        public static Run named(Key record, long number, KeyHash digest) {
            return new Run(record, number, digest, 0);
        }

        /** @param version with which the record became pending */
        public static Run begun(Key record, long version, long startMillis) {
            return new Run(record, version, null, startMillis);
        }

        public boolean isNamed() {
            return digest != null;
        }
    }

    /** The place of a run in a conflict. Older attempts come first, and of two runs of one attempt the later one (transactions.md M6). */
    public record Age(long startMillis, Run run) implements Comparable<Age> {
        private static final Comparator<Age> ORDER = Comparator.comparingLong(Age::startMillis)
                .thenComparing(age -> age.run.record.bytes())
                .thenComparingInt(age -> age.run.record.bucketId())
                .thenComparingLong(age -> -age.run.number);

        @Override
        public int compareTo(Age other) {
            return ORDER.compare(this, other);
        }
    }

    /** As in {@link RegisterState}. */
    public record NextValue(Sibling.Content kind, Bytes value, long expiryMillis) {}

    public Intent with(@Nullable NextValue other) {
        return new Intent(run, startMillis, lockedMillis, timeoutMillis, version, other);
    }

    public Age age() {
        return new Age(startMillis, run);
    }

    /** What is left of the timeout. A clock that is behind does not extend it. */
    public long millisLeft(long nowMillis) {
        return lockedMillis == 0 ? timeoutMillis : Math.max(0, timeoutMillis - Math.max(0, nowMillis - lockedMillis));
    }

    void writeTo(ByteWriter out) {
        out.varint(run.record.bucketId());
        out.sized(run.record.bytes());
        KeyHash digest = run.digest;
        if (digest == null) {
            out.varint(run.number);
            out.varint(run.begunMillis);
        } else {
            out.varint(0);
            out.varint(run.number);
            out.fixed64(digest.high());
            out.fixed64(digest.low());
            out.varint(startMillis);
            out.varint(lockedMillis);
        }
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
        long begin = in.varintBetween(0, Long.MAX_VALUE, "begin version");
        Run run = begin == 0
                ? Run.named(
                        record,
                        in.varintBetween(1, Long.MAX_VALUE, "number of a run"),
                        new KeyHash(in.fixed64(), in.fixed64()))
                : Run.begun(record, begin, time(in));
        return new Intent(
                run,
                run.isNamed() ? time(in) : run.begunMillis,
                run.isNamed() ? time(in) : 0,
                (int) in.varintBetween(1, Integer.MAX_VALUE, "lock timeout"),
                in.varintBetween(1, Long.MAX_VALUE, "version of an intent"),
                readNext(in));
    }

    private static @Nullable NextValue readNext(StrictReader in) {
        int form = (int) in.varintBetween(0, RegisterState.KINDS.size(), "kind of a next value");
        if (form == 0) {
            return null;
        }
        Sibling.Content kind = RegisterState.KINDS.get(form - 1);
        long expiryMillis = time(in);
        int maxBytes = kind == Sibling.Content.TOMBSTONE ? 0 : Integer.MAX_VALUE;
        return new NextValue(kind, in.part((int) in.varintBetween(0, maxBytes, "length of a value")), expiryMillis);
    }

    private static long time(StrictReader in) {
        return in.varintBetween(0, Long.MAX_VALUE, "time of an intent");
    }
}
