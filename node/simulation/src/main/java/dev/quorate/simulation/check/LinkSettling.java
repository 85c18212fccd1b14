package dev.quorate.simulation.check;

import dev.quorate.core.link.LinkStatus;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The part of {@link Settling} between clusters: they get their links, become equal and fall silent. */
final class LinkSettling {
    private static final long STEP_NANOS = 250_000_000;
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    private final Checks checks;
    private final Fleet fleet;
    private final List<SimCluster> clusters;

    LinkSettling(Checks checks) {
        this.checks = checks;
        this.fleet = checks.fleet();
        this.clusters = fleet.clusters();
    }

    void awaitLinks() {
        await(
                Violation.AVAILABILITY,
                () -> clusters.stream()
                        .filter(cluster -> !serves(cluster))
                        .findFirst()
                        .map(cluster -> cluster + " does not serve"));
    }

    private static boolean serves(SimCluster cluster) {
        List<SimProcess> serving = cluster.serving();
        return serving.size() == cluster.ring().activeMachines().size()
                && serving.stream()
                        .noneMatch(process -> process.anyShard(
                                shard -> shard.replica().recovering().count() > 0));
    }

    /** Where the plan blocks comparisons, marks alone must bring each write, unless a crash lost one of its batches, or only a partner took it. */
    void deliverMarks() {
        if (clusters.size() == 1) {
            return;
        }
        awaitLinks();
        if (fleet.links().marksAlone()) {
            await(
                    Violation.UNMARKED,
                    () -> difference(key -> !hasUnansweredOffer(key)
                            && clusters.stream()
                                    .noneMatch(cluster ->
                                            checks.witness(cluster).links().wasTorn(key))));
            fleet.lines().passComparisons(true);
        }
    }

    /** A coordinator that gives its offer up marks nothing, and reports an unknown outcome. */
    private boolean hasUnansweredOffer(Key key) {
        return key.bucketId() != 1
                ? checks.copies().hasUnansweredOffer(key)
                : checks.history().key(key.bytes().utf8()).writes.stream()
                        .anyMatch(write -> write.isStoredOnce()
                                && !write.onlyOffered
                                && write.outcome() == History.Outcome.UNKNOWN);
    }

    void becomeEqual() {
        if (clusters.size() == 1) {
            return;
        }
        await(Violation.DIFFERENT, () -> difference(key -> true));
        checks.history().clustersAreEqual(fleet.world().now());
        await(Violation.ENDLESS, this::unrest);
    }

    /** Lets that time pass, in which no link may send a record. */
    void staySilentFor(long nanos) {
        long before = fleet.metrics().total("link_sent_records_total");
        fleet.world().pass(nanos);
        long sent = fleet.metrics().total("link_sent_records_total") - before;
        if (sent > 0) {
            checks.findings().violated(Violation.ENDLESS, "", sent + " records are sent between equal clusters");
        }
    }

    /** The operator adds links meanwhile, since a removal that was requested under faults may be committed late. */
    private void await(String invariant, Supplier<Optional<String>> problem) {
        fleet.world()
                .passWhile(() -> fleet.addMissingLinks().or(problem), STEP_NANOS, PATIENCE_NANOS)
                .ifPresent(text -> checks.findings().violated(invariant, "", text));
    }

    /** Compares all owners in all clusters. */
    private Optional<String> difference(Predicate<Key> checked) {
        return clusters.stream()
                .flatMap(SimCluster::records)
                .map(StoredRecord::key)
                .distinct()
                .filter(key -> isCarried(key.bucketId()) && checked.test(key))
                .filter(key -> clusters.stream()
                                .flatMap(cluster -> cluster.replicas(key))
                                .distinct()
                                .count()
                        != 1)
                .findFirst()
                .map(key -> key + " has, by cluster and owner, "
                        + clusters.stream()
                                .map(cluster -> cluster.replicas(key).toList())
                                .toList());
    }

    /** Whether all clusters were founded with that bucket, and with one dictionary for it. */
    private boolean isCarried(int bucketId) {
        List<Bytes> dictionaries = clusters.stream()
                .flatMap(cluster -> cluster.settings().buckets().stream())
                .filter(bucket -> bucket.id() == bucketId && bucket.type() != BucketType.LINEARIZABLE)
                .map(Bucket::dictionary)
                .toList();
        return dictionaries.size() == clusters.size()
                && dictionaries.stream().distinct().count() == 1;
    }

    /** At rest every link is up, and nothing waits, by its status and on disk. */
    private Optional<String> unrest() {
        for (SimCluster cluster : clusters) {
            for (SimProcess process : cluster.serving()) {
                List<LinkStatus> links = process.core().shards().stream()
                        .flatMap(shard -> shard.links().status().stream())
                        .toList();
                int marks = process.storage().content(Table.MARKS).size();
                if (marks > 0 || !links.stream().allMatch(LinkSettling::rests)) {
                    return Optional.of(cluster + " " + process.name() + " has " + marks + " marks and " + links);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean rests(LinkStatus link) {
        return link.condition() == LinkStatus.Condition.UP
                && link.sending().waitingKeys() == 0
                && link.sending().lag().isZero();
    }
}
