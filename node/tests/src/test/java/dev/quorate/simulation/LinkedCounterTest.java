package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.check.Checks;
import dev.quorate.simulation.check.Settling;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A share reaches a linked cluster, and its own cluster loses it with a disk. A fold without that cluster would drop it there too (rules.md N4). */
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

    private static long valueInTheEnd() {
        Plan plan = TypePlans.restarts(1, BucketType.COUNTER, 0).withGrouping(Grouping.NONE);
        Fleet fleet = new Fleet(new SimWorld(plan.seed()), plan.clusters(), plan.links(), plan::buckets, new Subject());
        Settling settling = new Settling(new Checks(fleet));
        SimCluster home = fleet.first();
        fleet.clusters().forEach(SimCluster::startAll);
        settling.awaitLinks();
        fleet.heal();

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
        ClientWrite write = new ClientWrite(
                        cluster.settings().buckets().get(1).name(),
                        Bytes.utf8("k"),
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        Consistency.ONE,
                        OptionalInt.empty(),
                        OptionalInt.empty(),
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        null)
                .with(new Mutation.Increment(amount));
        List<Result<ClientAnswer>> results = new ArrayList<>();
        SimProcess process = cluster.process(machine);
        process.loop().run(() -> process.core().router().write(write, null).thenAccept(results::add));
        fleet.world().pass(SECOND);
        return results.get(0).match(ClientAnswer::number, failure -> {
            throw new AssertionError(failure);
        });
    }
}
