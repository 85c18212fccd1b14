package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets time pass until healed clusters have done their background work, and reports the work that does not end. */
public final class Settling {
    private static final long SECOND = 1_000_000_000L;

    /** The time after healing in which connections open, timeouts pass, and operations under way end. */
    public static final long REST_NANOS = 4 * SECOND;

    /** The time in which all hints must be delivered, or all ended records collected. */
    private static final long PATIENCE_NANOS = 60 * SECOND;

    /** What was written by a time further ahead is not collected before the run ends, so it cannot disturb the later checks. */
    private static final int LONGEST_AWAITED_ERROR_SECONDS = 200;

    /** How far a restart puts a hybrid clock ahead. */
    private static final int MOST_SECONDS_AHEAD = 20;

    private static final RecordCodec RECORDS = new RecordCodec();

    private final Checks checks;
    private final Fleet fleet;
    private final SimWorld world;
    private final SimMetrics metrics;
    private final LinkSettling links;

    public Settling(Checks checks) {
        this.checks = checks;
        this.fleet = checks.fleet();
        this.world = fleet.world();
        this.metrics = fleet.metrics();
        this.links = new LinkSettling(checks);
    }

    /** Waits until all nodes serve and have their links. */
    public void awaitLinks() {
        links.awaitLinks();
    }

    /** Waits until the operations under way and the changes of the rings have ended. */
    public void rest() {
        List<SimCluster> clusters = fleet.clusters();
        clusters.forEach(cluster -> world.runUntil(cluster.network().lastArrivalNanos()));
        world.pass(REST_NANOS);
        clusters.forEach(this::completeChanges);
        // Nodes that have all moved find each other only with an operator's help, so their fault has lasted until then.
        clusters.forEach(cluster ->
                world.runUntil(Math.max(world.now(), cluster.network().lastHelpNanos() + REST_NANOS)));
    }

    /** Waits until all replicas are equal, without requests of clients. */
    public void becomeEqual() {
        List<SimCluster> clusters = fleet.clusters();
        clusters.forEach(this::deliverHints);
        links.deliverMarks();
        clusters.forEach(this::collect);
        links.becomeEqual();
        clusters.forEach(this::becomeEqualUnread);
    }

    /** Waits until hints and links have delivered the writes since {@link #becomeEqual}. */
    public void afterWrites() {
        fleet.clusters().forEach(this::deliverHints);
        links.becomeEqual();
    }

    /** I13: no moves are left, all nodes use the same ring, and no node has data of slots that it does not own. */
    private void completeChanges(SimCluster cluster) {
        await(cluster, "I13", SECOND / 2, 5 * PATIENCE_NANOS, () -> {
            cluster.retireTheGone();
            cluster.emptyRefusedCopies();
            return Optional.ofNullable(cluster.unrest());
        });
        fleet.situations().add(Situation.RING_VERSIONS, cluster.ring().changes());
    }

    /** I7: hints are delivered within a limited time. */
    private void deliverHints(SimCluster cluster) {
        await(
                cluster,
                "I7",
                SECOND / 2,
                PATIENCE_NANOS,
                () -> cluster.hintsLeft() ? Optional.of("hints are left") : Optional.empty());
    }

    /** I19: all that has ended is collected.  */
    private void collect(SimCluster cluster) {
        if (!cluster.deployment().collects()) {
            return;
        }
        int wrongSeconds = cluster.latestSeconds(1) - cluster.nowSeconds(1);
        if (wrongSeconds > LONGEST_AWAITED_ERROR_SECONDS) {
            // What was written while all clocks were far ahead stays for as long. The rest gets its time.
            world.passWhile(() -> leftover(cluster), SECOND / 2, PATIENCE_NANOS + MOST_SECONDS_AHEAD * SECOND);
            return;
        }
        await(
                cluster,
                "I19",
                SECOND / 2,
                PATIENCE_NANOS + (wrongSeconds + secondsAhead(cluster)) * SECOND,
                () -> leftover(cluster));
    }

    /** A longest life and then a feed's retention count from the time of the write (T4 and X8). Returns how far in the future the latest such time is. */
    private static int secondsAhead(SimCluster cluster) {
        int ahead = 0;
        for (SimProcess process : cluster.serving()) {
            var replica = process.core().shards().get(0).replica();
            for (Bytes stored : process.storage().content(Table.DATA).values()) {
                StoredRecord record = RECORDS.decode(stored);
                Bucket bucket = replica.keyspace().bucketOf(record.key());
                if (bucket != null && bucket.feed().isOn() && bucket.longestLifeSeconds() != 0) {
                    ahead = Math.max(ahead, record.object().context().latestSeconds() - replica.nowSeconds());
                }
            }
        }
        return Math.min(ahead, MOST_SECONDS_AHEAD);
    }

    /** Names a record that has ended or will, or a reminder. */
    private static Optional<String> leftover(SimCluster cluster) {
        for (SimProcess process : cluster.serving()) {
            for (Bytes stored : process.storage().content(Table.DATA).values()) {
                StoredRecord record = RECORDS.decode(stored);
                if (record.object().endSeconds() != Sibling.NO_EXPIRY
                        || process.ring().buckets().isDropped(record.key().bucketId())) {
                    return Optional.of(process.name() + " still has " + record + "; "
                            + process.core().shards().get(0).collector().status());
                }
            }
            if (!process.storage().content(Table.DUE).isEmpty()) {
                return Optional.of(process.name() + " still has reminders");
            }
        }
        return Optional.empty();
    }

    /** I7: owners that differ become equal without reads of clients. */
    private void becomeEqualUnread(SimCluster cluster) {
        if (cluster.exchanges()) {
            await(cluster, "I7", SECOND / 10, cluster.convergesWithinNanos(), checks.witness(cluster)::difference);
        }
    }

    /** I16: owners that are equal exchange only roots, and clusters that are equal send no records. */
    public void exchangeRootsOnly() {
        if (!fleet.clusters().stream().allMatch(SimCluster::exchanges)) {
            return;
        }
        // Exchanges that began before have to end first.
        world.pass(SECOND);
        long before = detailsExchanged();
        links.staySilentFor(fleet.clusters().stream()
                .mapToLong(SimCluster::roundNanos)
                .max()
                .orElseThrow());
        long details = detailsExchanged() - before;
        if (details > 0) {
            checks.findings()
                    .violated("I16", "", details + " records compared or sent between replicas that are equal");
        }
    }

    private long detailsExchanged() {
        return metrics.total("anti_entropy_keys_compared_total")
                + metrics.total("anti_entropy_keys_pulled_total")
                + metrics.total("anti_entropy_keys_pushed_total")
                + metrics.total("anti_entropy_leaf_comparisons_total");
    }

    private void await(
            SimCluster cluster, String invariant, long stepNanos, long limitNanos, Supplier<Optional<String>> problem) {
        world.passWhile(problem, stepNanos, limitNanos)
                .ifPresent(text -> checks.findings(cluster)
                        .violated(invariant, "", text + " after " + limitNanos / SECOND + " s"));
    }
}
