package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Mode;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LifecyclePlans;
import dev.quorate.simulation.plan.LinkPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The mistakes that chance hardly ever reveals are in {@code CollectionTracesTest}, {@code ExpiryTest} and {@code ConditionalWritesTest}. */
class LifecycleSimulationTest {
    private static final int SEEDS = 40;
    private static final CatchingSeeds CATCHING = CatchingSeeds.of(LifecycleSimulationTest.class);

    @Test
    void nothingDeletedReturnsAndTheTablesShrink() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(LifecyclePlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfLifecycle().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "tombstones_collected_total",
                    "tombstones_postponed_total",
                    "tombstones_scratch_bytes_total",
                    "tombstones_scratch_failures_total",
                    "tombstones_spans_vouched_total",
                    "tombstones_questions_repeated_total",
                    "tombstones_outlasting_restart_total",
                    "objects_refused_old_total",
                    "sim_old_copies_turned_away_total",
                    "sim_touches_that_lost_to_a_write_total",
                    "sim_scans_resumed_after_a_split_total",
                    "scan_slots_not_reached_total",
                    "sim_conditional_writes_alone_total",
                    "sim_conditional_writes_contested_total",
                    "sim_buckets_dropped_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @Test
    @Tag("full")
    void aSeedRunsTheSameWayTwice() {
        RunReport first = Simulation.run(LifecyclePlans.plan(7), new Subject());

        assertThat(Simulation.run(LifecyclePlans.plan(7), new Subject()))
                .extracting(RunReport::trace, RunReport::counters, RunReport::violations)
                .containsExactly(first.trace(), first.counters(), first.violations());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("G6_OBJECTS_BELOW_THE_FLOOR_ARE_STORED", "I18"),
                arguments("G10_AN_OLD_COPY_OF_A_DISK_SERVES", "I18"),
                arguments("L10_A_CLUSTER_COLLECTS_ALONE", "I18"),
                arguments("L10_TWO_CLUSTERS_OF_A_CHAIN_COLLECT", "I18"),
                arguments("E1_EXPIRED_VALUES_ARE_SHOWN", "I20"),
                arguments("E2_THE_EARLIER_EXPIRY_STAYS", "I20"),
                arguments("E3_A_TOUCH_IS_A_WRITE", "I18"),
                arguments("E7_WHAT_IS_FORGETTABLE_IS_EXCHANGED", "I19"),
                arguments("W1_THE_OWN_RECORD_IS_NOT_CHECKED_AGAIN", "I21"),
                arguments("W2_ONE_OWNER_IS_ENOUGH", "I21"),
                arguments("W3_AN_OWNER_OVERLOOKS_WHAT_ARRIVED_FIRST", "I21"));
    }

    /** The general simulation and that of links have the same checks, in the seeds in which values expire. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("commonMistakes")
    @WithMistakes
    void theOtherSimulationsCatchAPlantedMistakeToo(String mistake, String invariant) {
        Predicate<List<Violation>> caught = found ->
                found.stream().anyMatch(violation -> violation.invariant().equals(invariant));
        CATCHING.find(
                mistake + " (sim)",
                seed -> caught.test(Mistaken.run(crowdedPlan(seed), mistake).violations()));
        long linked = CATCHING.find(
                mistake + " (sim links)",
                seed -> caught.test(Mistaken.run(crowdedLinks(seed), mistake).violations()));
        assertThat(Simulation.run(crowdedLinks(linked), new Subject()).violations())
                .as("seed %d without the mistake", linked)
                .isEmpty();
    }

    /** A usual plan of links with expiry, but with only the clients that these mistakes need, and more of them. */
    private static Plan crowdedLinks(long seed) {
        Plan usual = LongStream.iterate(seed * 1_000, next -> next + 1)
                .mapToObj(LinkPlans::plan)
                .filter(plan -> plan.first().deployment().expires())
                .findFirst()
                .orElseThrow();
        SimRandom random = SimRandom.fork(seed, "crowd", 0);
        long chaosNanos = usual.first().setup().chaosNanos();
        return new Plan(
                usual.clusters(),
                usual.links(),
                List.of(
                        new ExpiryWorkload(Moment.scatter(random, 200, chaosNanos)),
                        new RaceWorkload(Moment.scatter(random, 8, chaosNanos))));
    }

    /**
     * Among some of the usual plans with expiry and strict writes, the one whose requests take the largest share of its
     * time. In an average plan, a touch hardly ever overlaps a write of the same key.
     */
    private static Plan crowdedPlan(long seed) {
        return LongStream.iterate(seed * 1_000, next -> next + 1)
                .mapToObj(PlanGenerator::plan)
                .filter(plan -> plan.first().deployment().expires()
                        && plan.first().setup().writeMode() == Mode.STRICT)
                .limit(10)
                .max(Comparator.comparingDouble(
                        plan -> (double) (plan.first().setup().latencyNanos()
                                        + plan.first().setup().syncNanos())
                                / plan.first().setup().chaosNanos()))
                .orElseThrow();
    }

    /** One for each invariant. */
    static Stream<Arguments> commonMistakes() {
        return mistakes().filter(each -> each.get()[0].toString().matches("(E3|E7|E1|W3)_.*"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    @WithMistakes
    void aPlantedMistakeIsCaught(String mistake, String invariant) {
        long first = CATCHING.find(
                mistake,
                seed -> canShow(LifecyclePlans.plan(seed), mistake)
                        && Mistaken.run(LifecyclePlans.plan(seed), mistake).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(invariant)));

        assertThat(Simulation.run(LifecyclePlans.plan(first), new Subject()).violations())
                .as("seed %d without the mistake", first)
                .isEmpty();
    }

    /** Only one plan in 14 has a chain of three clusters, so the search for its mistake runs no other. */
    private static boolean canShow(Plan plan, String mistake) {
        return !mistake.equals("L10_TWO_CLUSTERS_OF_A_CHAIN_COLLECT")
                || plan.clusters().size() == 3 && plan.links().shape() == LinkSpec.Shape.CHAIN_THEN_MESH;
    }
}
