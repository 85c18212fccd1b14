package dev.quorate.core.coordination.transaction;

import dev.quorate.core.model.Key;
import dev.quorate.core.replica.LocalReplica;

/** What the latest steps on records have shown to one event loop: how long a decision takes, and whether records find their majorities. */
final class RecordHealth {
    private static final int MIN_LOCK_TIMEOUT_MILLIS = 100;
    private static final int MAX_LOCK_TIMEOUT_MILLIS = 1_000;

    /** A run holds its locks for some rounds, and may first have to settle other locks. A decision shows what one round takes. */
    private static final int LOCK_TIMEOUT_IN_DECISIONS = 16;

    private static final long MAX_DECISION_NANOS = MAX_LOCK_TIMEOUT_MILLIS * 1_000_000L / LOCK_TIMEOUT_IN_DECISIONS;
    private static final int DECISIONS_IN_MEAN = 8;

    private final LocalReplica local;
    private long meanDecisionNanos;
    private boolean lastPrepareFailed;

    RecordHealth(LocalReplica local) {
        this.local = local;
    }

    void decided(long tookNanos) {
        long nanos = Math.min(tookNanos, MAX_DECISION_NANOS);
        meanDecisionNanos += meanDecisionNanos == 0 ? nanos : (nanos - meanDecisionNanos) / DECISIONS_IN_MEAN;
    }

    void prepared(boolean won) {
        lastPrepareFailed = !won;
    }

    /** Whether the record may be unable to decide now. Nobody could free the keys that its transaction would lock (transactions.md M9). */
    boolean doubts(Key record) {
        return lastPrepareFailed
                || local.snapshotHold().refuses(record)
                || !local.ownership().owners(record, local.keyspace().hash(record)).stream()
                        .allMatch(local.node()::reachable);
    }

    /**
     * On slow disks or lines, the requests that wait would abort each other's runs with a fixed timeout. Without the doubling, a polling reader would
     * abort a slow transaction for ever. Each key adds a millisecond (transactions.md M6).
     */
    int lockTimeoutMillis(int restarts, int keys) {
        long firstMillis =
                keys + Math.max(MIN_LOCK_TIMEOUT_MILLIS, LOCK_TIMEOUT_IN_DECISIONS * meanDecisionNanos / 1_000_000);
        return (int) Math.min(MAX_LOCK_TIMEOUT_MILLIS, firstMillis << Math.min(restarts, Byte.SIZE));
    }
}
