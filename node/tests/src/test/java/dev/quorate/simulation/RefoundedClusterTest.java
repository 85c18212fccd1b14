package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** East is lost, and is founded again with its former id and number, so its ring begins again (rules.md N7). */
@Tag("full")
class RefoundedClusterTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Bucket COUNTERS = bucket(BucketType.COUNTER, 1000);
    private static final Bucket SETS = bucket(BucketType.SET, 1001);

    private final Plan plan = TypePlans.restarts(1, BucketType.COUNTER, 0);
    private Fleet fleet;
    private OperatedCluster east;
    private OperatedCluster west;

    @Test
    void anIncrementBelowTheFormerCutCounts() {
        foundBoth();
        incrementUntilFolded(1);
        foundEastAgain();
        east.mutate(COUNTERS, new Mutation.Increment(100));
        // A repeated creation succeeds, although it draws another group.
        east.create(COUNTERS);
        link();
        assertValue(105);
    }

    @Test
    @WithMistakes
    void aShareGroupThatBothFoundingsHaveIsCaught() {
        Planted.during("N7_BOTH_FOUNDINGS_HAVE_ONE_SHARE_GROUP", () -> {
            foundBoth();
            incrementUntilFolded(1);
            foundEastAgain();
            east.mutate(COUNTERS, new Mutation.Increment(100));
            link();
            // The sum of the former founding drops the new share, and with it the acknowledged increment.
            assertValue(5);
        });
    }

    @Test
    void theSumsOfBothFoundingsCount() {
        foundBoth();
        incrementUntilFolded(1);
        foundEastAgain();
        incrementUntilFolded(100);
        link();
        assertValue(505);
    }

    @Test
    void theItemsOfBothFoundingsStay() {
        foundBoth();
        east.mutate(SETS, new Mutation.SetUpdate(List.of(Bytes.utf8("former")), List.of()));
        east.pass(5);
        foundEastAgain();
        east.mutate(SETS, new Mutation.SetUpdate(List.of(Bytes.utf8("new")), List.of()));
        link();
        assertThat(fleet.clusters().stream().flatMap(cluster -> cluster.replicas(new Key(SETS.id(), Bytes.utf8("k")))))
                .hasSize(6)
                .allSatisfy(items -> assertThat(items)
                        .extracting(item -> item.value().utf8())
                        .containsExactlyInAnyOrder("former", "new"));
    }

    private static Bucket bucket(BucketType type, int id) {
        return new Bucket(type.text(), id, 3, 2, 2, Bucket.BlindWrites.OVERWRITE_SEEN).withType(type, 0);
    }

    private void foundBoth() {
        fleet = new Fleet(
                new SimWorld(plan.seed()), plan.clusters(), plan.links(), cluster -> List.of(), new Subject());
        east = new OperatedCluster(fleet, fleet.cluster(1));
        west = new OperatedCluster(fleet, fleet.cluster(2));
        found(east);
        found(west);
        link();
    }

    private static void found(OperatedCluster site) {
        site.cluster().startAll();
        site.pass(5);
        site.create(COUNTERS);
        site.create(SETS);
    }

    private void foundEastAgain() {
        NODES.forEach(east.cluster()::kill);
        NODES.forEach(east.cluster()::wipe);
        east.pass(5);
        found(east);
    }

    private void link() {
        fleet.lines().heal();
        assertThat(fleet.world().passWhile(fleet::addMissingLinks, OperatedCluster.SECOND, 60 * OperatedCluster.SECOND))
                .isEmpty();
        east.pass(20);
    }

    /** Five times, each under a share of its own. */
    private void incrementUntilFolded(long amount) {
        long before = fleet.metrics().total("counters_folded_total");
        for (int share = 0; share < 5; share++) {
            east.cluster().kill(1);
            east.cluster().revive(1);
            east.pass(5);
            east.mutate(COUNTERS, new Mutation.Increment(amount));
        }
        east.pass(20);
        assertThat(fleet.metrics().total("counters_folded_total")).isGreaterThan(before);
    }

    private void assertValue(long expected) {
        assertThat(List.of(east, west))
                .extracting(
                        site -> site.mutate(COUNTERS, new Mutation.Increment(0)).number())
                .containsOnly(expected);
    }
}
