package dev.quorate.core.coordination.write;

import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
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
    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final WindowCheck windows;
    private final Backfills backfills;

    LatestWrites(LocalReplica local, DotMint mint, WindowCheck windows) {
        this.local = local;
        this.versions = local.versions();
        this.mint = mint;
        this.windows = windows;
        this.backfills = new Backfills(local);
    }

    /** Another owner may hold an earlier write from a fast clock, which only a higher time beats. */
    @Override
    public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
        return !command.backfill();
    }

    /** A repetition of a backfill must find its first attempt too, or it could undo a delete that has followed that. */
    @Override
    public boolean isOffered(WriteCommand command, Bucket.BlindWrites policy) {
        return true;
    }

    @Override
    public boolean readsFirst(WriteCommand command) {
        return command.backfill();
    }

    /** With the caller's context, a delete gets a time above the value that the caller has read. A backfill replaces the delete that it reads. */
    @Override
    public boolean removesUnnamed(WriteCommand command, Bucket.BlindWrites policy) {
        return command.backfill() || command.isDelete() && (command.seen() == null || command.carried());
    }

    /** The write could lose to an earlier one without a trace (rules.md T3). */
    @Override
    public boolean needsMajority(WriteCommand command) {
        return command.mode() == Mode.STRICT;
    }

    /** The first attempt may have lost to an earlier write from a fast clock (rules.md T2). */
    @Override
    public boolean rebuildsOnRetry() {
        return true;
    }

    @Override
    public @Nullable Failure refuses(
            WriteCommand command,
            StoredRecord held,
            CausalContext effective,
            CausalContext alsoSuperseded,
            int owners) {
        return backfills.objectionTo(command, held);
    }

    @Override
    public void build(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        long neededTime =
                versions.latest().timeOfWrite(held, seen, local.hybridClock().next());
        Failure outside = windows.objectionTo(command.window(), neededTime);
        if (outside != null) {
            outcome.refused(outside);
            return;
        }
        long time = command.backfill()
                ? backfills.timeOf(held, outcome.beganMillis())
                : WindowCheck.timeIn(command.window(), neededTime);
        Sibling written = new Sibling(mint.mint(), time, command.kind(), command.value(), expirySeconds, true);
        outcome.built(
                versions.putLatest(held, command.key(), written, backfills.writtenSeconds(command, time)),
                written.dot(),
                LatestRules.withTime(CausalContext.EMPTY, written));
    }
}
