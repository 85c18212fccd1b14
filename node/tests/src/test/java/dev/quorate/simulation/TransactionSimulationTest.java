package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.TransactionHistory;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.TransactionPlans;
import dev.quorate.simulation.workload.BankWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RestoredRun;
import dev.quorate.simulation.workload.SnapshotWorkload;
import dev.quorate.simulation.workload.SnapshotWorkload.PlannedSnapshot;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Subject;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions are strictly serializable under all faults, and a restored bank has its total. */
@Tag("full")
class TransactionSimulationTest {
    private static final int SEEDS = 42;
    private static final long BUSY_NANOS = 400_000_000;

    enum Mistake {
        M2_CHECKS_ARE_READ_ONCE,
        M2_A_READ_IGNORES_A_WRITING_INTENT,
        M2_BOUNDS_ARE_IGNORED,

        M4_AN_ABORT_CREATES_NO_RECORD,
        M4_A_COMMIT_IGNORES_CLOSED,
        M4_A_LATER_RUN_REPLACES_THE_OUTCOME,
        M11_THE_ANSWER_PRECEDES_THE_DECISION,

        M12_NOTHING_IS_HELD,
        M12_A_PART_IS_CUT_BEFORE_ALL_HOLD,
        M12_A_NODE_RELEASES_AT_ITS_OWN_CUT
    }

    @Test
    void noSeedHasAViolation() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(TransactionPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfTransactions().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "transactions_committed_total",
                    "transactions_failed_total",
                    "transactions_swept_total",
                    "transaction_checks_locked_total",
                    "transaction_wounds_total",
                    "transaction_lock_timeouts_total",
                    "sim_transaction_hedges_total",
                    "sim_transaction_late_attempts_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void generatedSeedsCatchAPlantedMistake(Mistake mistake) {
        long found = CatchingSeeds.of(TransactionSimulationTest.class)
                .find(
                        mistake.name(),
                        seed -> !Collections.disjoint(
                                Mistaken.run(planFor(mistake, seed), mistake).invariants(),
                                Set.of(TransactionHistory.SERIALIZABLE, BankWorkload.TOTAL)));

        assertThat(Simulation.run(planFor(mistake, found), new Subject()).violations())
                .as("seed %d without the mistake", found)
                .isEmpty();
    }

    private static Plan planFor(Mistake mistake, long seed) {
        return mistake.name().startsWith("M12") ? busySnapshot(seed) : TransactionPlans.plan(seed);
    }

    /** A usual plan with outages, in which the bank is the only client and works during one short snapshot. Otherwise a cut seldom meets a transfer. */
    private static Plan busySnapshot(long seed) {
        // Every third plan has snapshots, and every seventh of those has only outages.
        Plan usual = TransactionPlans.plan(21 * seed, 1);
        SnapshotWorkload all =
                (SnapshotWorkload) usual.workloads().get(usual.workloads().size() - 1);
        SimRandom random = SimRandom.fork(seed, "busy snapshot", 0);
        PlannedSnapshot snapshot =
                new PlannedSnapshot(all.snapshots().get(0).atNanos(), random.between(0, BUSY_NANOS / 2));
        List<Moment> transfers = Moment.scatter(random, 60, BUSY_NANOS).stream()
                .map(moment -> new Moment(snapshot.atNanos() + moment.atNanos()))
                .toList();
        RestoredRun restored =
                new RestoredRun(all.restored().cluster(), List.of(new BankWorkload(List.of())), List.of());
        return new Plan(
                usual.clusters(),
                usual.links(),
                List.of(
                        new BankWorkload(transfers),
                        new SnapshotWorkload(
                                all.shortLived(), all.firstVersion(), List.of(snapshot), restored, List.of())));
    }
}
