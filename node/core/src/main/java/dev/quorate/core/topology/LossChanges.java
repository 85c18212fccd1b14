package dev.quorate.core.topology;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Records in the ring that buckets have lost keys, because the node that has lost them may leave before a client asks it. The cursors of their feeds
 * expire, since no log names those keys (changes.md X12), and their indexes are rebuilt (indexes.md IX11). Confined to the event loop.
 */
final class LossChanges {
    private final NodeContext node;
    private final RingKeeper keeper;
    private final Proposer proposer;

    LossChanges(NodeContext node, RingKeeper keeper, Proposer proposer) {
        this.node = node;
        this.keeper = keeper;
        this.proposer = proposer;
    }

    /** The catalog for the ring that follows {@code ring}. */
    static BucketCatalog withFeedsRestarted(BucketCatalog catalog, RingVersion ring, Predicate<Bucket> hasLostKeys) {
        return catalog.withBuckets(catalog.buckets().stream()
                .map(bucket -> bucket.feed().isOn() && hasLostKeys.test(bucket)
                        ? bucket.withFeed(bucket.feed().restartedAfter(ring))
                        : bucket)
                .toList());
    }

    /** Needs no voters if none of these buckets has a feed or an index. */
    void record(Predicate<Bucket> hasLostKeys, Duration timeout, Consumer<ChangeOutcome> done) {
        restart(hasLostKeys, hasLostKeys, timeout, done);
    }

    /** For buckets that still have all keys, but whose logs may lack changes. */
    void restartFeeds(Predicate<Bucket> which, Duration timeout, Consumer<ChangeOutcome> done) {
        restart(which, bucket -> false, timeout, done);
    }

    private void restart(
            Predicate<Bucket> ofFeeds, Predicate<Bucket> ofIndexes, Duration timeout, Consumer<ChangeOutcome> done) {
        if (!isConcerned(keeper.state().buckets(), ofFeeds, ofIndexes)) {
            done.accept(new ChangeOutcome.Committed(keeper.state()));
            return;
        }
        // With an outdated ring, the restart after an earlier loss would pass for this one.
        Duration half = timeout.dividedBy(2);
        new VoterReading(keeper, proposer, node.clock(), node.timers(), half, read -> {
                    if (read) {
                        proposer.submit(change(keeper.state(), ofFeeds, ofIndexes), half, done);
                    } else {
                        done.accept(new ChangeOutcome.Rejected(Objects.requireNonNullElse(
                                proposer.obstacle(),
                                Rejection.of(Rejection.Reason.NO_VOTER_MAJORITY)
                                        .with("voters", keeper.state().voters()))));
                    }
                })
                .begin();
    }

    private Change change(RingState afterLoss, Predicate<Bucket> ofFeeds, Predicate<Bucket> ofIndexes) {
        List<Integer> indexIds = IndexChanges.idsIn(afterLoss.buckets(), ofIndexes);
        return ring -> {
            BucketCatalog next = withFeedsRestarted(
                    IndexChanges.rebuilt(
                            ring.buckets(), indexIds, ring.version().next()),
                    ring.version(),
                    ofFeeds.and(bucket ->
                            bucket.feed().sinceRing() <= afterLoss.version().packed()));
            return next.equals(ring.buckets())
                    ? Change.Step.Done.INSTANCE
                    : new Change.Step.To(ring.edit().buckets(next).build());
        };
    }

    static boolean isConcerned(BucketCatalog catalog, Predicate<Bucket> ofFeeds, Predicate<Bucket> ofIndexes) {
        return catalog.buckets().stream()
                        .anyMatch(ofFeeds.and(bucket -> bucket.feed().isOn()))
                || !IndexChanges.idsIn(catalog, ofIndexes).isEmpty();
    }
}
