package dev.quorate.core;

import static dev.quorate.core.GroupWorld.BUCKET;
import static dev.quorate.core.GroupWorld.BUCKET_ID;
import static dev.quorate.core.GroupWorld.GROUP;
import static dev.quorate.core.GroupWorld.replica;
import static dev.quorate.core.GroupWorld.writing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of a bucket that has a separator, in single calls, scans and exchanges (groups.md). */
class GroupedBucketTest {
    private static final String LONGEST_SORT_KEY = "s".repeat(Key.MAX_LENGTH - GROUP.length());

    private final GroupWorld world = new GroupWorld();

    @Test
    void aGroupIsListedByUnsignedBytesAndBeginsBehindTheFirstSeparator() {
        world.put("chat/b/c", "chat/\u00e4", "chat/" + LONGEST_SORT_KEY, "chat/", "chat/b", "chat2/a");

        assertThat(world.listing(world.b, "")).containsExactly("", "b", "b/c", LONGEST_SORT_KEY, "\u00e4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"chat", "/42", "/"})
    void everyCallRefusesAKeyWithoutAPartitionKey(String key) {
        assertThat(refusalsOf(key)).allSatisfy(failure -> {
            assertThat(failure.kind()).isEqualTo(Failure.Kind.REQUEST_INVALID);
            assertThat(failure.toString()).contains("partition key", "separator '/'");
        });
    }

    @Test
    void everyCallRefusesASortKeyThatIsTooLong() {
        assertThat(refusalsOf(GROUP + LONGEST_SORT_KEY + "s")).allSatisfy(failure -> {
            assertThat(failure.kind()).isEqualTo(Failure.Kind.KEY_TOO_LARGE);
            assertThat(failure.toString()).contains("2049", "2048");
        });
    }

    @Test
    void theContextOfAnotherKeyInTheGroupIsRefusedWithThatCause() {
        Bytes context =
                ClientCalls.answer(world.write(writing(BUCKET, "chat/1", "v"))).contextToken();
        OptionalInt none = OptionalInt.empty();

        Failure refused = failureOf(resultOf(world.write(new ClientWrite(
                BUCKET,
                Bytes.utf8("chat/2"),
                Bytes.utf8("v"),
                context,
                Consistency.DEFAULT,
                none,
                none,
                false,
                false,
                Bytes.EMPTY,
                1,
                null))));

        assertThat(refused.kind()).isEqualTo(Failure.Kind.CONTEXT_INVALID);
        assertThat(refused.toString()).contains("another key with the same partition key");
        assertThat(world.listing(world.a, "")).containsExactly("1");
    }

    /** Of each kind of call in a bucket of each type. Nothing may be stored. */
    private List<Failure> refusalsOf(String key) {
        List<Result<?>> results = new ArrayList<>();
        Router router = world.a.core().router();
        for (BucketType type : BucketType.values()) {
            String name = type.text();
            world.commitBuckets(catalog -> catalog.with(ofType(type)));
            world.cluster.allAdoptTheRing();
            ClientWrite put = writing(name, key, "1");
            List<ClientWrite> writes = List.of(
                    put,
                    writing(name, key, null),
                    put.with(new Mutation.Increment(1)),
                    put.with(new Mutation.SetUpdate(List.of(Bytes.utf8("item")), List.of())));
            writes.forEach(write -> results.add(resultOf(router.write(write, null))));
            OptionalInt none = OptionalInt.empty();
            for (Duration touch : new Duration[] {null, Duration.ofMinutes(1)}) {
                results.add(resultOf(router.get(
                        new ClientGet(name, put.key(), Consistency.DEFAULT, none, none, null, touch), null)));
            }
            results.add(resultOf(router.inspect(name, put.key(), null)));
            results.add(world.a.core().shard().placement(name, put.key()));
        }
        assertThat(world.stored(Table.DATA) + world.stored(Table.ORDER)).isZero();
        return results.stream().map(GroupedBucketTest::failureOf).toList();
    }

    private static Bucket ofType(BucketType type) {
        return new Bucket(
                        type.text(),
                        10 + type.ordinal(),
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        GroupWorld.CHATS.readMode(),
                        GroupWorld.CHATS.writeMode(),
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(type, 0)
                .withSeparator(Bytes.utf8("/"));
    }

    @Test
    void aScanOfTheBucketNeedsAClientThatKnowsGroupsAndOtherScansDoNot() {
        world.put("chat/1");

        Failure refused = failureOf(scan(BUCKET, "", false, KeyHash.LOWEST, KeyHash.HIGHEST));
        assertThat(refused.kind()).isEqualTo(Failure.Kind.WRONG_BUCKET_TYPE);
        assertThat(refused.toString()).contains("upgrade the SDK");
        assertThat(keys(scan(BUCKET, "", true, KeyHash.LOWEST, KeyHash.HIGHEST)))
                .containsExactly("chat/1");
        assertThat(keys(scan(null, "", false, KeyHash.LOWEST, KeyHash.HIGHEST))).containsExactly("chat/1");
        assertThat(keys(scan("default", "", false, KeyHash.LOWEST, KeyHash.HIGHEST)))
                .isEmpty();
    }

    @Test
    void aScanWhosePrefixHasTheSeparatorReadsOnlyThatGroup() {
        world.put("chat/a1", "chat/a2", "chat/b");
        IntStream.range(0, 20).forEach(number -> world.put("chat" + number + "/a"));
        HashRange group = HashRange.ofGroup(world.hash(GROUP));

        assertThat(keys(scan(BUCKET, "chat/a", true, KeyHash.LOWEST, KeyHash.HIGHEST)))
                .containsExactlyInAnyOrder("chat/a1", "chat/a2");
        assertThat(world.cluster.nodes().stream()
                        .mapToLong(node -> node.count("scan_records_read_total"))
                        .sum())
                .as("three records at each of two owners")
                .isEqualTo(6);
        assertThat(keys(scan(BUCKET, GROUP, true, world.hash("chat/b"), world.hash("chat/b"))))
                .containsExactly("chat/b");
        assertThat(keys(scan(BUCKET, GROUP, true, KeyHash.LOWEST, group.first().previous())))
                .isEmpty();
        assertThat(keys(scan(BUCKET, GROUP, true, group.last().next(), KeyHash.HIGHEST)))
                .isEmpty();
        assertThat(failureOf(scan(BUCKET, GROUP, true, KeyHash.HIGHEST, KeyHash.LOWEST))
                        .kind())
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
        assertThat(keys(scan(BUCKET, "chat", true, KeyHash.LOWEST, KeyHash.HIGHEST)))
                .hasSize(23);
    }

    @Test
    void aNodeNeitherScansNorStoresTheRecordsOfABucketThatItDoesNotKnowYet() {
        world.put("chat/1");
        world.commitBuckets(catalog -> catalog.with(ofType(BucketType.SIBLINGS)));
        world.b.learnRing();
        world.c.learnRing();
        // The node must not get the ring by gossip, nor fetch it for a record that a peer sends by itself.
        world.cluster.lose(message -> message.request() instanceof PeerRequest.OfTopology
                || message.request() instanceof PeerRequest.AskHintCredits
                || message.request() instanceof PeerRequest.CompareRoots
                        && message.isRequest()
                        && message.to().equals(world.a.id));
        world.a.disconnect();
        ClientCalls.wrote(world.cluster, world.b.id, writing("siblings", "new/1", "v"));
        world.a.reconnect();
        Key unknown = new Key(10, Bytes.utf8("new/1"));

        assertThatThrownBy(() -> replica(world.a).keyspace().hash(unknown)).hasMessageContaining("has no hash");
        assertThat(keys(scan(null, "", true, KeyHash.LOWEST, KeyHash.HIGHEST))).containsExactly("chat/1");
        world.cluster.pass(GroupWorld.EXCHANGES.multipliedBy(2));
        assertThat(world.a.storage.content(Table.DATA)).hasSize(1);

        world.a.learnRing();
        world.cluster.pass(GroupWorld.EXCHANGES.multipliedBy(2));
        assertThat(world.a.storage.content(Table.DATA))
                .containsOnlyKeys(world.b.storage.content(Table.DATA).keySet());
        assertThat(world.a.storage.content(Table.ORDER)).isEqualTo(world.b.storage.content(Table.ORDER));
    }

    @Test
    void theKeysOfADroppedBucketKeepTheirHashesAcrossARestart() {
        KeyHash before = world.hash("chat/1");

        world.commitBuckets(catalog -> catalog.without(BUCKET_ID));
        world.cluster.allAdoptTheRing();
        world.a.start();

        assertThat(world.hash("chat/1")).isEqualTo(before);
    }

    @Test
    void linkedClustersTellBucketsApartByTheirSeparators() {
        Keyspace keyspace = replica(world.a).keyspace();

        assertThat(List.of("", "/", "#").stream()
                        .map(separator -> keyspace.digestOf(GroupWorld.CHATS.withSeparator(Bytes.utf8(separator)))))
                .doesNotHaveDuplicates();
    }

    @Test
    void halvingARangeTellsTheKeysOfAGroupApart() {
        KeyHash tooLarge = world.hash("chat/0");
        HashRange range = HashRange.ofSlot(tooLarge.slot(3), 3);
        for (KeyHash middle = range.middle(true); middle != null; middle = range.middle(true)) {
            range = tooLarge.compareTo(middle) <= 0 ? range.until(middle) : range.after(middle);
        }
        HashRange lacking = range;

        assertThat(IntStream.range(0, 1000).filter(number -> lacking.meets(HashRange.of(world.hash(GROUP + number)))))
                .containsExactly(0);
    }

    @Test
    void anExchangeRepairsOtherKeysBeforeItComparesALargeGroup() {
        String large = groupInSlot(0);
        String small = groupInSlot(7);
        world.put(large + "first");
        VersionedObject value = new RecordCodec()
                .decode(world.a
                        .storage
                        .content(Table.DATA)
                        .get(world.hash(large + "first").toBytes()))
                .object();
        IntStream.range(0, 4100).forEach(number -> store(world.cluster.nodes(), large + number, value));
        store(List.of(world.a), large + "missed", value);
        store(List.of(world.a), small + "missed", value);
        List<Integer> leavesCompared = new ArrayList<>();
        world.cluster.lose(message -> {
            if (message.isRequest() && message.request() instanceof PeerRequest.SyncRange range) {
                leavesCompared.add(MerkleTree.leafOf(range.first()));
            }
            return false;
        });

        world.cluster.pass(GroupWorld.EXCHANGES.multipliedBy(2));

        assertThat(leavesCompared).startsWith(MerkleTree.leafOf(world.hash(small)));
        assertThat(world.stored(Table.ORDER)).isEqualTo(3 * 4103);
    }

    private String groupInSlot(int slot) {
        return IntStream.range(0, 1000)
                .mapToObj(number -> "group" + number + "/")
                .filter(group -> world.hash(group).slot(3) == slot)
                .findFirst()
                .orElseThrow();
    }

    private void store(Iterable<ManualCluster.Node> nodes, String key, VersionedObject value) {
        StoredRecord record = new StoredRecord(new Key(BUCKET_ID, Bytes.utf8(key)), value, null);
        for (CoreNode node : nodes) {
            ClientCalls.begun(replica(node)
                    .records()
                    .commit(world.hash(key), null, record)
                    .toCompletableFuture());
        }
    }

    private Result<ClientScan.ScanAnswer> scan(
            @Nullable String bucket, String prefix, boolean knowsGroups, KeyHash first, KeyHash last) {
        ClientScan scan = new ClientScan(
                bucket,
                Bytes.utf8(prefix),
                ClientScan.Detail.KEY,
                first,
                last,
                0,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                knowsGroups);
        return resultOf(world.a.core().router().scan(scan, null));
    }

    private <A> Result<A> resultOf(CompletionStage<Result<A>> call) {
        CompletableFuture<Result<A>> done = call.toCompletableFuture();
        for (int step = 0; step < 100 && !done.isDone(); step++) {
            world.cluster.pass(Duration.ofMillis(10));
        }
        assertThat(done).isCompleted();
        return done.join();
    }

    private static List<String> keys(Result<ClientScan.ScanAnswer> result) {
        ClientScan.ScanAnswer page = result.match(answer -> answer, failure -> {
            throw new AssertionError("failed: " + failure);
        });
        assertThat(page.nextPageToken().isEmpty()).isTrue();
        return page.keys().stream().map(key -> key.key().utf8()).toList();
    }

    private static Failure failureOf(Result<?> result) {
        assertThat(result).isInstanceOf(Result.Failed.class);
        return ((Result.Failed<?>) result).failure();
    }
}
