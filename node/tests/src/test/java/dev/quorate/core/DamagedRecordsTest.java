package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.texts;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.withW;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A replica whose record fails its checksum. */
class DamagedRecordsTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);

    @Test
    void aDamagedRecordIsNeitherReadNorMergedAndIsRestoredFromOthers() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(first).storage.damageData();
        assertThat(values(get(cluster, first, 2))).containsExactly("v");
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(first).count("records_rescued_total")).isEqualTo(1);
        assertThat(values(get(cluster, first, 1))).containsExactly("v");
    }

    @Test
    void anOwnerWithADamagedRecordForwardsWrites() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(first).storage.damageData();
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, ManualCluster.put("k", "w", Bytes.EMPTY));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(answer(put).report().coordinator()).isNotEqualTo(first);
        assertThat(values(get(cluster, second, 2))).contains("w");
    }

    @Test
    void theOnlyReplicaReportsThatItsRecordIsDamaged() {
        ManualCluster one = new ManualCluster(1, 1, BlindWrites.OVERWRITE_SEEN);
        NodeId only = new NodeId(1);
        begun(one.write(only, ManualCluster.put("k", "v", Bytes.EMPTY)));
        one.node(only).storage.damageData();
        assertThat(failure(one.get(only, "k", 1)).kind()).isEqualTo(Failure.Kind.RECORD_CORRUPT);
        assertThat(failure(one.write(only, ManualCluster.put("k", "w", Bytes.EMPTY)))
                        .kind())
                .isEqualTo(Failure.Kind.RECORD_CORRUPT);
    }

    @Test
    void aDamagedRecordIsNotReplacedBeforeTheOtherOwnerAnswers() {
        ManualCluster five = new ManualCluster(5, 5, BlindWrites.OVERWRITE_SEEN);
        for (int number = 3; number <= 5; number++) {
            five.node(number).disconnect();
        }
        CompletableFuture<Result<ClientAnswer>> put = five.write(new NodeId(1), withW("k", "v", "", 1, 2));
        five.deliver();
        assertThat(answer(put).report().acknowledged()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2));
        five.node(2).disconnect();
        five.node(1).storage.damageData();
        for (int number = 3; number <= 5; number++) {
            five.node(number).reconnect();
        }
        begun(five.get(new NodeId(1), "k", 4));
        five.deliver();
        assertThat(five.node(1).count("records_rescued_total")).isZero();
        five.node(2).reconnect();
        begun(five.get(new NodeId(1), "k", 4));
        five.deliver();
        assertThat(five.node(1).count("records_rescued_total")).isEqualTo(1);
        CompletableFuture<Result<ClientAnswer>> read = five.get(new NodeId(1), "k", 1);
        five.deliver();
        assertThat(texts(answer(read))).containsExactly("v");
    }

    @Test
    void aDamagedRecordIsRestoredEvenIfFewerThanROthersExist() {
        ManualCluster two = new ManualCluster(2, 2, BlindWrites.OVERWRITE_SEEN);
        NodeId owner = two.owners("k").get(0);
        begun(two.write(owner, ManualCluster.put("k", "v", Bytes.EMPTY)));
        two.pass(Duration.ofSeconds(1));
        two.node(owner).storage.damageData();
        begun(two.get(owner, "k", 1));
        two.pass(Duration.ofSeconds(1));
        assertThat(two.node(owner).count("records_rescued_total")).isEqualTo(1);
        CompletableFuture<Result<ClientAnswer>> read = two.get(owner, "k", 2);
        two.deliver();
        assertThat(values(read)).containsExactly("v");
    }
}
