package dev.quorate.core.coordination.write;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecentCalls;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.StoredRecord;
import org.jspecify.annotations.Nullable;

/**
 * Checks and dates a backfill: the put of a latest value or a counter's base that copies old data beside live writers, and must lose against all of them
 * (rules.md T6). Confined to the event loop.
 */
record Backfills(LocalReplica local) {
    /**
     * Null unless the command is a backfill, and the key has a value.
     *
     * @param held includes the records of a majority
     */
    @Nullable
    Failure objectionTo(WriteCommand command, StoredRecord held) {
        return command.backfill()
                        && !local.lifetimes()
                                .shown(command.key(), held.object())
                                .isEmpty()
                ? Failure.of(Failure.Kind.PRECONDITION_FAILED)
                        .with("condition", "backfill")
                        .with("siblings", 1)
                : null;
    }

    /**
     * A write that the read has missed was still under way, so it was built at most the longest timeout earlier.
     *
     * @param readMillis the cluster's time before the owners were read. The hybrid clock may be ahead of other nodes' writes
     */
    long timeOf(@Nullable StoredRecord held, long readMillis) {
        long pastMillis =
                readMillis - RecentCalls.assumedAge(local.config().maxTimeout()).toMillis();
        return local.versions().latest().timeOfBackfill(held, HybridClock.ofMillis(Math.max(0, pastMillis)));
    }

    /** The second from which a longest life counts. That of a backfill is not in the past, since its expiry counts from now (rules.md E5). */
    int writtenSeconds(WriteCommand command, long hybridTime) {
        int seconds = Lifetimes.secondsOfHybridTime(hybridTime);
        return command.backfill() ? Math.max(seconds, local.nowSeconds()) : seconds;
    }
}
