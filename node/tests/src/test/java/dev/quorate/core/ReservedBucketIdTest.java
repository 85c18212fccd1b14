package dev.quorate.core;

import static dev.quorate.core.TransactionWorld.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.TransactionBuckets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An early release let a bucket take an id that transactions need (rules.md U8). */
class ReservedBucketIdTest {
    @Test
    void aClusterThatHasUsedSuchAnIdRefusesTransactionsAndTakesPlainWrites() {
        TransactionWorld world = new TransactionWorld();
        int reserved = TransactionBuckets.idFor(3);
        List<Bucket> buckets = List.copyOf(
                world.nodes.node(1).core().shard().replica().keyspace().buckets());
        world.nodes.change(edit -> edit.buckets(new BucketCatalog(buckets, List.of(reserved))), 1, 2, 3, 4, 5);

        Failure refusal = failureOf(world.commit(ConsensusWorld.D, "transfer", TransactionWorld.TRANSFER));

        assertThat(refusal.kind()).isEqualTo(Failure.Kind.NOT_BUILT);
        assertThat(refusal.details().get("cause")).contains("bucket id " + reserved);
        world.write(TransactionWorld.put("x", "11"));
    }
}
