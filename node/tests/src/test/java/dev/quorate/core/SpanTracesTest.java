package dev.quorate.core;

import static dev.quorate.core.QueryWorld.keys;
import static dev.quorate.core.QueryWorld.name;
import static dev.quorate.core.QueryWorld.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.QueryWorld.Asked;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.SpanCache;
import dev.quorate.core.storage.SpanSummary;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Orders of events for the summaries by which queries pass deleted keys and count the others (Q10 to Q12). */
class SpanTracesTest {
    private static final Duration MOMENT = Duration.ofMillis(300);
    private static final Duration LIFE = Duration.ofMillis(5_100);

    private QueryWorld world = new QueryWorld();

    private long lookUps() {
        return world.count("query_entries_read_total") + world.count("query_span_entries_read_total");
    }

    private static Asked from(boolean reverse) {
        return new Asked().reverse(reverse).limit(20);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    @Tag("full")
    void theSecondPageBehindManyTombstonesTakesFewLookUps(boolean reverse, boolean missesDelete) {
        int middle = 50_100;
        world.put(keys(middle, middle), "v");
        world.without(missesDelete ? List.of(world.b) : List.of(), () -> world.delete(keys(middle, middle)));
        world.bury(keys(100, middle - 1));
        world.bury(keys(middle + 1, 100_100));
        List<String> live = reverse ? keys(1, 1) : keys(200_000, 200_000);
        world.put(live, "v");
        world.cluster.node(world.c).disconnect();
        assertThat(world.all(world.a, from(reverse))).isEqualTo(live);
        world.put(reverse ? keys(0, 0) : keys(200_001, 200_001), "appended");
        long before = lookUps();

        assertThat(names(world.page(world.a, from(reverse)))).hasSize(2).startsWith(live.get(0));
        assertThat((lookUps() - before) / 2).as("look-ups of an owner").isLessThan(1_000);
    }

    @Test
    void aRepeatedCountLooksNothingUp() {
        world.put(keys(1, 300), "v");
        world.delete(keys(100, 119));
        assertThat(world.counted(world.a, new Asked().r(3))).isEqualTo(280);
        long before = lookUps();

        assertThat(world.counted(world.d, new Asked().r(3))).isEqualTo(280);
        assertThat(lookUps()).isEqualTo(before);
    }

    @Test
    @Tag("full")
    void anOwnerThatHasMissedAllDeletesCostsFewMoreRounds() {
        world.put(keys(1, 5_000), "v");
        world.without(List.of(world.b), () -> world.delete(keys(1, 5_000)));
        world.cluster.node(world.c).disconnect();

        assertThat(world.all(world.a, new Asked())).isEmpty();
        assertThat(4 * world.count("query_span_steps_total")).isLessThanOrEqualTo(world.count("query_steps_total"));
    }

    @Test
    void atLevel11ACountTakesOrdinarySteps() {
        world = QueryWorld.withoutSummaries();
        world.put(keys(1, 250), "v");
        world.delete(keys(5, 14));

        assertThat(world.counted(world.d, new Asked().limit(1))).isEqualTo(240);
        assertThat(world.count("query_span_steps_total")).isZero();
    }

    @Test
    void anOwnerThatSendsNoSummariesLeavesThePageItsOrdinarySteps() {
        world.bury(keys(1, 1_000));
        world.put(keys(1_001, 1_001), "v");
        world.hold(message -> message.request() instanceof PeerRequest.QuerySpans);

        assertThat(names(world.page(world.a, new Asked().limit(1)))).isEqualTo(keys(1_001, 1_001));
    }

    @Test
    void aQueryThatMeetsFewDeletedKeysAsksForNoSummaries() {
        world.put(keys(1, 60), "v");
        world.delete(keys(5, 10));

        assertThat(world.all(world.a, from(false))).hasSize(54);
        assertThat(world.count("query_span_steps_total")).isZero();
    }

    @Test
    void aNewKeyAmongDeletedOnesIsShown() {
        world.bury(keys(1, 1_000));
        for (boolean reverse : List.of(false, true)) {
            assertThat(world.all(world.a, from(reverse).r(3))).isEmpty();
        }

        world.put(List.of(name(500) + "b"), "v");

        for (boolean reverse : List.of(false, true)) {
            assertThat(world.all(world.a, from(reverse).r(3))).containsExactly(name(500) + "b");
        }
    }

    @Test
    void aCountBackwardsHasTheKeysAtTheCuts() {
        world.put(keys(1, 300), "v");
        IntStream.range(0, 2)
                .forEach(again -> assertThat(world.counted(world.a, new Asked().reverse(true)))
                        .isEqualTo(300));
    }

    @Test
    void aWriteDuringTheListingSpoilsItsSpan() {
        world.put(keys(1, 200), "v");
        TestStorage storage = world.cluster.node(world.a).storage;
        StoredRecord first = stored(world.a, name(1));
        storage.holdReads();
        var count = world.begin(world.a, new Asked().r(1).countOnly());
        world.cluster.pass(Duration.ZERO);
        Runnable listing = storage.takeHeldReads();
        storage.holdReads();
        listing.run();
        Runnable lookUps = storage.takeHeldReads();
        assertThat(world.count("query_span_entries_read_total")).isPositive();

        var unused = world.replica(world.a)
                .records()
                .commit(world.hash(name(0)), null, new StoredRecord(QueryWorld.key(name(0)), first.object(), null));
        lookUps.run();
        world.answer(count);

        assertThat(world.counted(world.a, new Asked().r(1))).isEqualTo(201);
    }

    private StoredRecord stored(NodeId owner, String key) {
        return new RecordCodec()
                .decode(world.cluster
                        .node(owner)
                        .storage
                        .content(Table.DATA)
                        .get(world.hash(key).toBytes()));
    }

    @Test
    void aSummaryEndsWithItsFirstValue() {
        countAcrossAnExpiry(BucketType.LATEST, Duration.ofSeconds(8));
    }

    @Test
    void aLinearizableValueEndsAtItsMillisecond() {
        countAcrossAnExpiry(BucketType.LINEARIZABLE, LIFE.plusMillis(5));
    }

    private void countAcrossAnExpiry(BucketType type, Duration wait) {
        world = new QueryWorld(type);
        world.put(keys(1, 3), "v");
        world.wrote(world.writing(Bytes.utf8(name(2)), "v", Bytes.EMPTY, LIFE));
        assertThat(world.counted(world.a, new Asked())).isEqualTo(3);

        world.cluster.pass(wait);

        assertThat(world.counted(world.a, new Asked())).isEqualTo(2);
    }

    @Test
    void noSummarySurvivesAnErasure() {
        world.w = 1;
        world.without(List.of(world.b, world.c), () -> world.put(keys(1, 1), "v"));
        assertThat(world.counted(world.a, new Asked().r(1))).isOne();

        world.cluster.node(world.a).storage.findDamagedBlock(HashRange.of(world.hash(name(1))));
        world.cluster.releaseAllBut(message -> false);
        world.cluster.pass(Duration.ofSeconds(3));

        assertThat(world.all(world.a, new Asked().r(3))).isEmpty();
        assertThat(world.counted(world.a, new Asked().r(1))).isZero();
    }

    @Test
    void norTheRepairOfAMissingEntry() {
        world.put(keys(1, 3), "v");
        LocalReplica owner = world.replica(world.a);
        Bytes entry = owner.keyspace().orderKeyOf(QueryWorld.key(name(2))).toBytes();
        var unused = world.cluster.node(world.a).storage.commit(new WriteBatch().andDelete(Table.ORDER, entry));
        assertThat(world.counted(world.a, new Asked().r(1))).isEqualTo(2);

        owner.records().order().unlisted().add(MerkleTree.leafOf(world.hash(QueryWorld.GROUP)));
        world.cluster.pass(Duration.ofSeconds(10));

        assertThat(world.counted(world.a, new Asked().r(1))).isEqualTo(3);
    }

    @Test
    void aCountWaitsForACommitWhoseKeyIsStillLocked() {
        world = new QueryWorld(BucketType.LINEARIZABLE);
        Bytes key = Bytes.utf8(name(1));
        var put = new KeyAction(
                QueryWorld.BUCKET,
                key,
                KeyCondition.NONE,
                ClientTransaction.write(QueryWorld.BUCKET, key, key, null, null, null));
        world.hold(message -> message.from().equals(world.d)
                && message.request() instanceof PeerRequest.TakeStep take
                && take.step() instanceof TransactionStep.Resolve);
        var commit = world.cluster
                .node(world.d)
                .core()
                .router()
                .transact(new ClientTransaction(List.of(put), false, "", Bytes.EMPTY, 0), QueryWorld.TIMEOUT);
        TransactionWorld.answerOf(world.awaited(commit.toCompletableFuture()));
        world.cluster.pass(MOMENT);

        assertThat(world.counted(world.a, new Asked())).isOne();
    }

    /** A repair may have stored a state below that promise, which is no vote for it. */
    @Test
    void aStateBelowAHigherPromiseIsReadByAGet() {
        world = new QueryWorld(BucketType.LINEARIZABLE);
        world.put(keys(1, 1), "v");
        world.cluster.pass(MOMENT);
        for (NodeId owner : List.of(world.a, world.b, world.c)) {
            StoredRecord held = stored(owner, name(1));
            VersionedObject promise = Ballots.promise(Ballots.of(held.object()).promised() + Ballots.TERM_LENGTH);
            LocalReplica replica = world.replica(owner);
            var unused = replica.records()
                    .commit(
                            world.hash(name(1)),
                            held,
                            new StoredRecord(held.key(), replica.versions().merge(held.object(), promise), null));
        }

        assertThat(world.counted(world.a, new Asked())).isOne();
        assertThat(world.count("query_gets_total")).isOne();
    }

    /** All four keys have the same ballot and value, and each owner has missed another one. */
    @Test
    void ownersWithEqualBallotsOfOtherKeysDiffer() {
        world = new QueryWorld(BucketType.LINEARIZABLE);
        world.put(keys(1, 1), "v");
        world.cluster.pass(MOMENT);
        VersionedObject accepted = stored(world.a, name(1)).object();
        BiConsumer<NodeId, String> store = (owner, key) -> {
            var unused = world.replica(owner)
                    .records()
                    .commit(world.hash(key), null, new StoredRecord(QueryWorld.key(key), accepted, null));
        };
        List.of(world.a, world.b).forEach(owner -> store.accept(owner, name(2)));
        List.of(world.a, world.c).forEach(owner -> store.accept(owner, name(3)));
        List.of(world.b, world.c).forEach(owner -> store.accept(owner, name(4)));
        world.cluster.pass(MOMENT);

        assertThat(world.counted(world.b, new Asked())).isEqualTo(4);
    }

    @Test
    void aBlockingCountHasOnlyWhatNoCrashUndoes() {
        List<NodeId> owners = List.of(world.a, world.b, world.c);
        owners.forEach(owner -> world.cluster.node(owner).storage.holdSyncs());
        ClientCalls.begun(world.cluster.write(world.a, world.writing(name(1), "v")));
        world.cluster.pass(MOMENT);
        assertThat(world.counted(world.d, new Asked().r(3))).isOne();

        var count = world.begin(world.d, new Asked().blockingRepair().countOnly());
        world.cluster.pass(MOMENT);

        assertThat(count).isNotDone();
    }

    @Test
    void anOwnerThatHasLostItsDiskSummarisesNothing() {
        world.without(List.of(world.c), () -> world.put(keys(1, 1), "v"));
        ManualCluster.Node wiped = world.cluster.node(world.a);
        wiped.kill();
        wiped.storage.clear();
        wiped.start();
        world.cluster.pass(MOMENT);

        assertThat(world.counted(world.a, new Asked().r(1))).isOne();
    }

    @Test
    void anOwnerThatLacksTheLastKeysDoesNotEndTheRange() {
        world.put(keys(1, 100), "v");
        world.without(List.of(world.b), () -> world.put(keys(101, 101), "v"));
        world.hold(message -> message.request() instanceof PeerRequest.QuerySpans
                && !message.to().equals(world.b));

        var count = world.begin(world.d, new Asked().r(3).countOnly());
        world.cluster.pass(Duration.ofMillis(1));
        world.hold(message -> false);

        assertThat(world.answer(count).count()).isEqualTo(101);
    }

    @Test
    void aBlockingCountRepairsTheOwnerOutsideOfItsMajority() {
        world.without(List.of(world.c), () -> world.put(keys(1, 1), "v"));

        for (NodeId coordinator : List.of(world.a, world.b)) {
            assertThat(world.counted(coordinator, new Asked().blockingRepair())).isOne();
        }

        assertThat(world.count("query_gets_total")).isPositive();
    }

    /** Collection erases cuts too, so that new spans overlap kept ones. */
    @Test
    @Tag("full")
    void countsAndQueriesFollowPutsDeletesAndErasures() {
        Random random = new Random(7);
        NavigableSet<String> live = new TreeSet<>();
        world.w = 3;
        world.bury(keys(1, 600));
        List<String> cuts = keys(1, 600).stream()
                .filter(key -> Long.numberOfTrailingZeros(world.hash(key).low()) >= 6)
                .toList();
        for (int step = 0; step < 300; step++) {
            String key = random.nextBoolean() ? cuts.get(random.nextInt(cuts.size())) : name(1 + random.nextInt(600));
            boolean puts = random.nextInt(3) == 0;
            world.put(List.of(key), puts ? "v" : null);
            var unused = puts ? live.add(key) : live.remove(key);
            if (!puts && random.nextBoolean()) {
                List.of(world.a, world.b, world.c).forEach(owner -> {
                    var unusedErasure = world.replica(owner).records().erase(world.hash(key), stored(owner, key));
                });
            }
            String low = name(random.nextInt(3) == 0 ? random.nextInt(300) : 0);
            String high = name(300 + random.nextInt(400));
            boolean reverse = random.nextBoolean();
            NavigableSet<String> within = live.subSet(low, true, high, false);

            assertThat(world.counted(world.a, new Asked().reverse(reverse)))
                    .as("step %d", step)
                    .isEqualTo(live.size());
            assertThat(world.counted(world.a, new Asked().reverse(!reverse).between(low, high)))
                    .as("step %d", step)
                    .isEqualTo(within.size());
            assertThat(world.all(world.a, from(reverse).between(low, high)))
                    .as("step %d", step)
                    .containsExactlyElementsOf(reverse ? within.descendingSet() : within);
        }
    }

    @Test
    void theCacheForgetsTheLeastRecentlyUsedGroupAndKeepsTheFirstSpansOfOneThatFillsIt() {
        SpanCache cache = world.replica(world.a).records().order().spans();
        for (int group = 0; group < 2; group++) {
            SpanCache.SpanComputation computation = cache.begin(new KeyHash(group, 0), 4_000);
            for (String key : keys(1, 20)) {
                Bytes only = Bytes.utf8(key);
                computation.keep(new SpanSummary(
                        new Storage.KeyRange(only, Bytes.utf8(key + "z")), only, only, 0, 0, 0, 1, false));
            }
            computation.end();
        }

        List<String> kept = new ArrayList<>();
        cache.forEach(
                (group, span) -> kept.add(group.high() + " " + span.lowestKey().utf8()));
        assertThat(kept)
                .hasSizeBetween(5, 12)
                .allMatch(span -> span.startsWith("1 "))
                .startsWith("1 " + name(1));
        assertThat(world.cluster.node(world.a).count("query_spans_evicted_total"))
                .isEqualTo(40 - kept.size());
    }
}
