package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.seeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.model.Mode;
import dev.quorate.core.replica.LifecycleRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.topology.RegisterRules;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LifecyclePlans;
import dev.quorate.simulation.plan.LinkPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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
        for (long seed : seeds(SEEDS)) {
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
                    "objects_refused_old_total",
                    "sim_old_copies_turned_away_total",
                    "sim_touches_that_lost_to_a_write_total",
                    "sim_scans_resumed_after_a_split_total",
                    "sim_conditional_writes_alone_total",
                    "sim_conditional_writes_contested_total",
                    "sim_buckets_dropped_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @Test
    void aSeedRunsTheSameWayTwice() {
        RunReport first = Simulation.run(LifecyclePlans.plan(7), new Subject());

        assertThat(Simulation.run(LifecyclePlans.plan(7), new Subject()))
                .extracting(RunReport::trace, RunReport::counters, RunReport::violations)
                .containsExactly(first.trace(), first.counters(), first.violations());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("G6 objects below the floor are stored", "I18", with(new LifecycleRules() {
                    @Override
                    public boolean isBelowFloor(long asOf, long floor) {
                        return false;
                    }
                })),
                arguments("G10 an old copy of a disk serves", "I18", new Subject() {
                    @Override
                    public RegisterRules registerRules() {
                        return new RegisterRules() {
                            @Override
                            public boolean isOldCopy(long ringOnDisk, long floor) {
                                return false;
                            }
                        };
                    }
                }),
                arguments("L10 a cluster collects alone", "I18", with(new LifecycleRules() {
                    @Override
                    public List<Integer> linksToAsk(List<Integer> links) {
                        return List.of();
                    }
                })),
                arguments("L10 two clusters of a chain collect", "I18", with(new LifecycleRules() {
                    @Override
                    public boolean asksAllOf(List<Integer> theirLinks, List<Integer> asked) {
                        return true;
                    }
                })),
                arguments("E1 expired values are shown", "I20", with(new LifecycleRules() {
                    @Override
                    public boolean isShown(Sibling sibling, int nowSeconds) {
                        return sibling.isValue();
                    }
                })),
                arguments("E2 the earlier expiry stays", "I20", new Subject() {
                    @Override
                    public SafetyRules rules(Metrics metrics) {
                        return new SafetyRules(new VersionRules((kept, dropped) -> {}) {
                            @Override
                            protected Sibling laterExpiry(Sibling a, Sibling b) {
                                return a.expirySeconds() <= b.expirySeconds() ? a : b;
                            }
                        });
                    }
                }),
                arguments("E3 a touch is a write", "I18", with(new MintingTouch())),
                arguments("E7 what is forgettable is exchanged", "I19", with(new LifecycleRules() {
                    @Override
                    public boolean exchangesForgettable() {
                        return true;
                    }
                })),
                arguments("W1 the own record is not checked again", "I21", with(new LifecycleRules() {
                    @Override
                    public boolean checksAtMint() {
                        return false;
                    }
                })),
                arguments("W2 one owner is enough", "I21", with(new LifecycleRules() {
                    @Override
                    public int ownersForAlone(int owners) {
                        return 1;
                    }
                })),
                arguments("W3 an owner overlooks what arrived first", "I21", with(new LifecycleRules() {
                    @Override
                    public boolean holdsAnother(List<Sibling> shown, List<Dot> sent) {
                        return false;
                    }
                })));
    }

    /** The general simulation and that of links have the same checks, in the seeds in which values expire. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("commonMistakes")
    @PlantedMistake
    void theOtherSimulationsCatchAPlantedMistakeToo(String mistake, String invariant, Subject subject) {
        Predicate<List<Violation>> caught = found ->
                found.stream().anyMatch(violation -> violation.invariant().equals(invariant));
        CATCHING.find(
                mistake + " (sim)",
                seed -> caught.test(Simulation.run(crowdedPlan(seed), subject).violations()));
        long linked = CATCHING.find(
                mistake + " (sim links)",
                seed -> caught.test(Simulation.run(crowdedLinks(seed), subject).violations()));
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
        return mistakes().filter(each -> each.get()[0].toString().matches("(E3|E7|E1|W3) .*"));
    }

    private static final class MintingTouch extends LifecycleRules {
        private static final Actor TOUCHER = new Actor(99, 1, 1);
        private long sequence;

        @Override
        public VersionedObject touched(VersionedObject object, UnaryOperator<Sibling> extension) {
            long first = sequence + 1;
            List<Sibling> minted = object.map(extension).siblings().stream()
                    .map(each -> new Sibling(
                            new Dot(TOUCHER, ++sequence),
                            each.hybridTime(),
                            each.kind(),
                            each.value(),
                            each.expirySeconds()))
                    .toList();
            return VersionedObject.of(object.context().withInterval(TOUCHER, first, sequence, 0), minted);
        }
    }

    private static Subject with(LifecycleRules wrong) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public LifecycleRules lifecycle() {
                        return wrong;
                    }
                };
            }
        };
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    @PlantedMistake
    void aPlantedMistakeIsCaught(String mistake, String invariant, Subject subject) {
        long first = CATCHING.find(
                mistake,
                seed -> Simulation.run(LifecyclePlans.plan(seed), subject).violations().stream()
                        .anyMatch(violation -> violation.invariant().equals(invariant)));

        assertThat(Simulation.run(LifecyclePlans.plan(first), new Subject()).violations())
                .as("seed %d without the mistake", first)
                .isEmpty();
    }
}
