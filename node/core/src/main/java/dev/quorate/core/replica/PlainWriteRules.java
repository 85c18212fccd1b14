package dev.quorate.core.replica;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.VersionedObject;

/**
 * The decisions by which a plain write replaces what was acknowledged before it. As with {@link SafetyRules}, only the simulation overrides them, to
 * plant a mistake.
 */
public class PlainWriteRules {
    /** Whether the caller has left it to the cluster what the write replaces. A context that an SDK remembered is not the caller's (rules.md O1). */
    public boolean isPlain(WriteCommand command, Bucket.BlindWrites policy) {
        return policy == Bucket.BlindWrites.OVERWRITE_SEEN
                && !command.isConditional()
                && (command.seen() == null || command.carried());
    }

    /**
     * Whether an owner may call a write alone beside a tombstone or an expired value that it was not sent. What that one replaced may live on at another
     * owner (rules.md O2).
     */
    public boolean ignoresEndedSiblings() {
        return false;
    }

    /** The owners that are read if the write was not alone. One of them has each earlier write of a majority (rules.md O3). */
    public int ownersToRead(int owners) {
        return owners / 2 + 1;
    }

    /**
     * Whether the write needs a second dot, given what a majority holds. It does even if its first dot was replaced: its successor may be on too few
     * owners, or may not cover the earlier writes either (rules.md O4).
     */
    public boolean needsRewrite(VersionedObject read, Dot first) {
        return read.siblings().stream().anyMatch(sibling -> !sibling.dot().equals(first));
    }

    /** The result if the read fails or no second dot can be minted. The first one is on W nodes, so the write has succeeded (rules.md O5). */
    public Result<WriteAnswer> withoutRewrite(WriteAnswer first, Failure cause) {
        return Result.of(first);
    }

    /** Whether this attempt may replace what other owners hold. After an earlier attempt, that could be a successor of the write itself (rules.md O6). */
    public boolean mayRewrite(int attempt) {
        return attempt <= 1;
    }
}
