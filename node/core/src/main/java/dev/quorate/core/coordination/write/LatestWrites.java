package dev.quorate.core.coordination.write;

import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.LatestRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import org.jspecify.annotations.Nullable;

/**
 * Writes in buckets of the type latest, where a merge keeps the value with the highest time. A write gets a time above
 * this node's clock, its record and the client's context, so that it beats every value that it can know of. Confined to
 * the event loop.
 */
final class LatestWrites implements WriteSemantics {
    /** The windows of a call's earlier attempts may come from a node that has restarted, whose times are up to 20 seconds ahead (rules.md A15). */
    private static final long MOST_AHEAD_MILLIS = 30_000;

    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final Metrics.Counter windowsMissed;

    LatestWrites(LocalReplica local, DotMint mint) {
        this.local = local;
        this.versions = local.versions();
        this.mint = mint;
        this.windowsMissed = local.node()
                .metrics()
                .counter("write_windows_missed_total", "Attempts that needed a later time than their client allowed");
    }

    /** Another owner may hold an earlier write from a fast clock, which only a second write with a higher time beats. */
    @Override
    public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
        return true;
    }

    /** The first attempt may have lost to an earlier write from a fast clock (rules.md T2). */
    @Override
    public boolean rebuildsOnRetry() {
        return true;
    }

    @Override
    public void build(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        long time =
                versions.latest().timeOfWrite(held, seen, local.hybridClock().next());
        AttemptWindow window = command.window();
        if (window != null) {
            Failure outside = objectionTo(window, HybridClock.millisOf(time));
            if (outside != null) {
                outcome.refused(outside);
                return;
            }
            time = Math.max(time, HybridClock.ofMillis(window.afterMillis() + 1));
        }
        Sibling written = new Sibling(mint.mint(), time, command.kind(), command.value(), expirySeconds, true);
        outcome.built(
                versions.putLatest(held, command.key(), written, Lifetimes.writtenSeconds(written)),
                written.dot(),
                LatestRules.withTime(CausalContext.EMPTY, written));
    }

    /** Null if the window has a time from {@code neededMillis} on. After a later one, the client may have written the key again (rules.md T5). */
    private @Nullable Failure objectionTo(AttemptWindow window, long neededMillis) {
        if (neededMillis > window.untilMillis()) {
            windowsMissed.increment();
            return Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", local.node().self())
                    .with(
                            "cause",
                            "the attempt has missed its window by " + (neededMillis - window.untilMillis()) + " ms")
                    .with(Failure.NEEDED_MILLIS, neededMillis);
        }
        long aheadMillis = window.afterMillis() - neededMillis;
        if (aheadMillis > MOST_AHEAD_MILLIS) {
            return Failure.of(Failure.Kind.REQUEST_INVALID)
                    .with("field", "window")
                    .with(
                            "cause",
                            "it begins " + aheadMillis + " ms ahead, and the limit is " + MOST_AHEAD_MILLIS
                                    + ": compute it from the cluster's time");
        }
        return null;
    }
}
