package dev.quorate.core.topology;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.RingVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes the cursors of a change feed expire when its bucket has lost keys, since no log names those (changes.md X12). The ring records that, because
 * the node may leave before a consumer asks it. Confined to the event loop.
 */
final class FeedRestarts {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final NodeContext node;
    private final RingKeeper keeper;
    private final Proposer proposer;
    private boolean reporting;

    FeedRestarts(NodeContext node, RingKeeper keeper, Proposer proposer) {
        this.node = node;
        this.keeper = keeper;
        this.proposer = proposer;
    }

    /** The catalog for the ring that follows {@code ring}. */
    static BucketCatalog restarted(BucketCatalog catalog, RingVersion ring, Predicate<Bucket> hasLostKeys) {
        return catalog.withBuckets(catalog.buckets().stream()
                .map(bucket -> bucket.feed().isOn() && hasLostKeys.test(bucket)
                        ? bucket.withFeed(bucket.feed().restartedAfter(ring))
                        : bucket)
                .toList());
    }

    /** Call when the stored ring is loaded. A founder that goes from the ring of its file straight to one with feeds has lost its disk (rules.md U8). */
    void watchForLostDisk() {
        node.ring().onChange((before, now) -> {
            if (before.version().isFirst() && before.awaitsFirstUpgrade()) {
                diskLost();
            }
        });
    }

    /** This node lacks records that it had. It repeats the change of the ring until that is committed. */
    void diskLost() {
        if (!reporting && hasFeed(FeedRestarts::losesKeysWithOneDisk)) {
            reporting = true;
            node.timers().after(Duration.ZERO, this::report);
        }
    }

    private static boolean losesKeysWithOneDisk(Bucket bucket) {
        return bucket.n() == 1;
    }

    private void report() {
        restart(FeedRestarts::losesKeysWithOneDisk, RingHousekeeper.COMMIT_TIMEOUT, outcome -> {
            reporting = !(outcome instanceof ChangeOutcome.Committed);
            if (reporting) {
                node.timers().after(RETRY, this::report);
            }
        });
    }

    /** Needs no voters if none of these buckets has a feed. */
    void restart(Predicate<Bucket> hasLostKeys, Duration timeout, Consumer<ChangeOutcome> done) {
        if (!hasFeed(hasLostKeys)) {
            done.accept(new ChangeOutcome.Committed(keeper.state()));
            return;
        }
        // With an outdated ring, the restart after an earlier loss would pass for this one.
        Duration half = timeout.dividedBy(2);
        new VoterReading(keeper, proposer, node.clock(), node.timers(), half, read -> {
                    if (read) {
                        proposer.submit(change(keeper.state().version(), hasLostKeys), half, done);
                    } else {
                        done.accept(new ChangeOutcome.Rejected(Objects.requireNonNullElse(
                                proposer.obstacle(),
                                Rejection.of(Rejection.Reason.NO_VOTER_MAJORITY)
                                        .with("voters", keeper.state().voters()))));
                    }
                })
                .begin();
    }

    private Change change(RingVersion afterLoss, Predicate<Bucket> hasLostKeys) {
        return ring -> {
            BucketCatalog next = restarted(
                    ring.buckets(),
                    ring.version(),
                    hasLostKeys.and(bucket -> bucket.feed().sinceRing() <= afterLoss.packed()));
            return next.equals(ring.buckets())
                    ? Change.Step.Done.INSTANCE
                    : new Change.Step.To(ring.edit().buckets(next).build());
        };
    }

    private boolean hasFeed(Predicate<Bucket> which) {
        return keeper.state().buckets().buckets().stream()
                .anyMatch(which.and(bucket -> bucket.feed().isOn()));
    }
}
