package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.seeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.replica.LinkRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ReplicaTable;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LinkPlans;
import dev.quorate.simulation.workload.Stage;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Linked clusters keep their promises under faults, and break one without each of the rules L1 to L10. */
class LinkSimulationTest {
    private static final int SEEDS = 60;

    @Test
    void linkedClustersBecomeEqualAndLoseNothing() {
        Sweep sweep = new Sweep();
        for (long seed : seeds(SEEDS)) {
            RunReport report = Simulation.run(LinkPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfLinks().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "link_refused_total",
                    "link_marks_evicted_total",
                    "link_differed_keys_total",
                    "tombstones_collected_total",
                    "sim_touches_total",
                    "sim_conditional_writes_alone_total",
                    "transfers_handed_over_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @Test
    void aSeedRunsTheSameWayTwice() {
        RunReport first = Simulation.run(LinkPlans.plan(7), new Subject());

        assertThat(Simulation.run(LinkPlans.plan(7), new Subject()))
                .extracting(RunReport::trace, RunReport::counters, RunReport::violations)
                .containsExactly(first.trace(), first.counters(), first.violations());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("L2 the mark has a batch of its own", Violation.UNMARKED, new LinkRules() {
                    @Override
                    public boolean marksWithRecord() {
                        return false;
                    }
                }),
                arguments("L3 any acknowledgement removes the mark", Violation.UNMARKED, new LinkRules() {
                    @Override
                    public boolean markStays(boolean markedSinceRead) {
                        return false;
                    }
                }),
                arguments("L4 only the newest sibling is sent", "I1", new LinkRules() {
                    @Override
                    public VersionedObject toSend(VersionedObject held) {
                        return VersionedObject.of(
                                held.context(),
                                held.siblings().stream().max(Comparator.comparingLong(Sibling::hybridTime)).stream()
                                        .toList());
                    }
                }),
                arguments("L5 one owner acknowledges alone", Violation.NOT_DURABLE, new LinkRules() {
                    @Override
                    public int ownersFor(Bucket bucket) {
                        return 1;
                    }
                }),
                arguments("L6 the receiver mints dots", "I12", new MintingReceiver()),
                arguments("L7 merges are marked too", Violation.ENDLESS, new LinkRules() {
                    @Override
                    public boolean marksMerges() {
                        return true;
                    }
                }),
                arguments("L8 a bucket with another dictionary is carried", Violation.GARBLED, new LinkRules() {
                    @Override
                    public boolean carries(long own, long theirs) {
                        return true;
                    }
                }),
                arguments("L9 the clusters are not compared", Violation.DIFFERENT, new LinkRules() {
                    @Override
                    public boolean compares() {
                        return false;
                    }
                }));
    }

    /** Stores each received sibling as a write of its own. */
    private static final class MintingReceiver extends LinkRules {
        private static final Actor RECEIVER = new Actor(99, 1, 1);
        private long sequence;

        @Override
        public VersionedObject toMerge(VersionedObject received) {
            long first = sequence + 1;
            List<Sibling> minted = received.siblings().stream()
                    .limit(4)
                    .map(each ->
                            new Sibling(new Dot(RECEIVER, ++sequence), each.hybridTime(), each.kind(), each.value()))
                    .toList();
            return minted.isEmpty()
                    ? received
                    : VersionedObject.of(received.context().withInterval(RECEIVER, first, sequence, 0), minted);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    @PlantedMistake
    void aPlantedMistakeIsCaught(String mistake, String invariant, LinkRules wrong) {
        assertCaught(mistake, invariant, seed -> Simulation.run(LinkPlans.plan(seed), with(wrong)));
    }

    static Subject with(LinkRules links) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public LinkRules links() {
                        return links;
                    }
                };
            }
        };
    }

    @Test
    @PlantedMistake
    void onlyTheNumberOfTheClusterTellsDotsApartWhenBootNumbersAreEqual() {
        Subject wrong = with(new LinkRules() {
            @Override
            public int clusterInDots(int clusterNumber) {
                return 1;
            }
        });
        long caught = assertCaught(
                "L1 two clusters mint the same dots",
                "I8",
                seed -> Simulation.run(LinkPlans.plan(seed), withEqualFirstBoots(wrong)));

        assertThat(Simulation.run(LinkPlans.plan(caught), withEqualFirstBoots(new Subject()))
                        .violations())
                .isEmpty();
    }

    private static Subject withEqualFirstBoots(Subject subject) {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return subject.rules(metrics);
            }

            @Override
            public long boot(Start start) {
                return start.last() == 0 && !start.diskReplaced() ? 1L << 32 : start.fresh();
            }
        };
    }

    /** The mistake is a collector that asks only the owners in its own cluster. */
    @Test
    @PlantedMistake
    void aClusterThatCollectsTombstonesAloneIsCaught() {
        assertCaught(
                "L10 one cluster collects alone",
                "I12",
                seed -> Simulation.run(LinkPlans.plan(seed).plus(new LoneCollection(List.of(1))), new Subject()));
    }

    /** Each step is the number of a cluster that removes its tombstones just before the faults are healed. */
    private record LoneCollection(List<Integer> steps) implements Workload<Integer> {
        @Override
        public LoneCollection withSteps(List<Integer> fewer) {
            return new LoneCollection(fewer);
        }

        @Override
        public Clients start(Stage stage) {
            return new Clients() {
                @Override
                public void beforeHealing() {
                    steps.forEach(number -> collect(stage.fleet().cluster(number)));
                }
            };
        }
    }

    private static void collect(SimCluster cluster) {
        if (cluster.serving().size() < cluster.machineCount()) {
            return;
        }
        List<KeyHash> deleted = cluster.records()
                .map(StoredRecord::key)
                .distinct()
                .filter(key -> cluster.replicas(key)
                        .allMatch(siblings ->
                                !siblings.isEmpty() && siblings.stream().noneMatch(Sibling::isValue)))
                .map(cluster.ring()::hash)
                .toList();
        cluster.serving().forEach(process -> deleted.forEach(hash -> remove(process, hash)));
    }

    private static void remove(SimProcess process, KeyHash hash) {
        int loop = process.core().shards().get(0).replica().range().loopOf(hash);
        ReplicaTable records = process.core().shards().get(loop).replica().records();
        process.loop()
                .siblings()
                .get(loop)
                .run(() -> records.update(hash, lookup -> {
                    if (lookup instanceof Lookup.Found found
                            && found.record().object().isDeleted()) {
                        var unused = records.remove(hash, found.record());
                    }
                }));
    }

    private static long assertCaught(String mistake, String invariant, LongFunction<RunReport> simulation) {
        long caught = CatchingSeeds.of(LinkSimulationTest.class)
                .find(
                        mistake,
                        seed -> simulation.apply(seed).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(invariant)));
        assertThat(Simulation.run(LinkPlans.plan(caught), new Subject()).violations())
                .as("seed %d without the mistake", caught)
                .isEmpty();
        return caught;
    }
}
