package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.delete;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.withW;
import static dev.quorate.core.ClientCalls.write;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.storage.Storage;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Writes and merges that find a full disk. */
class FullDiskTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @Test
    void fullDisksRefusePutsBeforeTheyAreMinted() {
        cluster.node(first).storage.refuse(Storage.Pressure.STORAGE_FULL);
        cluster.node(second).storage.refuse(Storage.Pressure.STORAGE_FULL);
        cluster.node(third).disconnect();
        assertThat(failure(write(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY)))
                        .kind())
                .isEqualTo(Failure.Kind.STORAGE_FULL);
        cluster.node(second).storage.refuse(null);
        assertThat(values(get(cluster, second, 1))).isEmpty();
    }

    @Test
    void anOwnerWithAFullDiskForwardsWrites() {
        cluster.node(first).storage.refuse(Storage.Pressure.STORAGE_FULL);
        ClientAnswer written = answer(write(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY)));
        assertThat(written.report().coordinator()).isNotEqualTo(first);
        assertThat(written.report().acknowledged()).containsExactlyInAnyOrder(second, third);
    }

    @Test
    void theRetryOfAForwardedWriteFollowsItThoughTheDiskHasRoomAgain() {
        cluster.node(first).storage.refuse(Storage.Pressure.STORAGE_FULL);
        ClientAnswer written = answer(write(cluster, first, ClientCalls.identified("k", "v", "id-1", 1)));
        cluster.node(first).storage.refuse(null);

        ClientAnswer retried = answer(write(cluster, first, ClientCalls.identified("k", "v", "id-1", 2)));

        assertThat(retried.report().coordinator()).isEqualTo(written.report().coordinator());
        assertThat(values(get(cluster, first, 3))).containsExactly("v");
    }

    @Test
    void theRetryOfAWriteThatAllOwnersRefusedStaysWithItsOwner() {
        cluster.owners("k").forEach(owner -> cluster.node(owner).storage.refuse(Storage.Pressure.STORAGE_FULL));
        assertThat(failure(write(cluster, first, ClientCalls.identified("k", "v", "id-1", 1)))
                        .kind())
                .isEqualTo(Failure.Kind.STORAGE_FULL);
        cluster.owners("k").forEach(owner -> cluster.node(owner).storage.refuse(null));

        ClientAnswer retried = answer(write(cluster, first, ClientCalls.identified("k", "v", "id-1", 2)));

        assertThat(retried.report().coordinator()).isEqualTo(first);
    }

    @Test
    void aWriteThatWaitedIsForwardedIfTheDiskFilledUpMeanwhile() {
        // Rule A5: a batch committed in spite of a refusal might find no room in the log.
        TestStorage storage = cluster.node(first).storage;
        storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY));
        storage.refuse(Storage.Pressure.STORAGE_FULL);
        storage.releaseReads();
        cluster.deliver();
        assertThat(answer(put).report().acknowledged()).containsExactlyInAnyOrder(second, third);
        storage.refuse(null);
        assertThat(values(get(cluster, first, 1))).isEmpty();
    }

    @Test
    void aMergeThatWaitedIsRefusedIfTheDiskFilledUpMeanwhile() {
        TestStorage storage = cluster.node(second).storage;
        storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, withW("k", "v", "id-1", 1, 3));
        cluster.deliver();
        storage.refuse(Storage.Pressure.STORAGE_FULL);
        storage.releaseReads();
        cluster.deliver();
        assertThat(failure(put).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        storage.refuse(null);
        assertThat(values(get(cluster, second, 1))).isEmpty();
    }

    @Test
    void aNodeWithAFullDiskAcceptsMissedDeletions() {
        wrote(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.node(third).storage.fill(true);
        cluster.node(third).disconnect();
        wrote(cluster, first, delete("k", Bytes.EMPTY));
        cluster.node(third).reconnect();
        assertThat(values(get(cluster, third, 1))).containsExactly("v");
        cluster.pass(Duration.ofSeconds(15));
        assertThat(values(get(cluster, third, 1))).isEmpty();
    }
}
