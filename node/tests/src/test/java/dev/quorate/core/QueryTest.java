package dev.quorate.core;

import static dev.quorate.core.QueryWorld.GROUP;
import static dev.quorate.core.QueryWorld.keys;
import static dev.quorate.core.QueryWorld.name;
import static dev.quorate.core.QueryWorld.names;
import static dev.quorate.core.QueryWorld.values;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.QueryWorld.Asked;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Quorums;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Queries as clients see them. {@link QueryTracesTest} has the cases in which owners differ. */
class QueryTest {
    private static final byte[] EDGE_BYTES = {0, '/', 'a', (byte) 0xff};

    private QueryWorld world;

    @AfterEach
    void noMemoryStaysHeld() {
        if (world != null) {
            assertThat(world.cluster.nodes()).allSatisfy(node -> {
                assertThat(node.capacity.heldBytes()).isZero();
                assertThat(node.capacity.operations()).isZero();
            });
        }
    }

    @Test
    void everyCombinationOfBoundsGivesTheKeysOfASortedSet() {
        world = new QueryWorld();
        TreeSet<Bytes> living = new TreeSet<>();
        Random filling = new Random(1);
        for (int i = 0; i < 80; i++) {
            Bytes key = anyKey(filling, Bytes.utf8(GROUP), 3);
            boolean deletes = filling.nextInt(4) == 0;
            world.wrote(world.writing(key, deletes ? null : "v", Bytes.EMPTY, null));
            var unused = deletes ? living.remove(key) : living.add(key);
        }
        world.put(List.of("cha/t", "chat0/a", "chat./a"), "of other groups");

        Seeds.forEachSeed(1_000, seed -> {
            Random random = new Random(seed);
            Asked asked = new Asked().reverse(random.nextBoolean()).limit(1 + random.nextInt(9));
            asked.prefix = anyKey(random, Bytes.utf8(GROUP), random.nextInt(3));
            Bytes one = anyKey(random, asked.prefix, 2);
            Bytes other = anyKey(random, asked.prefix, 2);
            asked.start = random.nextBoolean() ? Bytes.EMPTY : Collections.min(List.of(one, other));
            asked.end = random.nextBoolean() ? Bytes.EMPTY : Collections.max(List.of(one, other));
            asked.after = random.nextBoolean() ? Bytes.EMPTY : anyKey(random, asked.prefix, 2);
            List<String> expected = (asked.reverse ? living.descendingSet() : living)
                    .stream()
                            .filter(key -> isAskedFor(key, asked))
                            .map(Bytes::hex)
                            .toList();

            List<String> got = new ArrayList<>();
            do {
                QueryAnswer page = world.page(new NodeId(1 + random.nextInt(4)), asked);
                assertThat(page.keys().size()).isLessThanOrEqualTo(asked.limit);
                page.keys().forEach(key -> got.add(key.key().hex()));
                asked.after = page.resumeAfter();
            } while (!asked.after.isEmpty());

            assertThat(got).isEqualTo(expected);
        });
    }

    private static Bytes anyKey(Random random, Bytes prefix, int mostBytes) {
        byte[] rest = new byte[random.nextInt(mostBytes + 1)];
        for (int i = 0; i < rest.length; i++) {
            rest[i] = EDGE_BYTES[random.nextInt(EDGE_BYTES.length)];
        }
        return prefix.concat(Bytes.owning(rest));
    }

    private static boolean isAskedFor(Bytes key, Asked asked) {
        return key.hex().startsWith(asked.prefix.hex())
                && key.compareTo(asked.start) >= 0
                && (asked.end.isEmpty() || key.compareTo(asked.end) < 0)
                && (asked.after.isEmpty()
                        || (asked.reverse ? key.compareTo(asked.after) < 0 : key.compareTo(asked.after) > 0));
    }

    @Test
    void theNewestKeysTakeOneRoundAndNoNeedlessLookUp() {
        world = new QueryWorld();
        world.put(keys(1, 50), "v");
        long unitsBefore = world.count("work_units_total");

        QueryAnswer page = world.page(world.a, new Asked().reverse(true).limit(20));

        assertThat(names(page)).hasSize(20).startsWith(name(50)).endsWith(name(31));
        assertThat(page.resumeAfter().utf8()).isEqualTo(name(31));
        assertThat(world.count("query_steps_total")).isEqualTo(1);
        assertThat(world.count("query_entries_read_total")).isEqualTo(2 * 20);
        assertThat(world.count("query_keys_returned_total")).isEqualTo(20);
        assertThat(world.count("query_pages_ended_by_limit_total")).isEqualTo(1);
        assertThat(world.count("work_units_total") - unitsBefore).isGreaterThan(2);
    }

