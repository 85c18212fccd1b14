package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * One key with its owners and two further members, at the latest level. It notes each copy of a value that any node ever stores. Hints wait until the
 * test lets them go, so an owner that misses a write stays behind.
 */
final class OfferWorld {
    static final String COPIES = "the copies of the write";
    static final Duration HEDGE = Duration.ofMillis(15);
    static final Duration TIMEOUT = Duration.ofMillis(2_100);

    final ManualCluster cluster;
    final List<NodeId> owners;
    // The first three owners. While all answer, b is the partner of a.
    final NodeId a;
    final NodeId b;
    final NodeId c;
    final List<NodeId> others = new ArrayList<>();

    // Of the following writes.
    Mode mode = Mode.STRICT;
    int w;
    Duration life;

    private final BucketType type;
    final Key key = new Key(3, Bytes.utf8("k"));
    private final KeyHash hash;
    private final Map<String, Set<Dot>> copies = new TreeMap<>();

    OfferWorld(BucketType type) {
        this(type, 3, Feature.LATEST_LEVEL);
    }

    OfferWorld(BucketType type, int n, int level) {
        this.type = type;
        this.w = n / 2 + 1;
        cluster =
                new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(n + 2), n, 3), List.of(), level));
        LocalReplica first = replica(new NodeId(1));
        var buckets =
                cluster.committedRing().buckets().or(first.keyspace().buckets()).with(MergingWorld.typed(type, n));
        cluster.commit(edit -> edit.buckets(buckets));
        cluster.allAdoptTheRing();
        hash = first.keyspace().hash(key);
        owners = first.ownership().owners(key, hash);
        a = owners.get(0);
        b = owners.get(1);
        c = owners.get(2);
        cluster.nodes().stream()
                .map(node -> node.id)
                .filter(id -> !owners.contains(id))
                .forEach(others::add);
        holdOnly(message -> false);
        cluster.pass(Duration.ofSeconds(3));
    }

    LocalReplica replica(NodeId node) {
        return cluster.node(node).core().shard().replica();
    }

    int slot() {
        return replica(a).ownership().slot(hash);
    }

    // ---- Messages

    /** Delivers the held messages, and holds those that match from now on. */
    void holdOnly(Predicate<SimMessage> which) {
        cluster.releaseAllBut(message -> {
            noteCopies();
            return message.request() instanceof PeerRequest.AskHintCredits || which.test(message);
        });
    }

    void release() {
        holdOnly(message -> false);
    }

    /** Delivers everything, hints too. */
    void settle() {
        cluster.heal();
        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(20));
    }

    static boolean isOffer(SimMessage message) {
        return message.isRequest() && message.request() instanceof PeerRequest.Offer;
    }

    static boolean answersOffer(SimMessage message) {
        return !message.isRequest() && message.request() instanceof PeerRequest.Offer;
    }

    static boolean isQuestionTo(NodeId node, SimMessage message) {
        return message.request() instanceof PeerRequest.FindCall && message.to().equals(node);
    }

    /** These nodes miss what is written meanwhile. */
    void without(List<NodeId> nodes, Runnable writes) {
        nodes.forEach(node -> cluster.node(node).disconnect());
        writes.run();
        nodes.forEach(node -> cluster.node(node).reconnect());
    }

    void isolate(NodeId... nodes) {
        cluster.isolate(Arrays.stream(nodes).map(NodeId::number).toArray(Integer[]::new));
    }

    /** Begins to move the place of that owner to the first other member, and stops when that may be the owner at any moment. */
    void beginFlip(NodeId from) {
        cluster.stopRegister(true);
        int slot = slot();
        cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, slot, owners.indexOf(from), from, others.get(0)));
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.node(from).core().shard().transfers().status().get(0).state())
                .isEqualTo(TransferStatus.State.FLIPPING);
    }

    /** Commits the flip. Only these nodes learn of it. */
    void flip(NodeId... informed) {
        cluster.commit(edit -> edit.finish(cluster.committedRing().moves().get(0)));
        for (NodeId node : informed) {
            cluster.node(node).adopt(cluster.committedRing());
        }
    }

    // ---- Clients

    /** A put, or an add to a set; null deletes. A retry is marked as an SDK does it. */
    ClientWrite request(String value, Bytes context, String id, int attempt) {
        ClientWrite write = new ClientWrite(
                MergingWorld.TYPED,
                key.bytes(),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.of(w),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8(id),
                attempt,
                mode,
                false,
                value == null ? null : life);
        if (type == BucketType.SET && value != null) {
            write = write.with(new Mutation.SetUpdate(List.of(Bytes.utf8(value)), List.of()));
        }
        return attempt > 1 ? write.withCallAge(1_000) : write;
    }

    /** The value also names the call. */
    ClientWrite attempt(int number, String value) {
        return request(value, Bytes.EMPTY, "call " + value, number);
    }

    ClientWrite swap(int number, String added, String removed) {
        return attempt(number, added)
                .with(new Mutation.SetUpdate(List.of(Bytes.utf8(added)), List.of(Bytes.utf8(removed))));
    }

    CompletableFuture<Result<ClientAnswer>> send(NodeId coordinator, ClientWrite write) {
        return ClientCalls.write(cluster, coordinator, write);
    }

    CompletableFuture<Result<ClientAnswer>> begin(NodeId coordinator, String value) {
        return send(coordinator, attempt(1, value));
    }

    CompletableFuture<Result<ClientAnswer>> repeat(NodeId coordinator, String value) {
        return send(coordinator, attempt(2, value));
    }

    /** Writes without a request id. */
    ClientAnswer put(NodeId coordinator, String value) {
        return ClientCalls.answer(send(coordinator, request(value, Bytes.EMPTY, "", 1)));
    }

    ClientAnswer get(NodeId coordinator, int r) {
        ClientGet get = new ClientGet(
                MergingWorld.TYPED, key.bytes(), Consistency.DEFAULT, OptionalInt.of(r), OptionalInt.empty(), null);
        var done = cluster.node(coordinator).core().router().get(get, null).toCompletableFuture();
        cluster.deliver();
        return ClientCalls.answer(done);
    }

    /** What a majority shows. */
    List<String> values(NodeId coordinator) {
        return ClientCalls.texts(get(coordinator, owners.size() / 2 + 1));
    }

    // ---- Evidence

    /** Null if the node has no record. */
    VersionedObject recordOf(NodeId node) {
        VersionedObject[] object = new VersionedObject[1];
        replica(node)
                .records()
                .read(
                        key,
                        hash,
                        lookup -> object[0] = lookup instanceof Lookup.Found found
                                ? found.record().object()
                                : null);
        return object[0];
    }

    private void noteCopies() {
        for (var node : cluster.nodes()) {
            VersionedObject object = node.isUp() && node.hasStarted() ? recordOf(node.id) : null;
            if (object != null) {
                object.siblings()
                        .forEach(sibling -> copies.computeIfAbsent(
                                        sibling.value().utf8(), value -> new TreeSet<>())
                                .add(sibling.dot()));
            }
        }
    }

    /** How many dots with that value were ever stored. */
    int copiesOf(String value) {
        noteCopies();
        return copies.getOrDefault(value, Set.of()).size();
    }

    void assertStoredOnce(String value) {
        assertThat(copiesOf(value)).as(COPIES).isEqualTo(1);
    }

    long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }
}
