package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes in buckets of the type siblings. A write supersedes the values that its context covers, and all others stay
 * beside it as siblings. So this class decides what a write without a context supersedes, checks conditions, and limits
 * the number and the size of the siblings. Confined to the event loop.
 */
final class SiblingWrites implements WriteSemantics {
    private final LocalReplica local;
    private final DotMint mint;
    private final AnswerSize sizes;
    private final WriteCondition conditions;
    private final SizeRefusals refusals;

    SiblingWrites(
            LocalReplica local, DotMint mint, AnswerSize sizes, WriteCondition conditions, SizeRefusals refusals) {
        this.local = local;
        this.mint = mint;
        this.sizes = sizes;
        this.conditions = conditions;
        this.refusals = refusals;
    }

    /** The caller has left it to the cluster what the write replaces. A context that an SDK remembered is not the caller's (rules.md O1). */
    @Override
    public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
        return policy == Bucket.BlindWrites.OVERWRITE_SEEN
                && !command.isConditional()
                && (command.seen() == null || command.carried());
    }

    @Override
    public boolean removesUnnamed(WriteCommand command, Bucket.BlindWrites policy) {
        return command.isDelete() && isPlain(command, policy) && !mayMeanEmptyContext(command);
    }

    /** The Java SDK sends a write with an empty context as a second attempt. */
    @Override
    public boolean mayMeanEmptyContext(WriteCommand command) {
        return command.attempt() > 1 && !command.carried() && command.callAgeMillis() == 0;
    }

    /** It covers the equal sibling, if the write has not been replaced, and no other (rules.md A1). */
    @Override
    public CausalContext contextOfEarlierAttempt(WriteCommand command, VersionedObject stored, VersionRules versions) {
        List<Dot> equal = stored.siblings().stream()
                .filter(sibling ->
                        sibling.kind() == command.kind() && sibling.value().equals(command.value()))
                .map(Sibling::dot)
                .toList();
        if (equal.size() == stored.siblingCount()) {
            return versions.readContext(stored);
        }
        CausalContext own = versions.partialContext(stored, equal);
        return command.seen() == null ? own : own.union(command.seen());
    }

    /**
     * After an earlier attempt, what other owners hold could be a successor of the write itself, so a retry replaces nothing more (rules.md O6). That
     * of a delete must still not leave a value unnoticed (O7).
     */
    @Override
    public FollowUp followUp(WriteCommand command, boolean replicatesAgain) {
        if (command.attempt() <= 1 && !replicatesAgain) {
            return FollowUp.REWRITE;
        }
        return command.isDelete() && (replicatesAgain || !mayMeanEmptyContext(command))
                ? FollowUp.CHECK
                : FollowUp.NONE;
    }

    /** The owners judge a write by all that it was sent with, and the retry of a delete may have kept a value (rules.md O7). */
    @Override
    public boolean isIncomplete(FollowUp followUp, VersionedObject sent) {
        return followUp == FollowUp.CHECK && !sent.isDeleted();
    }

    /** A late write supersedes only what its client had seen, and becomes a sibling of anything newer. */
    @Override
    public boolean toleratesLateWrites() {
        return true;
    }

    @Override
    public @Nullable CausalContext effectiveContext(
            WriteCommand command, Bucket.BlindWrites policy, @Nullable StoredRecord held, boolean retryOfUnknown) {
        CausalContext seen = command.seen();
        // An empty context counts too, so if two clients both found the key absent, neither overwrites the other's
        // value.
        if (seen != null && !isPlain(command, policy)) {
            return seen;
        }
        CausalContext heldContext =
                held == null ? CausalContext.EMPTY : held.object().context();
        return switch (policy) {
            case OVERWRITE_SEEN, SIBLING -> {
                // A retry whose first attempt this coordinator does not know supersedes nothing: another client may
                // have read and replaced the value of that attempt meanwhile (rules.md A11).
                boolean supersedes = policy == Bucket.BlindWrites.OVERWRITE_SEEN && !retryOfUnknown;
                CausalContext blind = supersedes ? heldContext : CausalContext.EMPTY;
                yield seen == null ? blind : blind.union(seen);
            }
            // With this condition a client can create a key that it has never read.
            case REJECT -> command.ifAbsent() ? CausalContext.EMPTY : null;
        };
    }

    @Override
    public @Nullable Failure refuses(
            WriteCommand command,
            StoredRecord held,
            CausalContext effective,
            CausalContext alsoSuperseded,
            int owners) {
        // Checked again, since another write may have come after the read (rules.md W1).
        Failure violation =
                command.isConditional() ? conditions.violation(command, held.object(), alsoSuperseded) : null;
        if (violation != null) {
            return violation;
        }
        int staying = 0;
        List<Sibling> siblings = held.object().siblings();
        for (int i = 0; i < siblings.size(); i++) {
            if (!effective.covers(siblings.get(i).dot())) {
                staying++;
            }
        }
        // A merge may have brought more siblings together. A write that replaces some of them reduces their number, and
        // is accepted.
        boolean grows = staying == held.object().siblingCount();
        boolean isFull = staying >= local.config().maxSiblings() && !command.allowsOversize();
        if (grows && isFull && !resolvesOthers(held, effective, owners)) {
            return refusals.tooManySiblings(staying, local.config().maxSiblings());
        }
        return staying == 0 ? null : refuseForSize(command, held, effective, owners);
    }

    /**
     * Whether the write supersedes siblings that this node lacks and may never get: the siblings from both sides of a
     * partition can be too large to merge, and this client merges those of the other side. If they can be merged, this
     * node gets them soon, and then the write is accepted anyway.
     */
    private boolean resolvesOthers(StoredRecord held, CausalContext effective, int owners) {
        long together = held.size() + (long) owners * local.config().maxAnswerBytes();
        CausalContext known = held.object().context();
        return together > local.largestRecordBytes() && !known.union(effective).equals(known);
    }

    /** Refuses a write that could be stored, but whose siblings would never fit into one answer. */
    private @Nullable Failure refuseForSize(
            WriteCommand command, StoredRecord held, CausalContext effective, int owners) {
        if (sizes.surelyFits(held.object().siblingCount() + 1)) {
            return null;
        }
        int limit = local.config().maxAnswerBytes();
        long before = 0;
        long bytes = sizes.plain(command.kind(), command.value(), command.key());
        for (Sibling sibling : held.object().siblings()) {
            long size = sizes.plain(sibling.kind(), sibling.value(), command.key());
            before += size;
            bytes += effective.covers(sibling.dot()) ? 0 : size;
        }
        boolean fits = bytes <= Math.max(limit, before) || resolvesOthers(held, effective, owners);
        return fits ? null : refusals.tooLarge(bytes, limit);
    }

    @Override
    public void build(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        Dot dot = mint.mint();
        StoredRecord record = local.versions()
                .put(
                        held,
                        command.key(),
                        seen,
                        dot,
                        local.hybridClock().nextAfter(latestTimeIn(held)),
                        command.kind(),
                        command.value(),
                        local.nowSeconds());

        if (expirySeconds != Sibling.NO_EXPIRY) {
            VersionedObject expiring = record.object()
                    .map(sibling -> sibling.dot().equals(dot) ? sibling.withExpiry(expirySeconds) : sibling);
            record = new StoredRecord(command.key(), expiring, record.own(), record.hints());
        }
        outcome.built(record, dot, seen);
    }

    /** A key may hold a value from a clock that was far ahead. A client that picks the latest sibling must still get the later write. */
    private static long latestTimeIn(@Nullable StoredRecord held) {
        return held == null ? 0 : held.object().latestTime();
    }
}
