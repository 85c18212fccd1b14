package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** A {@link LifecycleWorld} whose key is in a bucket of the type latest, counter or set. */
final class MergingWorld extends LifecycleWorld {
    static final String TYPED = "typed";

    /** The W of the following writes. */
    int w = 2;

    /** Counters are folded however few shares they have. */
    MergingWorld(BucketType type) {
        this(type, QUICK.withUnfoldedShares(0));
    }

    MergingWorld(BucketType type, LifecycleConfig times) {
        super(TYPED, times, typed(type, 3));
    }

    MergingWorld(BucketType type, int level) {
        super(TYPED, QUICK, typed(type, 3), level);
    }

    static Bucket typed(BucketType type, int n) {
        int majority = n / 2 + 1;
        return new Bucket(
                        TYPED,
                        3,
                        n,
                        majority,
                        majority,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(type, 0);
    }

    /** @param value null deletes */
    ClientWrite writing(String value, Duration life) {
        return writing(value, life, Bytes.EMPTY, "", 1);
    }

    ClientWrite writing(String value, Duration life, Bytes context, String requestId, int attempt) {
        return new ClientWrite(
                TYPED,
                Bytes.utf8(KEY),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.of(w),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8(requestId),
                attempt,
                null,
                false,
                life);
    }

    ClientWrite incrementing(long amount, Duration life) {
        return writing("", life).with(new Mutation.Increment(amount));
    }

    ClientWrite updating(List<String> add, List<String> remove, Duration life) {
        return writing("", life)
                .with(new Mutation.SetUpdate(
                        add.stream().map(Bytes::utf8).toList(),
                        remove.stream().map(Bytes::utf8).toList()));
    }

    ClientAnswer wrote(NodeId coordinator, ClientWrite write) {
        return ClientCalls.answer(ClientCalls.write(cluster, coordinator, write));
    }

    Failure refused(NodeId coordinator, ClientWrite write) {
        return ClientCalls.failure(ClientCalls.write(cluster, coordinator, write));
    }

    void putAt(NodeId coordinator, String value) {
        wrote(coordinator, writing(value, null));
    }

    void deleteAt(NodeId coordinator) {
        putAt(coordinator, null);
    }

    long increment(NodeId coordinator, long amount) {
        return wrote(coordinator, incrementing(amount, null)).number();
    }

    void add(NodeId coordinator, String item) {
        wrote(coordinator, updating(List.of(item), List.of(), null));
    }

    void remove(NodeId coordinator, String item) {
        wrote(coordinator, updating(List.of(), List.of(item), null));
    }

    /** That node is cut off meanwhile, and writes need one copy. */
    void apart(NodeId node, Runnable writes) {
        cluster.isolate(node.number());
        w = 1;
        writes.run();
        w = 2;
        cluster.heal();
    }

    void restart(NodeId node) {
        cluster.node(node).start();
        cluster.deliver();
    }

    /** Moves all wall clocks forward. */
    void skip(Duration time) {
        cluster.nodes().forEach(node -> node.clockAhead = node.clockAhead.plus(time));
    }

    /** Raises the floor above all shares. No time passes. */
    void ageShares() {
        nextRing();
        long version = cluster.committedRing().version().packed();
        change(edit -> edit.floor(version));
    }

    /** A whole run, whose last step does not reach that node. */
    void collectExceptAt(NodeId node) {
        holdHintsAnd(message ->
                message.request() instanceof PeerRequest.Collect && message.to().equals(node));
        collect();
    }

    int shares(NodeId node) {
        return copyFrom(node).object().counter().added().shares().size();
    }

    List<ClientScan.ScannedKey> scan(ClientScan.Detail detail) {
        return scan(detail, KeyHash.LOWEST, KeyHash.HIGHEST);
    }

    List<ClientScan.ScannedKey> scan(ClientScan.Detail detail, KeyHash first, KeyHash last) {
        ClientScan scan = new ClientScan(
                TYPED, Bytes.EMPTY, detail, first, last, 10, Bytes.EMPTY, Consistency.ALL, OptionalInt.empty());
        var page = cluster.node(d).core().router().scan(scan, null).toCompletableFuture();
        cluster.pass(Duration.ofMillis(100));
        assertThat(page).isCompleted();
        return page.join().match(ClientScan.ScanAnswer::keys, failure -> {
            throw new AssertionError(failure);
        });
    }
}
