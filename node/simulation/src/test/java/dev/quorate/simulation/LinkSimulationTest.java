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
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.LinkSimulation.LinkReport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Linked clusters keep their promises under faults, and break one without each of the rules L1 to L10. */
class LinkSimulationTest {
    private static final int SEEDS = 100;

    @Test
    void linkedClustersBecomeEqualAndLoseNothing() {
        Map<String, Long> totals = new TreeMap<>();
        for (long seed : seeds(SEEDS)) {
            LinkReport report = new LinkSimulation(seed, new Subject()).run();
            assertThat(report.violations())
                    .as(ClustersSimCommand.replay("links", seed))
                    .isEmpty();
            report.counters().forEach((name, total) -> totals.merge(name, total, Long::sum));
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
                assertThat(totals.get(counter)).as(counter).isPositive();
            }
        }
    }

    @Test
    void aSeedRunsTheSameWayTwice() {
        assertThat(new LinkSimulation(7, new Subject()).run()).isEqualTo(new LinkSimulation(7, new Subject()).run());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("L1 two clusters mint the same dots", LinkSimulation.LOST, new LinkRules() {
                    @Override
                    public int clusterInDots(int clusterNumber) {
                        return 1;
                    }
                }),
                arguments("L2 the mark has a batch of its own", LinkSimulation.UNMARKED, new LinkRules() {
                    @Override
                    public boolean marksWithRecord() {
                        return false;
                    }
                }),
                arguments("L3 any acknowledgement removes the mark", LinkSimulation.UNMARKED, new LinkRules() {
                    @Override
                    public boolean markStays(boolean markedSinceRead) {
                        return false;
                    }
                }),
                arguments("L4 only the newest sibling is sent", LinkSimulation.LOST, new LinkRules() {
                    @Override
                    public VersionedObject toSend(VersionedObject held) {
                        return VersionedObject.of(
                                held.context(),
                                held.siblings().stream().max(Comparator.comparingLong(Sibling::hybridTime)).stream()
                                        .toList());
                    }
                }),
                arguments("L5 one owner acknowledges alone", LinkSimulation.NOT_DURABLE, new LinkRules() {
                    @Override
                    public int ownersFor(Bucket bucket) {
                        return 1;
                    }
                }),
                arguments("L6 the receiver mints dots", LinkSimulation.RETURNED, new MintingReceiver()),
                arguments("L7 merges are marked too", LinkSimulation.ENDLESS, new LinkRules() {
                    @Override
                    public boolean marksMerges() {
                        return true;
                    }
                }),
                arguments("L8 a bucket with another dictionary is carried", LinkSimulation.GARBLED, new LinkRules() {
                    @Override
                    public boolean carries(long own, long theirs) {
                        return true;
                    }
                }),
                arguments("L9 the clusters are not compared", LinkSimulation.DIFFERENT, new LinkRules() {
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
        Subject subject = new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public LinkRules links() {
                        return wrong;
                    }
                };
            }
        };
        assertCaught(mistake, invariant, seed -> new LinkSimulation(seed, subject).run());
    }

    /** The mistake is a collector that asks only the owners in its own cluster. */
    @Test
    @PlantedMistake
    void aClusterThatCollectsTombstonesAloneIsCaught() {
        assertCaught(
                "L10 one cluster collects alone",
                LinkSimulation.RETURNED,
                seed -> new LinkSimulation(seed, new Subject()).run(LinkSimulationTest::collect));
    }

    private static void collect(LinkedCluster cluster) {
        if (cluster.serving().size() < cluster.settings().nodes()) {
            return;
        }
        List<KeyHash> deleted = cluster.serving().get(0).storage().content(Table.DATA).keySet().stream()
                .map(KeyHash::fromBytes)
                .filter(hash -> cluster.replicas(hash)
                        .allMatch(siblings ->
                                !siblings.isEmpty() && siblings.stream().noneMatch(Sibling::isValue)))
                .toList();
        cluster.serving().forEach(process -> deleted.forEach(hash -> remove(process, hash)));
    }

    private static void remove(LinkedProcess process, KeyHash hash) {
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

    private static void assertCaught(String mistake, String invariant, LongFunction<LinkReport> simulation) {
        CatchingSeeds.of(LinkSimulationTest.class)
                .find(
                        mistake,
                        seed -> simulation.apply(seed).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(invariant)));
    }
}
