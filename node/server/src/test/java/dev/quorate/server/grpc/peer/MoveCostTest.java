package dev.quorate.server.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.FilledCluster;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts what a refill, a join and a repair cost all nodes together, on virtual time: their work on records, and their messages as the wire encodes them. A
 * leaf has 150 records of 100 bytes, as on a node with ten million keys.
 */
class MoveCostTest {
    /** For each key of a node. Every scanned record is decoded once. */
    private record Cost(
            double sent,
            double digests,
            double scanned,
            double lookUps,
            double commits,
            double requests,
            double bytes) {}

    private FilledCluster world = new FilledCluster(60, 150);
    private long sent;
    private long digests;
    private long requests;
    private long bytes;

    @Test
    @Tag("full")
    void aRefillFetchesEachRecordOnceInPages() {
        world.fill(key -> false);
        Cost cost = costOf("refill", 3, () -> {
            // The node refuses records until the other owners know of its new disk (rules.md A18).
            world.cluster.hold(message -> message.request() instanceof PeerRequest.CompareRoots);
            world.wipe(3);
            world.cluster.pass(Duration.ofSeconds(3));
            world.cluster.releaseAll();
        });
        assertThat(cost.sent).isEqualTo(1);
        assertThat(cost.digests).isLessThan(0.01);
        assertThat(cost.scanned).isLessThan(1.01);
        assertThat(cost.lookUps).isEqualTo(1);
        assertThat(cost.commits).isLessThan(0.02);
        assertThat(cost.requests).isLessThan(0.03);
        assertThat(cost.bytes).isLessThan(150);
    }

    @Test
    @Tag("full")
    void aJoinCostsWhatARefillDoesAndComparesOnlyTheFirstPageOfASlot() {
        world.fill(key -> false);
        Cost cost = costOf("join", 4, world::moveAllFromThird);
        assertThat(cost.sent).isEqualTo(1);
        assertThat(cost.digests * world.keys()).isEqualTo(4 * 512);
        assertThat(cost.scanned).isEqualTo(1);
        assertThat(cost.lookUps).isEqualTo(1);
        assertThat(cost.commits).isLessThan(0.02);
        assertThat(cost.requests).isLessThan(0.03);
        assertThat(cost.bytes).isLessThan(160);

        int commits = sum(TestStorage::commits);
        world.cluster.allAdoptTheRing();
        world.cluster.pass(Duration.ofMinutes(1));
        assertThat(world.root(3).count()).as("purged").isZero();
        assertThat(sum(TestStorage::commits) - commits).isLessThan(world.keys() / 25);
    }

    @Test
    @Tag("full")
    void aRepairReadsTwoReplicasOnceAndSendsEachMissingRecordOnce() {
        world.fill(key -> key % 100 == 0);
        assertRepairOfAHundredth(costOf("repair of missing keys", 3, world::repairAll));
    }

    @Test
    @Tag("full")
    void aRepairSendsNoOutdatedRecord() {
        world.fill(key -> false);
        world.store(1, key -> key % 100 == 0, 1, 2);
        world.store(2, key -> key % 100 == 0, 1, 2);
        assertRepairOfAHundredth(costOf("repair of overwritten keys", 3, world::repairAll));
    }

    private static void assertRepairOfAHundredth(Cost cost) {
        assertThat(cost.sent).isEqualTo(0.01);
        assertThat(cost.digests).isLessThan(1.02);
        assertThat(cost.scanned).isLessThan(2.03);
        assertThat(cost.lookUps).isLessThan(0.03);
        assertThat(cost.commits).isLessThan(0.02);
        assertThat(cost.requests).isLessThan(0.04);
        assertThat(cost.bytes).isLessThan(35);
    }

    @Test
    @Tag("full")
    void aLargeGroupIsSentOnceAlthoughFourExchangesFindItMissing() {
        world = new FilledCluster(1, 5000);
        world.fill(key -> true);
        Cost cost = costOf("repair of a large group", 3, world::repairAll);
        assertThat(cost.sent).isEqualTo(1);
        assertThat(cost.scanned).isLessThan(1.01);
        assertThat(cost.commits).isLessThan(0.02);
    }

    private Cost costOf(String name, int receiver, Runnable start) {
        int scanned = sum(TestStorage::recordsScanned);
        int lookUps = sum(storage -> storage.gets(Table.DATA));
        int commits = sum(TestStorage::commits);
        world.cluster.messagesTake(Duration.ofNanos(200_000), Duration.ofNanos(400_000));
        world.cluster.lose(this::count);

        start.run();
        world.cluster.pass(Duration.ofSeconds(12));

        assertThat(world.root(receiver)).isEqualTo(world.root(1));
        double keys = world.keys();
        Cost cost = new Cost(
                sent / keys,
                digests / keys,
                (sum(TestStorage::recordsScanned) - scanned) / keys,
                (sum(storage -> storage.gets(Table.DATA)) - lookUps) / keys,
                (sum(TestStorage::commits) - commits) / keys,
                requests / keys,
                bytes / keys);
        System.out.printf(
                "%s, for each key: %.3f records and %.3f digests sent, %.3f records scanned, %.3f look-ups, %.3f commits, %.3f requests, %.0f bytes%n",
                name, cost.sent, cost.digests, cost.scanned, cost.lookUps, cost.commits, cost.requests, cost.bytes);
        return cost;
    }

    /** Loses none. */
    private boolean count(SimMessage message) {
        PeerRequest request = message.request();
        if (request instanceof PeerRequest.Ping || request instanceof PeerRequest.OfMembership) {
            return false;
        }
        sent += FilledCluster.recordsIn(message);
        if (message.isRequest()) {
            requests++;
            digests += request instanceof PeerRequest.SyncRange range
                    ? range.held().size()
                    : 0;
            bytes += new WireOperation(1, request, Duration.ofSeconds(10)).size();
        } else {
            bytes += new WireAnswer(1, message.reply()).size();
        }
        return false;
    }

    private int sum(ToIntFunction<TestStorage> count) {
        return world.cluster.nodes().stream()
                .map(node -> node.storage)
                .mapToInt(count)
                .sum();
    }
}
