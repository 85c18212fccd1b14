package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.attempts.Attempts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class OverloadedNodesTest {
    private static final int PUTS = 3000;

    @Test
    void callsKeepTheirPlaceWhileAllNodesHaveQueues() throws Exception {
        try (FakeCluster cluster = new FakeCluster(2);
                QuorateClient client =
                        cluster.builder().attemptTimeout(Duration.ofMillis(200)).build()) {
            CompletableFuture<Void> allQueued = new CompletableFuture<>();
            for (FakeNode node : cluster.nodes) {
                node.readsRequests = false;
                node.greetsAfter = allQueued;
            }
            ClientProbe probe = new ClientProbe(client);
            Bucket<byte[]> bucket = client.bucket("default");
            WriteOptions halfASecond = WriteOptions.DEFAULT.withTimeout(Duration.ofMillis(500));
            List<CompletableFuture<?>> puts = new ArrayList<>();
            for (int i = 0; i < PUTS; i++) {
                puts.add(bucket.putAsync(Bucket.utf8("k" + i), new byte[9000], halfASecond));
            }
            probe.awaitCalls(PUTS, call -> call.attempts.state() == Attempts.State.OPEN);
            allQueued.complete(null);
            cluster.nodes.forEach(node -> probe.awaitNode(node.address(), at -> at.connection.isBackedUp()));

            for (int step = 0; step < 5; step++) {
                cluster.time.advance(Duration.ofMillis(100));
                // The nodes are busy, not silent.
                cluster.nodes.forEach(FakeNode::tellEpoch);
                cluster.nodes.forEach(probe::awaitMessage);
            }

            assertThat(puts).allMatch(CompletableFuture::isDone);
            assertThat(client.counters().retries()).isLessThan(PUTS / 10);
        }
    }
}
