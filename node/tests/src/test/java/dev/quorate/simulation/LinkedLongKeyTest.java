package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A linked cluster gets a long sort key only when its level allows that (groups.md Q15). */
class LinkedLongKeyTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    @Tag("full")
    void aLongSortKeyWaitsUntilTheLinkedClusterHasItsLevel() {
        assertThat(isThereAroundItsUpgrade()).containsExactly(false, true);
    }

    @Test
    @WithMistakes
    void withoutTheRuleItReachesTheLowerLevel() {
        assertThat(Planted.with(
                        "Q15_A_LONG_SORT_KEY_IS_SENT_TO_A_LOWER_LEVEL", LinkedLongKeyTest::isThereAroundItsUpgrade))
                .containsExactly(true, true);
    }

    /** A node of the first cluster has the key before it has closed its link. */
    private static List<Boolean> isThereAroundItsUpgrade() {
        Plan plan = TypePlans.restarts(1, BucketType.SET, 0);
        Deployment former =
                new Deployment(List.of(), Feature.LONG_SORT_KEYS.level() - 1, 0, 0, Deployment.Lifecycle.EXPIRING);
        List<ClusterSpec> clusters = plan.clusters().stream()
                .map(cluster -> cluster.withDeployment(former))
                .toList();
        Fleet fleet = LinkedCounterTest.linked(
                new Plan(clusters, plan.links(), plan.workloads(), new Grouping(Bytes.utf8("/"), 1)));
        SimCluster home = fleet.first();
        SimCluster there = fleet.cluster(2);
        fleet.world().pass(5 * SECOND);

        Key key = new Key(home.settings().buckets().get(1).id(), Bytes.utf8("group/" + "k".repeat(481)));
        KeyHash hash = home.ring().hash(key);
        SimProcess owner = home.process(1);
        owner.loop().run(() -> write(owner.core().shard().replica(), key, hash));
        fleet.world().pass(5 * SECOND);
        boolean before = holds(there, hash);
        home.upgrade();
        there.upgrade();
        fleet.world().pass(30 * SECOND);
        return List.of(before, holds(there, hash));
    }

    private static void write(LocalReplica local, Key key, KeyHash hash) {
        Dot dot = new Dot(new Actor(1, 2, 1), 1);
        StoredRecord record =
                local.versions().put(null, key, CausalContext.EMPTY, dot, 0, Sibling.Content.VALUE, Bytes.utf8("v"), 0);
        var unused = local.marks().commitMarked(hash, null, record, new WriteBatch());
    }

    private static boolean holds(SimCluster cluster, KeyHash hash) {
        return cluster.serving().stream()
                .anyMatch(process -> process.storage().content(Table.DATA).containsKey(hash.toBytes()));
    }
}
