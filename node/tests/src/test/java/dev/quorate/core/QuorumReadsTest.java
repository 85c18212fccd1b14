package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.delete;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.Inspection;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which owners a read asks, what it answers, and what it repairs. */
class QuorumReadsTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @Test
    void aMissingKeyIsAnAnswer() {
        ClientAnswer missing = answer(get(cluster, first, 3));
        assertThat(missing.siblings()).isEmpty();
        assertThat(missing.report().acknowledged()).hasSize(3);
    }

    @Test
    void aDeletedKeyIsAnAnswerWithContext() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        wrote(cluster, first, delete("k", Bytes.EMPTY));
        ClientAnswer deleted = answer(get(cluster, second, 3));
        assertThat(deleted.siblings()).isEmpty();
        assertThat(deleted.contextToken().isEmpty()).isFalse();
    }

    @Test
    void aReadRepairsAStaleReplicaAfterTheAnswer() {
        cluster.node(third).disconnect();
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.node(third).reconnect();
        assertThat(values(get(cluster, third, 3))).containsExactly("v");
        assertThat(cluster.node(third).count("read_repairs_total")).isEqualTo(1);
        cluster.node(first).disconnect();
        cluster.node(second).disconnect();
        assertThat(values(get(cluster, third, 1))).containsExactly("v");
    }

    @Test
    void aSlowOwnerIsHedged() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.hold(message -> message.to().equals(second));
        CompletableFuture<Result<ClientAnswer>> read = cluster.get(first, "k", 2);
        cluster.pass(Duration.ofMillis(50));
        assertThat(answer(read).report().acknowledged()).containsExactly(first, third);
        assertThat(cluster.node(first).count("reads_hedged_total")).isEqualTo(1);
    }

    @Test
    void aReadPrefersOwnersThatHaveBeenUpForLong() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(40));
        assertThat(answer(get(cluster, first, 2)).report().acknowledged()).containsExactlyInAnyOrder(first, second);

        cluster.node(second).pause();
        assertThat(cluster.get(first, "k", 2)).isNotDone();
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(second).resume();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(first).core().router().peers().reachable(second))
                .isTrue();
        assertThat(answer(get(cluster, first, 2)).report().acknowledged()).containsExactlyInAnyOrder(first, third);
        assertThat(answer(get(cluster, first, 3)).report().acknowledged())
                .as("when all are needed")
                .hasSize(3);

        cluster.pass(Duration.ofSeconds(33));
        assertThat(answer(get(cluster, first, 2)).report().acknowledged()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void inspectShowsStaleReplicas() {
        cluster.node(third).disconnect();
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.node(third).reconnect();
        var inspection = cluster.node(first)
                .core()
                .router()
                .inspect("", Bytes.utf8("k"), null)
                .toCompletableFuture();
        cluster.deliver();
        var owners = inspection.join().match(list -> list, failure -> List.<Inspection>of());
        assertThat(owners).hasSize(3);
        assertThat(owners.stream().filter(owner -> owner.behind()).map(owner -> owner.node()))
                .containsExactly(third);
    }

    @Test
    void aFinishedReadAsksNoFurtherReplica() {
        ManualCluster five = new ManualCluster(5, 5, BlindWrites.OVERWRITE_SEEN);
        NodeId owner = five.owners("k").get(0);
        List<NodeId> asked = new ArrayList<>();
        five.hold(message -> {
            asked.add(message.to());
            return true;
        });
        CompletableFuture<Result<ClientAnswer>> read = five.get(owner, "k", 2);
        five.pass(Duration.ofSeconds(5));
        assertThat(failure(read).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(asked).as("one to reach R, one hedge").hasSize(2);
    }
}
