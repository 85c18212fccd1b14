package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.seeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.LoopRules;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.topology.RegisterRules;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes with one to four event loops, another number after each start, keep all guarantees; and each rule about loops is needed for that. */
class SeveralLoopsSimulationTest {
    private static final int SEEDS = 150;

    /** A planted mistake, with the invariant that has to fail and a word of its message. */
    enum Mistake {
        /** The loop of a key follows a split of the slots. */
        C1(
                "I14",
                "C1",
                () -> loops(new LoopRules() {
                    @Override
                    public int loopOf(KeyHash hash, ShardRange own, SlotTable now) {
                        return ShardRange.divide(now, own.loops()).get(0).loopOf(hash);
                    }
                })),
        /** All loops count 1, 2, 3. */
        C2(
                "I8",
                "names",
                () -> loops(new LoopRules() {
                    @Override
                    public long sequenceFrom(long lowest, ShardRange range) {
                        return lowest;
                    }
                })),
        /** A node announces the ring of its first loop. */
        C3(
                "I14",
                "C3",
                () -> loops(new LoopRules() {
                    @Override
                    public long announcedRing(List<Long> ofLoops) {
                        return ofLoops.get(0);
                    }
                })),
        /** Other loops get a ring before it is synced. */
        C4("I14", "C4", () -> new Subject() {
            @Override
            public RegisterRules registerRules() {
                return new RegisterRules() {
                    @Override
                    public boolean adoptsOnlyDurable() {
                        return false;
                    }
                };
            }
        }),
        /** A loop flushes all that it has when it learns of a checkpoint. */
        C5_LATE(
                "I7",
                "leaf",
                () -> loops(new LoopRules() {
                    @Override
                    public long flushesUpTo(long cut, long checkpointBefore, long lastAppended) {
                        return lastAppended;
                    }
                })),
        /** One loop's checkpoint does not wait for the tables of the others. */
        C5_EARLY(
                "I10",
                "restart",
                () -> loops(new LoopRules() {
                    @Override
                    public long flushesUpTo(long cut, long checkpointBefore, long lastAppended) {
                        return checkpointBefore;
                    }
                })),
        /** Only the first loop takes a new boot number. */
        C6(
                "I14",
                "C6",
                () -> loops(new LoopRules() {
                    @Override
                    public boolean takesNewBoot(int loop) {
                        return loop == 0;
                    }
                })),
        /** A node leaves when its first loop has nothing left. */
        C7(
                "I14",
                "C7",
                () -> loops(new LoopRules() {
                    @Override
                    public boolean isDrained(List<Boolean> ofLoops) {
                        return ofLoops.get(0);
                    }
                })),
        /** Tasks between loops overtake each other. */
        C8(
                "I14",
                "C8",
                () -> loops(new LoopRules() {
                    private int passed;

                    @Override
                    public void pass(EventLoop to, Runnable task) {
                        to.after(Duration.ofMillis(passed++ % 5 * 10L), task);
                    }
                })),
        /** The first loop answers all pings. */
        C9(
                "I14",
                "C9",
                () -> loops(new LoopRules() {
                    @Override
                    public int peerLoop(PeerRequest request, ShardRange sender, int peerLoops) {
                        return request instanceof PeerRequest.Ping ? 0 : super.peerLoop(request, sender, peerLoops);
                    }
                }));

        private final String invariant;
        private final String word;
        private final Supplier<Subject> subject;

        Mistake(String invariant, String word, Supplier<Subject> subject) {
            this.invariant = invariant;
            this.word = word;
            this.subject = subject;
        }

        boolean isCaughtBy(long seed) {
            RunReport report = runBase(seed, subject.get());
            return !report.invariants().contains(Violation.DEFECT)
                    && report.violations().stream()
                            .anyMatch(found -> found.invariant().equals(invariant)
                                    && found.text().contains(word));
        }
    }

    @Test
    void noSeedBreaksAnInvariant() {
        Map<String, Long> counters = new TreeMap<>();
        for (long seed : seeds(SEEDS)) {
            RunReport report = run(seed, new Subject());
            assertThat(report.violations())
                    .as(new SimCommand().replay(report.plan()))
                    .isEmpty();
            report.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
        }
        if (runsAllSeeds()) {
            for (String name : List.of(
                    "operations_passed_total",
                    "transfers_handed_over_total",
                    "hints_delivered_total",
                    "boot_renewals_total")) {
                assertThat(counters.get(name)).as(name).isPositive();
            }
        }
    }

    /** This happens while one loop knows a bucket that was dropped, and another one its successor. */
    @Test
    void aLoopRefusesAKeyOfAnotherLoop() {
        Story story = Story.ofOneNodeWithLoops(loops(new LoopRules() {
            @Override
            public int loopOf(KeyHash hash, ShardRange own, SlotTable now) {
                return (own.loopOf(hash) + 1) % own.loops();
            }
        }));

        assertThat(List.of(story.put(1, "v"), story.get(1)))
                .allSatisfy(reply ->
                        assertThat(reply.failure()).extracting(Failure::kind).isEqualTo(Failure.Kind.OVERLOADED));
        assertThat(story.holders()).isEmpty();
    }

    @Test
    void aSeedRunsTheSameWayTwice() {
        for (long seed : seeds(5)) {
            assertThat(run(seed, new Subject()).trace())
                    .isEqualTo(run(seed, new Subject()).trace());
        }
    }

    @ParameterizedTest
    @EnumSource
    @PlantedMistake
    void catches(Mistake mistake) {
        long seed = CatchingSeeds.of(SeveralLoopsSimulationTest.class).find(mistake.name(), mistake::isCaughtBy);
        assertThat(runBase(seed, new Subject()).violations())
                .as("seed %d without the mistake", seed)
                .isEmpty();
    }

    /** Without datacenters and upgrades, which no mistake here needs. */
    private static RunReport runBase(long seed, Subject subject) {
        return Simulation.run(PlanGenerator.withLoops(PlanGenerator.basePlan(seed), SimLoops.MAX), subject);
    }

    private static RunReport run(long seed, Subject subject) {
        return Simulation.run(PlanGenerator.plan(seed, SimLoops.MAX), subject);
    }

    private static Subject loops(LoopRules mistaken) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(
                        SafetyRules.production(metrics, Runnable::run).versions()) {
                    @Override
                    public LoopRules loops() {
                        return mistaken;
                    }
                };
            }
        };
    }
}
