package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.delete;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.ifAbsent;
import static dev.quorate.core.ClientCalls.texts;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Requests that break a limit or a precondition. */
class RefusedRequestsTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);

    @Test
    void theContextOfAnAbsentKeyMayBeSentWithIfAbsent() {
        Bytes nothing = answer(get(cluster, first, 3)).contextToken();
        ClientWrite ifAbsent = ifAbsent("k", "v", nothing);
        wrote(cluster, first, ifAbsent);
        assertThat(failure(ClientCalls.write(cluster, first, ifAbsent)).kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void aBlindPutIsRefusedIfTheBucketSaysSo() {
        ManualCluster strict = new ManualCluster(1, 1, BlindWrites.REJECT);
        assertThat(failure(strict.write(new NodeId(1), ManualCluster.put("k", "a", Bytes.EMPTY)))
                        .kind())
                .isEqualTo(Failure.Kind.CONTEXT_REQUIRED);
    }

    @Test
    void badInputIsRefusedWithItsNumbers() {
        assertThat(failure(cluster.write(first, ManualCluster.put("", "v", Bytes.EMPTY)))
                        .kind())
                .isEqualTo(Failure.Kind.KEY_EMPTY);
        assertThat(failure(cluster.write(first, ManualCluster.put("k".repeat(2049), "v", Bytes.EMPTY)))
                        .details())
                .containsEntry("bytes", "2049")
                .containsEntry("limit", "2048");
        assertThat(failure(cluster.write(first, ManualCluster.put("k", "v".repeat(10_240), Bytes.EMPTY)))
                        .details())
                .containsEntry("bytes", "10241")
                .containsEntry("limit", "10240");
        Failure tooManyReplicas = failure(cluster.get(first, "k", 4));
        assertThat(tooManyReplicas.kind()).isEqualTo(Failure.Kind.QUORUM_INVALID);
        assertThat(tooManyReplicas.details()).containsEntry("r", "4").containsEntry("n", "3");
        Failure unknownBucket = failure(cluster.node(first)
                .core()
                .router()
                .get(
                        new ClientGet(
                                "carts",
                                Bytes.utf8("k"),
                                Consistency.ONE,
                                OptionalInt.empty(),
                                OptionalInt.empty(),
                                null),
                        null)
                .toCompletableFuture());
        assertThat(unknownBucket.kind()).isEqualTo(Failure.Kind.BUCKET_NOT_FOUND);
        assertThat(unknownBucket.details()).containsEntry("buckets", "careful,default");
    }

    @Test
    void aContextOfAnotherKeyIsRefused() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        Bytes ofK = answer(get(cluster, first, 0)).contextToken();
        assertThat(failure(cluster.write(first, ManualCluster.put("other", "v", ofK)))
                        .kind())
                .isEqualTo(Failure.Kind.CONTEXT_INVALID);
    }

    @Test
    void tooManySiblingsAreRefusedUntilTheyAreMerged() {
        ManualCluster siblings = new ManualCluster(1, 1, BlindWrites.SIBLING);
        NodeId only = new NodeId(1);
        for (int i = 0; i < 32; i++) {
            answer(siblings.write(only, ManualCluster.put("k", "v" + i, Bytes.EMPTY)));
        }
        assertThat(failure(siblings.write(only, ManualCluster.put("k", "one more", Bytes.EMPTY)))
                        .kind())
                .isEqualTo(Failure.Kind.TOO_MANY_SIBLINGS);
        Bytes all = answer(siblings.get(only, "k", 1)).contextToken();
        answer(siblings.write(only, ManualCluster.put("k", "merged", all)));
        assertThat(texts(answer(siblings.get(only, "k", 1)))).containsExactly("merged");
    }

    @Test
    void ifAbsentIsRefusedIfThereIsAValue() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        assertThat(failure(ClientCalls.write(cluster, first, ifAbsent("k", "w")))
                        .kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void ifAbsentCreatesAKeyWhereBlindWritesAreRefused() {
        ManualCluster strict = new ManualCluster(1, 1, BlindWrites.REJECT);
        NodeId only = new NodeId(1);
        answer(strict.write(only, ifAbsent("k", "v")));
        assertThat(failure(strict.write(only, ifAbsent("k", "w"))).kind()).isEqualTo(Failure.Kind.PRECONDITION_FAILED);
        Bytes read = answer(strict.get(only, "k", 1)).contextToken();
        answer(strict.write(only, delete("k", read)));
        answer(strict.write(only, ifAbsent("k", "again")));
        assertThat(texts(answer(strict.get(only, "k", 1)))).containsExactly("again");
    }
}
