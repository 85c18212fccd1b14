package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Five nodes with many slots, two of which are dead. So some records have no majority, while all owners of their keys are alive. */
class DeadRecordOwnersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Test
    void aTransactionWhoseRecordHasNoMajorityLocksNoKey() {
        ManualCluster cluster = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(5), 3, 5)));
        NodeId coordinator = new NodeId(1);
        LocalReplica replica = cluster.node(coordinator).core().shard().replica();
        Bucket bucket = MergingWorld.typed(BucketType.LINEARIZABLE, 3);
        var buckets = cluster.committedRing()
                .buckets()
                .or(replica.keyspace().buckets())
                .with(bucket);
        cluster.commit(edit -> edit.buckets(buckets));
        cluster.allAdoptTheRing();
        Stream.of(4, 5).forEach(number -> cluster.node(new NodeId(number)).crash());
        cluster.pass(Duration.ofSeconds(3));
        List<Bytes> keys = IntStream.range(0, 200)
                .mapToObj(number -> new Key(bucket.id(), Bytes.utf8("k" + number)))
                .filter(key ->
                        replica.ownership().owners(key, replica.keyspace().hash(key)).stream()
                                        .filter(replica.node()::reachable)
                                        .count()
                                >= 2)
                .map(Key::bytes)
                .limit(30)
                .toList();
        Router router = cluster.node(coordinator).core().router();

        var calls = keys.stream()
                .map(key -> new KeyAction(
                        bucket.name(),
                        key,
                        KeyCondition.NONE,
                        ClientTransaction.write(bucket.name(), key, key, null, null, null)))
                .map(put -> router.transact(new ClientTransaction(List.of(put), false, "", put.key(), 0), TIMEOUT)
                        .toCompletableFuture())
                .toList();
        cluster.pass(TIMEOUT.multipliedBy(2));
        var gets = keys.stream()
                .map(key -> new ClientGet(
                        bucket.name(), key, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null))
                .map(get -> router.get(get, TIMEOUT).toCompletableFuture())
                .toList();
        cluster.pass(TIMEOUT.multipliedBy(2));

        gets.forEach(TransactionWorld::answerOf);
        assertThat(calls)
                .extracting(call -> call.join()
                        .match(answer -> "committed", failure -> failure.kind().name()))
                .containsOnly("committed", "NOT_ENOUGH_REPLICAS_ALIVE");
    }
}
