package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One shard's {@link WriteSemantics} for each bucket type. No other class of this package tells writes apart by their
 * type, and this one does not compile while a type is missing. Confined to the event loop.
 */
final class SemanticsByType {
    private final Map<BucketType, WriteSemantics> byType = new EnumMap<>(BucketType.class);

    SemanticsByType(
            LocalReplica local,
            DotMint mint,
            AnswerSize sizes,
            WriteCondition conditions,
            SizeRefusals refusals,
            OpenOffers offers) {
        WindowCheck windows = new WindowCheck(local.node());
        for (BucketType type : BucketType.values()) {
            WriteSemantics semantics = switch (type) {
                case SIBLINGS -> new SiblingWrites(local, mint, sizes, conditions, refusals);
                case LATEST -> new LatestWrites(local, mint, windows);
                case COUNTER -> new CounterWrites(local, mint);
                case SET -> new SetWrites(local, mint, sizes, windows, offers);
                // The owners vote on these writes, so they go to RegisterCoordinator.
                case LINEARIZABLE -> null;
            };
            if (semantics != null) {
                byType.put(type, semantics);
            }
        }
    }

    /** @param bucket null if it was dropped. It has no owners then, so the write fails before anything is built */
    WriteSemantics of(@Nullable Bucket bucket) {
        BucketType type = bucket == null ? BucketType.SIBLINGS : bucket.type();
        WriteSemantics semantics = byType.get(type);
        if (semantics == null) {
            throw new IllegalStateException("a quorum write cannot have the type " + type);
        }
        return semantics;
    }
}
