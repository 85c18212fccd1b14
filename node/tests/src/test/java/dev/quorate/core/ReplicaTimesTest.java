package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A slow operation says when each replica answered. */
class ReplicaTimesTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId THIRD = new NodeId(3);

    private ManualCluster cluster;

    private void start(int nodes) {
        cluster = new ManualCluster(nodes, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        cluster.nodes().forEach(node -> node.core().shard().replica().slowFrom(Duration.ofMillis(50)));
    }

    private CompletableFuture<Result<ClientAnswer>> put(NodeId coordinator) {
        return cluster.write(coordinator, ManualCluster.put("k", "v", Bytes.EMPTY));
    }

    private static String times(CompletableFuture<Result<ClientAnswer>> outcome) {
        assertThat(outcome).isDone();
        return outcome.join()
                .match(
                        answer -> answer.report().replicaTimes(),
                        failure -> failure.details().getOrDefault(Failure.REPLICA_TIMES, ""));
    }

    @Test
    void aFastOperationHasNoTimes() {
        start(3);
        var put = put(FIRST);
        cluster.deliver();
        assertThat(times(put)).isEmpty();
    }

    @Test
    void aSlowReadNamesTheSlowOwner() {
        start(3);
        cluster.hold(message -> message.to().equals(THIRD));
        var get = cluster.get(FIRST, "k", 3);
        cluster.pass(Duration.ofMillis(700));
        cluster.releaseAll();
        assertThat(times(get)).isEqualTo("n1 <1 ms, n2 <1 ms, n3 700 ms");
    }

    @Test
    void aWriteThatFailsNamesTheOwnersThatDidNotAnswer() {
        start(3);
        cluster.hold(message -> !message.to().equals(FIRST));
        var put = put(FIRST);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(times(put).split(", "))
                .as("the coordinator has only waited for a partner")
                .containsExactlyInAnyOrder("n2 no answer", "n3 no answer");
    }

    @Test
    void aForwardedWriteHasTheTimesOfItsCoordinator() {
        start(4);
        NodeId other = cluster.nodes().stream()
                .map(node -> node.id)
                .filter(id -> !cluster.owners("k").contains(id))
                .findFirst()
                .orElseThrow();
        cluster.hold(message -> message.isRequest() && !message.from().equals(other));
        var put = put(other);
        cluster.pass(Duration.ofMillis(60));
        cluster.releaseAll();
        assertThat(times(put)).matches("n. <1 ms, n. 60 ms, n. no answer");
    }
}
