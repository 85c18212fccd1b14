package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CounterBase;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.check.Checks;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counters in two linked clusters: their folding, and the upgrade of one cluster before the other (rules.md N4, N10). */
class LinkedCounterTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    @Tag("full")
    void aFoldWaitsForTheLinkedCluster() {
        assertThat(valueInTheEnd()).isEqualTo(105);
    }

    @Test
    @WithMistakes
    void withoutTheRuleAnIncrementIsLost() {
        assertThat(Planted.with(MergingMistake.N4_NO_LINK_IS_ASKED, LinkedCounterTest::valueInTheEnd))
                .isEqualTo(5);
    }

    @Test
    @Tag("full")
    void aBaseWaitsUntilTheLinkedClusterHasItsLevel() {
        assertThat(valuesThereAroundItsUpgrade()).containsExactly(40L, 102L);
    }

    @Test
    @WithMistakes
    void withoutTheRuleABaseReachesTheLowerLevel() {
        assertThat(Planted.with("N10_A_BASE_IS_SENT_TO_A_LOWER_LEVEL", LinkedCounterTest::valuesThereAroundItsUpgrade))
                .containsExactly(100L, 102L);
    }

    /** A node of the first cluster receives a base before the ring that allows it, so its link is still open when it adds to the counter. */
    private static List<Long> valuesThereAroundItsUpgrade() {
        Plan plan = TypePlans.restarts(1, BucketType.COUNTER, 0).withGrouping(Grouping.NONE);
        Deployment former =
                new Deployment(List.of(), Feature.COUNTER_BASES.level() - 1, 0, 0, Deployment.Lifecycle.EXPIRING);
        List<ClusterSpec> clusters = plan.clusters().stream()
                .map(cluster -> cluster.withDeployment(former))
                .toList();
        Fleet fleet = linked(new Plan(clusters, plan.links(), plan.workloads(), Grouping.NONE));
        SimCluster home = fleet.first();
        SimCluster there = fleet.cluster(2);
        send(home, 1, request(home, "40"));
        fleet.world().pass(5 * SECOND);

        Key key = new Key(home.settings().buckets().get(1).id(), Bytes.utf8("k"));
        CounterBase base = new CounterBase(1, new Dot(new Actor(1, 2, 1), 1), 99, Sibling.NO_EXPIRY);
        StoredRecord early =
                new CounterRules().reset(home.record(1, home.ring().hash(key).toBytes()), key, base, 0, 0);
        PeerRequest merge = PeerRequest.Replicate.of(
                key,
                early.object(),
                PeerRequest.Cause.READ_REPAIR,
                home.ring().latest().version().packed());
        SimProcess behind = home.process(1);
        behind.loop()
                .run(() ->
                        behind.core().router().onPeerRequest(new NodeId(2), merge, Duration.ofSeconds(1), reply -> {}));
        assertThat(increment(fleet, home, 1, 1)).isEqualTo(100);
        home.upgrade();
        long before = increment(fleet, there, 1, 0);
        increment(fleet, there, 2, 2);
        there.upgrade();
        fleet.world().pass(15 * SECOND);

        assertThat(increment(fleet, home, 1, 0)).isEqualTo(102);
        return List.of(before, increment(fleet, there, 1, 0));
    }

    static Fleet linked(Plan plan) {
        Fleet fleet = new Fleet(new SimWorld(plan.seed()), plan.clusters(), plan.links(), plan::buckets, new Subject());
        Settling settling = new Settling(new Checks(fleet));
        fleet.clusters().forEach(SimCluster::startAll);
        settling.awaitLinks();
        fleet.heal();
        return fleet;
    }

    /** A share reaches the linked cluster, and its own cluster loses it with a disk. A fold without the linked cluster would drop it there too. */
    private static long valueInTheEnd() {
        Fleet fleet = linked(TypePlans.restarts(1, BucketType.COUNTER, 0).withGrouping(Grouping.NONE));
        SimCluster home = fleet.first();

        List.of(1, 2).forEach(home::kill);
        increment(fleet, home, 3, 100);
        fleet.world().pass(3 * SECOND);
        fleet.lines().cut(1, 2, true);
        home.kill(3);
        home.wipe(3);
        List.of(1, 2, 3).forEach(home::revive);
        for (int share = 0; share < 5; share++) {
            home.kill(1);
            home.revive(1);
            increment(fleet, home, 1, 1);
        }
        fleet.world().pass(15 * SECOND);
        fleet.heal();
        fleet.world().pass(15 * SECOND);
        assertThat(fleet.metrics().total("counters_folded_total")).isPositive();
        return increment(fleet, fleet.cluster(2), 1, 0);
    }

    /** With a W of 1, once the node has had time to start. */
    private static long increment(Fleet fleet, SimCluster cluster, int machine, long amount) {
        fleet.world().pass(5 * SECOND);
        List<Result<ClientAnswer>> results =
                send(cluster, machine, request(cluster, "").with(new Mutation.Increment(amount)));
        fleet.world().pass(SECOND);
        return results.get(0).match(ClientAnswer::number, failure -> {
            throw new AssertionError(failure);
        });
    }

    private static ClientWrite request(SimCluster cluster, String value) {
        return new ClientWrite(
                cluster.settings().buckets().get(1).name(),
                Bytes.utf8("k"),
                Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.ONE,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    /** The list gets the result when it arrives. */
    static List<Result<ClientAnswer>> send(SimCluster cluster, int machine, ClientWrite write) {
        List<Result<ClientAnswer>> results = new ArrayList<>();
        SimProcess process = cluster.process(machine);
        process.loop().run(() -> process.core().router().write(write, null).thenAccept(results::add));
        return results;
    }
}
