package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Four nodes with a bucket that has a separator, and one group in it. Hints and exchanges wait until the test lets them go, so an owner that misses a
 * write stays behind.
 */
final class QueryWorld {
    static final String BUCKET = "chats";
    static final String GROUP = "chat/";
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int BUCKET_ID = 3;
    private static final int MOST_PAGES = 50;
    private static final AntiEntropyConfig ONLY_FOR_RECOVERY = new AntiEntropyConfig(
            true,
            Duration.ofDays(1),
            Duration.ofMillis(10),
            Duration.ofMillis(100),
            TIMEOUT,
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    /** A request, changed field by field. */
    static final class Asked {
        String bucket = BUCKET;
        Bytes prefix = Bytes.utf8(GROUP);
        Bytes start = Bytes.EMPTY;
        Bytes end = Bytes.EMPTY;
        Bytes after = Bytes.EMPTY;
        boolean reverse;
        int limit;
        boolean keysOnly;
        boolean countOnly;
        Consistency consistency = Consistency.DEFAULT;
        OptionalInt r = OptionalInt.empty();
        boolean blockingRepair;

        Asked in(String other) {
            bucket = other;
            return this;
        }

        Asked prefix(String other) {
            prefix = Bytes.utf8(other);
            return this;
        }

        Asked between(String lowest, String above) {
            start = Bytes.utf8(lowest);
            end = Bytes.utf8(above);
            return this;
        }

        Asked after(String key) {
            after = Bytes.utf8(key);
            return this;
        }

        Asked reverse(boolean backwards) {
            reverse = backwards;
            return this;
        }

        Asked limit(int keys) {
            limit = keys;
            return this;
        }

        Asked keysOnly() {
            keysOnly = true;
            return this;
        }

        Asked countOnly() {
            countOnly = true;
            return this;
        }

        Asked at(Consistency level) {
            consistency = level;
            return this;
        }

        Asked r(int owners) {
            r = OptionalInt.of(owners);
            return this;
        }

        Asked blockingRepair() {
            blockingRepair = true;
            return this;
        }

        ClientQuery query() {
            return new ClientQuery(
                    bucket,
                    prefix,
                    start,
                    end,
                    reverse,
                    after,
                    limit,
                    keysOnly,
                    countOnly,
                    consistency,
                    r,
                    OptionalInt.empty(),
                    blockingRepair);
        }
    }

    final ManualCluster cluster;
    // The owners of the group, and the member that is none.
    final NodeId a;
    final NodeId b;
    final NodeId c;
    final NodeId d;

    /** The W of the following writes. */
    int w = 2;

    QueryWorld() {
        this(BucketType.LATEST);
    }

    QueryWorld(BucketType type) {
        this(bucket -> bucket.withType(type, 0));
    }

    QueryWorld(UnaryOperator<Bucket> settings) {
        this(settings, CoreNode.members(4));
    }

    QueryWorld(UnaryOperator<Bucket> settings, List<Member> members) {
        this(settings, members, Feature.LATEST_LEVEL);
    }

    /** Its queries pass deleted keys by their records, as all do while the owners differ. */
    static QueryWorld withoutSummaries() {
        return new QueryWorld(
                bucket -> bucket.withType(BucketType.LATEST, 0), CoreNode.members(4), Feature.OLDEST_LEVEL);
    }

    private QueryWorld(UnaryOperator<Bucket> settings, List<Member> members, int level) {
        this.cluster = new ManualCluster(
                RingState.of(SlotAllocator.initial(members, 3, 3), List.of(), level),
                Bucket.BlindWrites.OVERWRITE_SEEN,
                ONLY_FOR_RECOVERY,
                ReplicationConfig.DEFAULTS);
        Bucket bucket = settings.apply(new Bucket(
                        BUCKET,
                        BUCKET_ID,
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withSeparator(Bytes.utf8("/")));
        changeBuckets(catalog -> catalog.with(bucket));
        // Until all have found their disks complete and have their full shares.
        cluster.pass(Duration.ofSeconds(32));
        List<NodeId> owners = replica(new NodeId(1)).ownership().owners(key(GROUP), hash(GROUP));
        this.a = owners.get(0);
        this.b = owners.get(1);
        this.c = owners.get(2);
        this.d = members.stream()
                .map(Member::id)
                .filter(id -> !owners.contains(id))
                .findFirst()
                .orElseThrow();
        hold(message -> false);
    }

    void changeBuckets(UnaryOperator<BucketCatalog> change) {
        BucketCatalog present = cluster.committedRing()
                .buckets()
                .or(replica(new NodeId(1)).keyspace().buckets());
        cluster.commit(edit -> edit.buckets(change.apply(present)));
        cluster.allAdoptTheRing();
    }

    void dropBucket() {
        changeBuckets(catalog -> catalog.without(BUCKET_ID));
    }

    /** Holds these messages besides those of hints and exchanges, and delivers all others that wait. */
    void hold(Predicate<SimMessage> others) {
        cluster.releaseAllBut(message -> message.request() instanceof PeerRequest.AskHintCredits
                || message.request() instanceof PeerRequest.CompareRoots
                || others.test(message));
    }

    static Predicate<SimMessage> pagesAskedOf(NodeId owner) {
        return message -> message.isRequest()
                && message.request() instanceof PeerRequest.QueryPage
                && message.to().equals(owner);
    }

    LocalReplica replica(NodeId node) {
        return cluster.node(node).core().shard().replica();
    }

    static Key key(String key) {
        return new Key(BUCKET_ID, Bytes.utf8(key));
    }

    KeyHash hash(String key) {
        return replica(new NodeId(1)).keyspace().hash(key(key));
    }

    /** The keys of the group with these numbers, the last one included. */
    static List<String> keys(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(QueryWorld::name).toList();
    }

    static String name(int number) {
        String digits = Integer.toString(number);
        return GROUP + "0".repeat(6 - digits.length()) + digits;
    }

    long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }

    // ---- Writes and gets

    /** @param value null deletes */
    ClientWrite writing(Bytes key, String value, Bytes context, Duration life) {
        return new ClientWrite(
                BUCKET,
                key,
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.of(w),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null,
                false,
                life);
    }

    ClientWrite writing(String key, String value) {
        return writing(Bytes.utf8(key), value, Bytes.EMPTY, null);
    }

    ClientAnswer wrote(ClientWrite write) {
        return ClientCalls.answer(awaited(cluster.write(a, write)));
    }

    void put(List<String> keys, String value) {
        keys.forEach(key -> wrote(writing(key, value)));
    }

    void delete(List<String> keys) {
        put(keys, null);
    }

    /** Stores tombstones on all owners directly, which is much faster than as many deletes. */
    void bury(List<String> keys) {
        delete(keys.subList(0, 1));
        VersionedObject tombstone = new RecordCodec()
                .decode(cluster.node(a)
                        .storage
                        .content(Table.DATA)
                        .get(hash(keys.get(0)).toBytes()))
                .object();
        for (String key : keys.subList(1, keys.size())) {
            for (NodeId owner : List.of(a, b, c)) {
                var unused =
                        replica(owner).records().commit(hash(key), null, new StoredRecord(key(key), tombstone, null));
            }
        }
    }

    /** These nodes miss what happens meanwhile. */
    void without(List<NodeId> nodes, Runnable events) {
        nodes.forEach(node -> cluster.node(node).disconnect());
        events.run();
        nodes.forEach(node -> cluster.node(node).reconnect());
    }

    CompletableFuture<Result<ClientAnswer>> get(NodeId coordinator, String key) {
        OptionalInt none = OptionalInt.empty();
        ClientGet get = new ClientGet(BUCKET, Bytes.utf8(key), Consistency.DEFAULT, none, none, null);
        return awaited(
                cluster.node(coordinator).core().router().get(get, TIMEOUT).toCompletableFuture());
    }

    // ---- Queries

    CompletableFuture<Result<QueryAnswer>> begin(NodeId coordinator, Asked asked) {
        return begin(coordinator, asked, TIMEOUT);
    }

    CompletableFuture<Result<QueryAnswer>> begin(NodeId coordinator, Asked asked, Duration timeout) {
        return cluster.node(coordinator)
                .core()
                .router()
                .query(asked.query(), timeout)
                .toCompletableFuture();
    }

    /** Lets time pass until the operation has ended. */
    <T> CompletableFuture<T> awaited(CompletableFuture<T> operation) {
        cluster.pass(Duration.ZERO);
        for (long millis = 0; !operation.isDone() && millis <= TIMEOUT.toMillis(); millis += 10) {
            cluster.pass(Duration.ofMillis(10));
        }
        assertThat(operation).isCompleted();
        return operation;
    }

    QueryAnswer answer(CompletableFuture<Result<QueryAnswer>> query) {
        return awaited(query).join().match(answer -> answer, failure -> {
            throw new AssertionError("failed: " + failure);
        });
    }

    Failure failure(CompletableFuture<Result<QueryAnswer>> query) {
        return awaited(query)
                .join()
                .match(
                        answer -> {
                            throw new AssertionError("answered: " + answer);
                        },
                        failure -> failure);
    }

    QueryAnswer page(NodeId coordinator, Asked asked) {
        return answer(begin(coordinator, asked));
    }

    /** The keys of all pages, or of so many that the query cannot be advancing. */
    List<String> all(NodeId coordinator, Asked asked) {
        List<String> keys = new ArrayList<>();
        for (int pages = 0; pages == 0 || pages < MOST_PAGES && !asked.after.isEmpty(); pages++) {
            QueryAnswer page = page(coordinator, asked);
            keys.addAll(names(page));
            asked.after = page.resumeAfter();
        }
        return keys;
    }

    /** The sum of all pages. */
    long counted(NodeId coordinator, Asked asked) {
        long sum = 0;
        do {
            QueryAnswer page = page(coordinator, asked.countOnly());
            assertThat(page.keys()).isEmpty();
            sum += page.count();
            asked.after = page.resumeAfter();
        } while (!asked.after.isEmpty());
        return sum;
    }

    static List<String> names(QueryAnswer page) {
        return page.keys().stream().map(key -> key.key().utf8()).toList();
    }

    static List<String> values(ScannedKey key) {
        return key.siblings().stream().map(sibling -> sibling.value().utf8()).toList();
    }
}
