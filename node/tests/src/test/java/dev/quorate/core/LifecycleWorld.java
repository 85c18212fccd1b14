package dev.quorate.core;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Four members and a node that may join, at level 3, with collection in seconds. The test raises the floor. Hints wait until it lets them go, so an owner
 * that misses a write stays behind.
 */
class LifecycleWorld {
    static final String KEY = "k";
    static final String SESSIONS = "sessions";
    static final Duration LONGEST_LIFE = Duration.ofMinutes(1);
    static final LifecycleConfig QUICK = new LifecycleConfig(
            Duration.ofSeconds(2),
            Duration.ofHours(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(8),
            Duration.ofDays(1),
            Duration.ofSeconds(2));

    final ManualCluster cluster;
    final String bucket;
    // The owners of the key, of which the first leads; the member that owns none of it; the node that may join.
    final NodeId a;
    final NodeId b;
    final NodeId c;
    final NodeId d;
    final NodeId e = new NodeId(5);

    LifecycleWorld() {
        this(Bucket.DEFAULT_NAME, QUICK);
    }

    LifecycleWorld(String bucket, int level) {
        this(bucket, QUICK, bucket(SESSIONS, 3, 3, (int) LONGEST_LIFE.toSeconds()), level);
    }

    LifecycleWorld(String bucket, LifecycleConfig times) {
        this(bucket, times, bucket(SESSIONS, 3, 3, (int) LONGEST_LIFE.toSeconds()));
    }

    /** @param third the bucket with the id 3 */
    LifecycleWorld(String bucket, LifecycleConfig times, Bucket third) {
        this(bucket, times, third, Feature.LATEST_LEVEL);
    }

    LifecycleWorld(String bucket, LifecycleConfig times, Bucket third, int level) {
        List<Member> members = CoreNode.members(5);
        this.bucket = bucket;
        this.cluster = new ManualCluster(
                RingState.of(SlotAllocator.initial(members.subList(0, 4), 3, 3), members.subList(4, 5), level));
        cluster.restartWith(times);
        changeBuckets(catalog -> catalog.with(third));
        List<NodeId> owners = replica(new NodeId(1)).ownership().owners(key(), hash());
        this.a = owners.get(0);
        this.b = owners.get(1);
        this.c = owners.get(2);
        this.d = members.stream()
                .map(Member::id)
                .filter(id -> !owners.contains(id))
                .findFirst()
                .orElseThrow();
        holdHintsAnd(message -> false);
    }

    static Bucket bucket(String name, int id, int n, int longestLifeSeconds) {
        return new Bucket(
                name,
                id,
                n,
                n / 2 + 1,
                n / 2 + 1,
                Bucket.BlindWrites.SIBLING,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY,
                0,
                longestLifeSeconds);
    }

    void changeBuckets(UnaryOperator<BucketCatalog> change) {
        BucketCatalog present = cluster.committedRing()
                .buckets()
                .or(replica(new NodeId(1)).keyspace().buckets());
        change(edit -> edit.buckets(change.apply(present)));
    }

    void change(UnaryOperator<RingEdit> change) {
        cluster.commit(change);
        cluster.allAdoptTheRing();
    }

    void holdHintsAnd(Predicate<SimMessage> others) {
        cluster.hold(message -> message.request() instanceof PeerRequest.AskHintCredits || others.test(message));
    }

    void deliverHints() {
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(20));
    }

    LocalReplica replica(NodeId node) {
        return cluster.node(node).core().shard().replica();
    }

    Key key() {
        return new Key(replica(new NodeId(1)).keyspace().bucket(bucket).id(), Bytes.utf8(KEY));
    }

    KeyHash hash() {
        return replica(new NodeId(1)).keyspace().hash(key());
    }

    // ---- Clients

    /** @param value null deletes */
    ClientWrite request(String key, String value, Bytes context, Duration life, Mode mode) {
        return new ClientWrite(
                bucket,
                Bytes.utf8(key),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                mode,
                false,
                life);
    }

    /** Returns the context of the answer. */
    Bytes put(String value, Duration life) {
        return ClientCalls.answer(ClientCalls.write(cluster, a, request(KEY, value, Bytes.EMPTY, life, Mode.STRICT)))
                .contextToken();
    }

    void delete(Bytes context) {
        ClientCalls.wrote(cluster, a, request(KEY, null, context, null, Mode.STRICT));
    }

    /** That owner misses what is written meanwhile. */
    void without(NodeId owner, Runnable writes) {
        cluster.node(owner).disconnect();
        writes.run();
        cluster.node(owner).reconnect();
    }

    CompletableFuture<Result<ClientAnswer>> get(NodeId coordinator, int r, Duration touch) {
        ClientGet get = new ClientGet(
                bucket, Bytes.utf8(KEY), Consistency.DEFAULT, OptionalInt.of(r), OptionalInt.empty(), null, touch);
        CompletableFuture<Result<ClientAnswer>> done =
                cluster.node(coordinator).core().router().get(get, null).toCompletableFuture();
        cluster.deliver();
        return done;
    }

    /** By all owners together. */
    List<String> values() {
        return ClientCalls.values(get(a, 3, null));
    }

    // ---- Peers

    /** What a coordinator that reads this node now could send later, as a repair. */
    PeerRequest.Replicate copyFrom(NodeId node) {
        StoredRecord record = new RecordCodec()
                .decode(cluster.node(node).storage.content(Table.DATA).get(hash().toBytes()));
        return PeerRequest.Replicate.of(
                key(),
                record.object(),
                PeerRequest.Cause.READ_REPAIR,
                cluster.committedRing().version().packed());
    }

    List<PeerReply> send(NodeId to, PeerRequest request) {
        List<PeerReply> replies = new ArrayList<>();
        cluster.node(to)
                .core()
                .router()
                .onPeerRequest(to.equals(c) ? a : c, request, Duration.ofSeconds(2), replies::add);
        cluster.deliver();
        return replies;
    }

    // ---- A collection

    /** Lets what has ended ripen, so that the leader asks its first question and waits for the floor. */
    void askFirstQuestion() {
        cluster.pass(Duration.ofSeconds(6));
    }

    /** Lets what has ended ripen, and the leader wait in vain for an answer to its first poll. It then sends its keys. */
    void letPollExpire() {
        for (int step = 0; step < 300 && cluster.node(a).count("tombstones_polls_expired_total") == 0; step++) {
            cluster.pass(Duration.ofMillis(100));
        }
        cluster.pass(Duration.ofMillis(100));
    }

    void nextRing() {
        change(edit -> edit);
    }

    /** Raises the floor to the present ring, and lets the run end. */
    void raiseFloor() {
        long version = cluster.committedRing().version().packed();
        change(edit -> edit.floor(version));
        cluster.pass(Duration.ofSeconds(4));
    }

    void collect() {
        askFirstQuestion();
        nextRing();
        raiseFloor();
    }

    /** On all nodes together. */
    int entries(Table table) {
        return cluster.nodes().stream()
                .mapToInt(node -> node.storage.content(table).size())
                .sum();
    }
}