    @Test
    void theLongestSortKeyIsFoundAndPassedInBothDirections() {
        world = new QueryWorld();
        String longest = GROUP + "z".repeat(2048 - GROUP.length());
        world.put(List.of(GROUP, longest), "v");

        assertThat(world.all(world.d, new Asked().limit(1))).containsExactly(GROUP, longest);
        assertThat(world.all(world.d, new Asked().limit(1).reverse(true))).containsExactly(longest, GROUP);
        assertThat(world.all(world.d, new Asked().prefix(longest))).containsExactly(longest);
        assertThat(world.all(world.d, new Asked().after(longest))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void eachKeyIsShownAsAGetShowsIt(BucketType type) {
        world = new QueryWorld(type);
        for (String key : keys(1, 3)) {
            for (String value : List.of("1", "2")) {
                Mutation mutation = switch (type) {
                    case COUNTER -> new Mutation.Increment(7);
                    case SET -> new Mutation.SetUpdate(List.of(Bytes.utf8(value)), List.of());
                    default -> null;
                };
                world.wrote(
                        mutation == null
                                ? world.writing(key, value)
                                : world.writing(key, "").with(mutation));
            }
        }
        Bytes seen = ClientCalls.answer(world.get(world.a, name(2))).contextToken();
        world.wrote(world.writing(Bytes.utf8(name(2)), null, type == BucketType.SIBLINGS ? seen : Bytes.EMPTY, null));

        QueryAnswer page = world.page(world.d, new Asked());

        assertThat(names(page)).containsExactly(name(1), name(3));
        assertThat(page.resumeAfter().isEmpty()).isTrue();
        assertThat(page.keys()).allSatisfy(key -> {
            var got = ClientCalls.answer(world.get(world.d, key.key().utf8()));
            assertThat(key.siblings()).isNotEmpty().isEqualTo(got.siblings());
            assertThat(key.contextToken()).isEqualTo(got.contextToken());
            assertThat(key.version()).isEqualTo(got.version());
        });
        assertThat(world.page(world.d, new Asked().keysOnly()).keys())
                .containsExactly(keyOnly(name(1)), keyOnly(name(3)));
        assertThat(world.count("query_gets_total")).isZero();
    }

    private static ScannedKey keyOnly(String key) {
        return new ScannedKey(QueryWorld.BUCKET, Bytes.utf8(key), List.of(), Bytes.EMPTY, false, 0);
    }

    @Test
    void compressedValuesAreRestored() {
        world = new QueryWorld(bucket -> bucket.withDictionary(RunLengths.DICTIONARY));
        String value = "a".repeat(200);
        world.put(keys(1, 1), value);
        assertThat(world.cluster.node(world.a).storage.content(Table.DATA).values())
                .allSatisfy(record -> assertThat(record.length()).isLessThan(value.length()));

        assertThat(values(world.page(world.d, new Asked()).keys().get(0))).containsExactly(value);
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "SIBLINGS", "LINEARIZABLE"})
    void expiredKeysAreLeftOut(BucketType type) {
        world = new QueryWorld(type);
        world.wrote(world.writing(Bytes.utf8(name(1)), "v", Bytes.EMPTY, Duration.ofSeconds(2)));
        world.put(keys(2, 2), "v");
        assertThat(world.all(world.d, new Asked())).isEqualTo(keys(1, 2));

        world.cluster.pass(Duration.ofSeconds(4));

        assertThat(world.all(world.d, new Asked().limit(1))).isEqualTo(keys(2, 2));
        assertThat(world.all(world.d, new Asked().keysOnly())).isEqualTo(keys(2, 2));
    }

    @Test
    void aPageEndsAtOneMebibyte() {
        world = new QueryWorld();
        world.put(keys(1, 120), "v".repeat(10_000));

        QueryAnswer page = world.page(world.a, new Asked());

        assertThat(page.keys().stream().mapToLong(ScannedKey::bytes).sum()).isBetween(1_000_000L, 1L << 20);
        assertThat(page.resumeAfter().utf8()).isEqualTo(name(page.keys().size()));
        assertThat(world.count("query_pages_ended_by_bytes_total")).isEqualTo(1);
    }

    @Test
    void anOwnerReadsFewLargeValuesThatItsAnswerHasNoRoomFor() {
        world = new QueryWorld();
        world.put(keys(1, 130), "v".repeat(10_000));

        assertThat(world.all(world.a, new Asked().keysOnly())).isEqualTo(keys(1, 130));

        // In each step, two owners look up one record too many.
        assertThat(world.count("query_entries_read_total"))
                .isLessThanOrEqualTo(2 * (130 + world.count("query_steps_total")));
    }

    @Test
    void theFramingOfTinyItemsCountsTowardsTheSizeOfAPage() {
        world = new QueryWorld(BucketType.SET);
        List<Bytes> items =
                IntStream.range(0, 1000).mapToObj(item -> Bytes.utf8("" + item)).toList();
        keys(1, 15).forEach(key -> world.wrote(world.writing(key, "").with(new Mutation.SetUpdate(items, List.of()))));

        assertThat(world.page(world.a, new Asked()).keys()).hasSizeBetween(5, 14);
    }

    @Test
    @Tag("full")
    void aRunOfTombstonesGivesEmptyPagesThatAdvance() {
        world = QueryWorld.withoutSummaries();
        world.bury(keys(1, 10_500));
        world.put(keys(0, 0), "v");

        QueryAnswer page = world.page(world.a, new Asked().reverse(true).limit(1));

        assertThat(page.keys()).isEmpty();
        assertThat(page.resumeAfter().utf8()).isEqualTo(name(501));
        assertThat(world.count("query_pages_ended_by_entries_total")).isEqualTo(1);
        assertThat(world.all(world.a, new Asked().reverse(true).after(name(501))))
                .isEqualTo(keys(0, 0));
    }

    @Test
    void aPageEndsAfterItsTime() {
        world = QueryWorld.withoutSummaries();
        world.bury(keys(1, 200));
        world.cluster.messagesTake(Duration.ofMillis(60), Duration.ofMillis(60));

        QueryAnswer page = world.page(world.d, new Asked().limit(1));

        // Two rounds of 120 ms, which ask for one entry and then for two.
        assertThat(page.resumeAfter().utf8()).isEqualTo(name(3));
        assertThat(world.count("query_pages_ended_by_time_total")).isEqualTo(1);
    }

    @Test
    void aFailureAfterSomeProgressEndsThePageBeforeItsDeadline() {
        world = new QueryWorld();
        world.put(keys(1, 200), "v");
        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.d, new Asked(), Duration.ofSeconds(1));
        world.cluster.deliver();
        world.hold(QueryWorld.pagesAskedOf(world.a).or(QueryWorld.pagesAskedOf(world.b)));

        world.cluster.pass(Duration.ofMillis(900));

        assertThat(query).isCompleted();
        assertThat(names(world.answer(query))).isEqualTo(keys(1, 192));
        assertThat(world.answer(query).resumeAfter().utf8()).isEqualTo(name(192));
        assertThat(world.count("query_pages_ended_by_failure_total")).isEqualTo(1);
    }

