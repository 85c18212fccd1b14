package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A node notices by itself that it starts from a snapshot of its latest run, and takes no crash for that. */
class RolledBackDiskTest {
    private static final Duration GOSSIP = Duration.ofSeconds(10);

    private final ManualCluster cluster =
            new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.DEFAULTS);
    private final ManualCluster.Node node = cluster.node(1);

    RolledBackDiskTest() {
        cluster.pass(Duration.ofMinutes(1));
    }

    private void put(String value) {
        ClientCalls.wrote(cluster, cluster.node(2).id, ManualCluster.put("k", value, Bytes.EMPTY));
    }

    private void rollBackPastAWrite() {
        put("old");
        Runnable rollBack = node.storage.imageOfDisk();
        // More than a start writes to the log.
        for (int i = 0; i < 20; i++) {
            put("new");
        }
        cluster.pass(GOSSIP);
        rollBack.run();
    }

    private void startAndAsk() {
        node.start();
        ask();
    }

    private void ask() {
        var asked = node.core().checkForOldCopy().toCompletableFuture();
        cluster.deliver();
        assertThat(asked).isCompleted();
    }

    private boolean recovers() {
        return node.core().shard().replica().recovering().mayLack(KeyHash.LOWEST);
    }

    @Test
    void aSnapshotRecoversAndShowsNoOldValue() {
        rollBackPastAWrite();
        startAndAsk();

        assertThat(recovers()).isTrue();
        assertThat(ClientCalls.values(ClientCalls.get(cluster, node.id, 1))).containsExactly("new");
    }

    /** As damage to the end of the log does, which the replay takes for an interrupted write. */
    @Test
    void theLossOfOneWriteThatPeersHaveHeardOfIsFound() {
        put("old");
        Runnable loseTheLastWrite = node.storage.imageOfDisk();
        put("new");
        cluster.pass(GOSSIP);
        loseTheLastWrite.run();
        startAndAsk();

        assertThat(recovers()).isTrue();
    }

    @Test
    void aCrashThatLosesUnsyncedWritesIsNoRollback() {
        put("old");
        node.storage.holdSyncs();
        put("new");
        cluster.pass(GOSSIP);
        node.kill();
        node.storage.sync();
        startAndAsk();
        put("newer");
        cluster.pass(GOSSIP);

        assertThat(node.said).doesNotContain("shorter log");
        assertThat(recovers()).isFalse();
    }

    private void runOnASnapshotWithoutGettingAnswers() {
        rollBackPastAWrite();
        cluster.lose(message -> !message.isRequest() && message.to().equals(node.id));
        node.start();
        cluster.pass(GOSSIP);
        assertThat(node.said).doesNotContain("shorter log");

        cluster.heal();
    }

    @Test
    void peersKeepTheEvidenceUntilTheNodeHasHeardIt() {
        runOnASnapshotWithoutGettingAnswers();
        startAndAsk();

        assertThat(node.said).containsOnlyOnce("shorter log");
    }

    @Test
    void aNodeThatStartedWithoutPeersFindsOutLater() {
        runOnASnapshotWithoutGettingAnswers();
        cluster.pass(GOSSIP);

        assertThat(node.said).containsOnlyOnce("shorter log");
    }

    @Test
    void peersKeepTheEvidenceUntilTheRecoveryIsDurable() {
        rollBackPastAWrite();
        node.start();
        node.storage.holdSyncs();
        ask();
        cluster.pass(GOSSIP);
        node.kill();
        node.storage.sync();
        startAndAsk();

        assertThat(recovers()).isTrue();
    }

    @Test
    void theNextStartDoesNotFindTheSameRollback() {
        rollBackPastAWrite();
        startAndAsk();
        cluster.pass(GOSSIP);
        startAndAsk();

        assertThat(node.said).doesNotContain("shorter log");
    }

    @Test
    @WithMistakes
    void tellingAPeerBeforeItsAnswerIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "A25_A_PEER_IS_TOLD_BEFORE_ITS_ANSWER", this::peersKeepTheEvidenceUntilTheNodeHasHeardIt))
                .hasMessageContaining("shorter log");
    }

    @Test
    @WithMistakes
    void tellingAPeerBeforeTheSyncIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "A25_A_PEER_IS_TOLD_BEFORE_THE_SYNC", this::peersKeepTheEvidenceUntilTheRecoveryIsDurable))
                .hasMessageContaining("to be true");
    }
}
