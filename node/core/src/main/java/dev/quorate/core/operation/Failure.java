package dev.quorate.core.operation;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The reason for a failed operation, as a value.
 *
 * @param details the numbers and names needed to act on it, keyed as the API publishes them
 */
public record Failure(Kind kind, SortedMap<String, String> details) {
    /** A detail that is only for the log: {@link Report#replicaTimes} of an operation that failed. */
    public static final String REPLICA_TIMES = "replica_times";

    /** The detail of a read that is refused for lack of memory: the size of the values that it found. */
    public static final String VALUE_BYTES = "value_bytes";

    /**
     * A detail of {@link Kind#OUTCOME_UNKNOWN} for a linearizable retry, with the value {@code true}: this attempt wrote nothing, and only an earlier one
     * may have. A client that has hedged can then believe the answer to its first attempt.
     */
    public static final String ONLY_EARLIER_ATTEMPTS = "only_earlier_attempts";

    /** The detail of an attempt that has missed its {@link AttemptWindow}: the time that it would have needed. */
    public static final String NEEDED_MILLIS = "needed_millis";

    /** The published reasons. {@link #nothingWritten} says whether a write can safely be retried at another node. */
    public enum Kind {
        /**
         * Fewer than R or W replicas answered, in this attempt or an earlier one, and no more answers will come. A
         * write is not rolled back.
         */
        QUORUM_NOT_MET(false),
        /** Too few owners are reachable. Decided before anything was written. */
        NOT_ENOUGH_REPLICAS_ALIVE(true),
        NODE_DRAINING(true),
        NODE_STARTING(true),
        OVERLOADED(true),
        BUCKET_NOT_FOUND(true),
        KEY_EMPTY(true),
        KEY_TOO_LARGE(true),
        VALUE_TOO_LARGE(true),
        TOO_MANY_SIBLINGS(true),
        CONTEXT_INVALID(true),
        CONTEXT_REQUIRED(true),
        PRECONDITION_FAILED(true),
        QUORUM_INVALID(true),
        REQUEST_INVALID(true),
        /** The cluster cannot serve requests of this kind. */
        NOT_BUILT(true),
        WRONG_BUCKET_TYPE(true),
        /** The change feed no longer has all changes since the cursor. */
        CURSOR_EXPIRED(true),
        CHANGES_OFF(true),
        /** The write may have been applied, and applying it again could count it twice. */
        OUTCOME_UNKNOWN(false),
        STORAGE_FULL(true),
        /** Every replica that could answer holds a damaged record. */
        RECORD_CORRUPT(true),
        /** The deadline passed, or the coordinator's answer was lost: a write may or may not have been applied. */
        DEADLINE(false),
        INDEX_NOT_FOUND(true),
        /** The index is being built, so a query could miss keys. */
        INDEX_NOT_READY(true);

        private final boolean nothingWritten;

        Kind(boolean nothingWritten) {
            this.nothingWritten = nothingWritten;
        }

        public boolean nothingWritten() {
            return nothingWritten;
        }
    }

    public Failure {
        details = Collections.unmodifiableSortedMap(new TreeMap<>(details));
    }

    public static Failure of(Kind kind) {
        return new Failure(kind, new TreeMap<>());
    }

    /** Adds a detail. */
    public Failure with(String name, Object value) {
        SortedMap<String, String> more = new TreeMap<>(details);
        more.put(name, String.valueOf(value));
        return new Failure(kind, more);
    }

    /** 0 without {@link #VALUE_BYTES}, or if a peer has sent no number there. */
    public long valueBytes() {
        try {
            return Integer.parseInt(details.getOrDefault(VALUE_BYTES, "0"));
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }

    /** 0 without {@link #NEEDED_MILLIS}, or if a peer has sent no number there. */
    public long neededMillis() {
        try {
            return Long.parseLong(details.getOrDefault(NEEDED_MILLIS, "0"));
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }

    public Failure without(String name) {
        if (!details.containsKey(name)) {
            return this;
        }
        SortedMap<String, String> fewer = new TreeMap<>(details);
        fewer.remove(name);
        return new Failure(kind, fewer);
    }

    /** Adds a list, joined by commas as the API publishes lists. */
    public Failure with(String name, Collection<?> values) {
        return with(name, values.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    @Override
    public String toString() {
        return kind + (details.isEmpty() ? "" : " " + details);
    }
}
