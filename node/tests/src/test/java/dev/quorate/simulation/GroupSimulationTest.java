package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.GroupPlans;
import dev.quorate.simulation.world.ClusterObserver;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Buckets with a separator keep all guarantees in the plans of every other simulation, and each rule of groups.md is needed for that. */
class GroupSimulationTest {
    private static final int LOOPS = 4;
    private static final int GROUPS = 16;

    @Test
    void noSeedBreaksAnInvariant() {
        Map<String, Long> counters = new TreeMap<>();
        for (long seed : Seeds.simulatedSeeds(18)) {
            RunReport report = Simulation.run(GroupPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfGroups().replay(report.plan()))
                    .isEmpty();
            report.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
        }

        assertThat(counters.getOrDefault("order_entries_restored_total", 0L))
                .as("entries that the scrub found missing")
                .isZero();
        if (Seeds.runsAllSeeds()) {
            assertThat(BucketType.values())
                    .allSatisfy(type -> assertThat(counters.get("sim_queries_of_" + type.text() + "_total"))
                            .isPositive());
            assertThat(counters)
                    .extractingByKeys(
                            "sim_queries_forwards_total",
                            "sim_queries_backwards_total",
                            "sim_query_keys_absent_total",
                            "query_gets_total")
                    .allMatch(count -> count > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Q1_KEYS_SHARE_NOTHING_WITH_THEIR_GROUP, I50",
        "Q1_KEYS_SHARE_64_BITS, I50",
        "Q2_THE_ENTRY_FOLLOWS_IN_A_BATCH_OF_ITS_OWN, I51",
        "Q2_ONLY_RECORDS_WITH_A_VALUE_HAVE_AN_ENTRY, I51",
        "Q2_AN_ERASED_RECORD_LEAVES_ITS_ENTRY, I51"
    })
    @WithMistakes
    void aMistakeIsCaught(String mistake, String invariant) {
        long seed = CatchingSeeds.of(GroupSimulationTest.class)
                .find(
                        mistake,
                        each -> Mistaken.run(GroupPlans.plan(each), mistake)
                                .invariants()
                                .contains(invariant));

        assertThat(Simulation.run(GroupPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }

    /** {@code QueryTracesTest} has all mistakes of queries. These show that the histories of the querying clients notice them too. */
    @ParameterizedTest
    @ValueSource(strings = {"Q3_OWNERS_LEAVE_OUT_ENDED_RECORDS", "Q6_A_FULL_PAGE_RESUMES_AFTER_ITS_STEP"})
    @WithMistakes
    void aMistakeOfQueriesIsCaught(String mistake) {
        long seed = CatchingSeeds.of(GroupSimulationTest.class)
                .find(
                        mistake,
                        each -> Mistaken.run(GroupPlans.plan(each), mistake).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)
                                        && !violation.invariant().equals(Violation.AVAILABILITY)));

        assertThat(Simulation.run(GroupPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }

    @Test
    void aWriteThatOvertakesTheRingOfItsNewBucketReachesTheLoopOfItsGroup() {
        assertThat(recordsWrittenByAnotherLoop()).isZero();
    }

    @Test
    @WithMistakes
    void choosingTheLoopBeforeTheRingIsFetchedIsCaught() {
        assertThat(Planted.with(
                        "Q9_THE_LOOP_IS_CHOSEN_WITHOUT_THE_BUCKET", GroupSimulationTest::recordsWrittenByAnotherLoop))
                .isPositive();
    }

    /** The first node writes to all owners as soon as it has the bucket. They have not synced that ring yet. */
    private static int recordsWrittenByAnotherLoop() {
        OperatedCluster operated = OperatedCluster.start(1, LOOPS);
        SimCluster cluster = operated.cluster();
        List<Bytes> foreign = new ArrayList<>();
        cluster.observe(new ClusterObserver() {
            @Override
            public void committing(SimProcess process, WriteBatch batch) {
                batch.changes().stream()
                        .filter(change -> change.table() == Table.DATA)
                        .map(WriteBatch.TableMutation::key)
                        .filter(at -> !process.shard().replica().range().contains(KeyHash.fromBytes(at)))
                        .forEach(foreign::add);
            }
        });
        for (int machine = 1; machine <= cluster.machineCount(); machine++) {
            restartWithAllLoops(operated, machine);
        }
        operated.pass(5);

        List<Result<?>> results = new ArrayList<>();
        SimProcess first = cluster.process(1);
        first.core().shards().get(0).replica().node().ring().onChange((before, now) -> {
            if (before.buckets().named("chats") == null && now.buckets().named("chats") != null) {
                first.loop().execute(() -> writeToEachGroup(first, results));
            }
        });
        operated.create(new Bucket("chats", 7, 3, 2, 2, Bucket.BlindWrites.SIBLING).withSeparator(Bytes.utf8("/")));

        assertThat(results).hasSize(GROUPS).allMatch(Result.Answered.class::isInstance);
        return foreign.size();
    }

    private static void restartWithAllLoops(OperatedCluster operated, int machine) {
        while (operated.cluster().process(machine).core().shards().size() < LOOPS) {
            operated.cluster().kill(machine);
            operated.cluster().revive(machine);
            operated.pass(1);
        }
    }

    private static void writeToEachGroup(SimProcess process, List<Result<?>> results) {
        OptionalInt none = OptionalInt.empty();
        for (int group = 0; group < GROUPS; group++) {
            Bytes key = Bytes.utf8("chat" + group + "/1");
            ClientWrite write = new ClientWrite(
                    "chats", key, key, Bytes.EMPTY, Consistency.ALL, none, none, false, false, Bytes.EMPTY, 1, null);
            var unused = process.router().write(write, OperatedCluster.PATIENCE).thenAccept(results::add);
        }
    }
}