    @Test
    void silentOwnersFailTheQueryAtItsDeadline() {
        world = new QueryWorld();
        world.hold(QueryWorld.pagesAskedOf(world.b).or(QueryWorld.pagesAskedOf(world.c)));
        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.a, new Asked(), Duration.ofSeconds(1));

        world.cluster.pass(Duration.ofMillis(1050));

        assertThat(query).isCompleted();
        assertThat(world.failure(query).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
    }

    @Test
    void fallbacksNeverCount() {
        world = new QueryWorld();
        world.cluster.node(world.b).disconnect();
        world.cluster.node(world.c).disconnect();

        assertThat(world.failure(world.begin(world.d, new Asked())).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(world.all(world.d, new Asked().r(1))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LATEST", "LINEARIZABLE"})
    void aFrozenOwnerDelaysAQueryOnlyUntilTheHedge(BucketType type) {
        world = new QueryWorld(type);
        world.put(keys(1, 3), "v");
        for (NodeId frozen : List.of(world.b, world.c)) {
            world.cluster.node(frozen).pause();
            CompletableFuture<Result<QueryAnswer>> query = world.begin(world.a, new Asked());

            world.cluster.pass(Duration.ofMillis(100));

            assertThat(query).isCompleted();
            assertThat(names(world.answer(query))).isEqualTo(keys(1, 3));
            world.cluster.node(frozen).resume();
        }
    }

    @Test
    void aLocalQuorumCountsOnlyTheOwnersInItsDatacenter() {
        List<Member> members = IntStream.rangeClosed(1, 4)
                .mapToObj(number ->
                        new Member(new NodeId(number), 1.0, number <= 2 ? "dc1" : "dc2", "r" + number, "h" + number))
                .toList();
        world = new QueryWorld(bucket -> bucket, members);
        world.put(keys(1, 3), "v");
        // The datacenter of D has one owner, and the other has two.
        List<Integer> others = world.d.number() <= 2 ? List.of(3, 4) : List.of(1, 2);
        world.cluster.isolate(others.get(0), others.get(1));

        assertThat(world.all(world.d, new Asked().at(Consistency.LOCAL_QUORUM))).isEqualTo(keys(1, 3));
        assertThat(world.all(world.d, new Asked().at(Consistency.LOCAL_QUORUM).blockingRepair()))
                .isEqualTo(keys(1, 3));
        assertThat(world.failure(world.begin(world.d, new Asked())).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);

        world.cluster.isolate(others.get(0));
        Failure failure =
                world.failure(world.begin(new NodeId(others.get(1)), new Asked().at(Consistency.LOCAL_QUORUM)));
        assertThat(failure.details()).containsEntry("required", "2").containsEntry("alive", "1");
    }

    @Test
    void aDrainingNodeFinishesItsPagesAndTakesNoNewOnes() {
        world = new QueryWorld();
        world.put(keys(1, 3), "v");
        world.cluster.node(world.b).disconnect();
        CompletableFuture<Result<QueryAnswer>> begun = world.begin(world.a, new Asked().blockingRepair());

        world.cluster.node(world.a).core().shard().drain();

        assertThat(names(world.answer(begun))).isEqualTo(keys(1, 3));
        assertThat(world.failure(world.begin(world.a, new Asked())).kind()).isEqualTo(Failure.Kind.NODE_DRAINING);
    }

    @Test
    void aQuerySendsNoRepairs() {
        world = new QueryWorld();
        world.without(List.of(world.c), () -> world.put(keys(1, 3), "v"));

        assertThat(world.all(world.c, new Asked().at(Consistency.ALL))).isEqualTo(keys(1, 3));

        world.cluster.pass(Duration.ofSeconds(1));
        assertThat(world.cluster.node(world.c).storage.content(Table.DATA)).isEmpty();
    }

    @Test
    void aBucketWithBlockingRepairReadsOnlyTheKeysThatAnOwnerLacks() {
        world = new QueryWorld(bucket -> new Bucket(
                        bucket.name(),
                        bucket.id(),
                        3,
                        2,
                        2,
                        bucket.blindWrites(),
                        bucket.readMode(),
                        bucket.writeMode(),
                        Bucket.Repair.BLOCKING,
                        Bytes.EMPTY)
                .withSeparator(bucket.separator()));
        world.put(keys(1, 3), "v");
        world.without(List.of(world.c), () -> world.put(keys(4, 4), "v"));

        assertThat(world.all(world.d, new Asked())).isEqualTo(keys(1, 4));
        assertThat(world.count("query_gets_total")).isEqualTo(1);
    }

    /** The added owners serve no pages yet, so the word of all that do says nothing about what later reads will find. */
    @Test
    void whileReplicasAreRaisedBlockingRepairReadsEveryKey() {
        Quorums two = new Quorums(2, 2, 2);
        world = new QueryWorld();
        world.changeBuckets(catalog -> catalog.withBuckets(catalog.buckets().stream()
                .map(bucket -> bucket.isGrouped() ? bucket.withQuorums(2, 2, 2) : bucket)
                .toList()));
        world.put(keys(1, 3), "v");
        assertThat(world.all(world.a, new Asked().blockingRepair())).isEqualTo(keys(1, 3));
        assertThat(world.count("query_gets_total")).isZero();

        world.hold(message -> message.request() instanceof PeerRequest.SyncRange);
        TreeMap<Integer, Growth.Raise> raises = new TreeMap<>();
        raises.put(QueryWorld.key(GROUP).bucketId(), new Growth.Raise(two, new Quorums(3, 2, 2)));
        long epoch = world.cluster.committedRing().version().epoch() + 1;
        world.cluster.commit(edit -> edit.growth(new Growth(Growth.GrowthPhase.COPYING, epoch, 3, raises, 0)));
        world.cluster.allAdoptTheRing();

        assertThat(world.all(world.a, new Asked().blockingRepair())).isEqualTo(keys(1, 3));
        assertThat(world.count("query_gets_total")).isEqualTo(3);
    }

    @Test
    void anEntryWithoutARecordIsSkippedAndKept() {
        world = new QueryWorld();
        world.put(keys(1, 3), "v");
        world.cluster.nodes().forEach(node -> {
            var unused = node.storage.commit(
                    new WriteBatch().andDelete(Table.DATA, world.hash(name(1)).toBytes()));
        });

        assertThat(world.all(world.a, new Asked().limit(1))).isEqualTo(keys(2, 3));
        assertThat(world.cluster.node(world.a).storage.content(Table.ORDER)).hasSize(3);
    }

    @Test
    void anOwnerWithADamagedRecordRefusesThePageAndHasItReplaced() {
        world = new QueryWorld();
        world.put(keys(1, 3), "v");
        world.cluster.node(world.a).storage.damageData();

        assertThat(world.all(world.a, new Asked())).isEqualTo(keys(1, 3));

        assertThat(world.cluster.node(world.a).count("query_replica_pages_refused_total"))
                .isEqualTo(1);
        assertThat(world.cluster.node(world.a).count("records_rescued_total")).isEqualTo(1);
    }

    @Test
    void aRecordThatAllOwnersHoldDamagedIsReportedAsAGetReportsIt() {
        world = new QueryWorld();
        world.put(keys(1, 3), "v");
        List.of(world.a, world.b, world.c)
                .forEach(owner -> world.cluster.node(owner).storage.damageData());

        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.d, new Asked());
        world.cluster.pass(Duration.ofSeconds(1));

        assertThat(query).as("long before its deadline").isCompleted();
        assertThat(world.failure(query).kind()).isEqualTo(Failure.Kind.RECORD_CORRUPT);
    }

    @Test
    void aCoordinatorWithoutMemoryForThePagesRefusesAtOnce() {
        world = new QueryWorld();
        world.put(keys(1, 20), "v".repeat(10_000));
        Capacity capacity = world.cluster.node(world.d).capacity;
        long others = Capacity.DEFAULT_BYTES - 100_000;
        capacity.hold(others);

        Failure failure = world.failure(world.begin(world.d, new Asked()));

        assertThat(failure.kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(failure.valueBytes()).isEqualTo(200_000);
        assertThat(world.count("query_steps_retried_total")).isZero();
        assertThat(names(world.page(world.d, new Asked().limit(1)))).isEqualTo(keys(1, 1));
        capacity.hold(-others);
    }

    @Test
    void aBucketThatIsDroppedDuringAPageIsNotTakenForEmpty() {
        world = new QueryWorld();
        world.put(keys(1, 3), "v");
        CompletableFuture<Result<QueryAnswer>> query = world.begin(world.d, new Asked());

        world.dropBucket();

        assertThat(world.failure(query).kind()).isEqualTo(Failure.Kind.BUCKET_NOT_FOUND);
    }

    @Test
    void anInvalidRequestNamesItsCause() {
        world = new QueryWorld();
        String tooLong = GROUP + "z".repeat(2049 - GROUP.length());

        assertRefused(new Asked().in("nowhere"), Failure.Kind.BUCKET_NOT_FOUND, "bucket", "nowhere");
        assertRefused(new Asked().in("default"), Failure.Kind.WRONG_BUCKET_TYPE, "cause", "no separator");
        for (String prefix : List.of("", "chat", "/chat")) {
            assertRefused(new Asked().prefix(prefix), Failure.Kind.REQUEST_INVALID, "field", "prefix");
        }
        assertRefused(new Asked().between("other/1", ""), Failure.Kind.REQUEST_INVALID, "field", "start");
        assertRefused(new Asked().between("", "chat0"), Failure.Kind.REQUEST_INVALID, "field", "end");
        assertRefused(new Asked().prefix("chat/1").after("chat/2"), Failure.Kind.REQUEST_INVALID, "field", "after");
        assertRefused(new Asked().between("chat/2", "chat/1"), Failure.Kind.REQUEST_INVALID, "cause", "above end");
        assertRefused(new Asked().prefix(tooLong), Failure.Kind.KEY_TOO_LARGE, "limit", "2048");
        assertRefused(new Asked().after(tooLong), Failure.Kind.KEY_TOO_LARGE, "bytes", "2049");
        assertRefused(new Asked().prefix("p".repeat(2048) + "/"), Failure.Kind.KEY_TOO_LARGE, "limit", "2048");
        assertRefused(new Asked().r(4), Failure.Kind.QUORUM_INVALID, "n", "3");
        assertThat(world.count("query_steps_total")).isZero();
    }

    @Test
    void aLinearizableBucketIsQueriedOnlyWithItsMajority() {
        world = new QueryWorld(BucketType.LINEARIZABLE);

        assertRefused(new Asked().at(Consistency.ONE), Failure.Kind.WRONG_BUCKET_TYPE, "call", "a quorum other than 2");
    }

    private void assertRefused(Asked asked, Failure.Kind kind, String detail, String text) {
        Failure failure = world.failure(world.begin(world.a, asked));
        assertThat(failure.kind()).isEqualTo(kind);
        assertThat(failure.details().get(detail)).contains(text);
    }
}
