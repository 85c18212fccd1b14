package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.detail;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.rpc.RetryInfo;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceFutureStub;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node does when it is asked for many times what it takes, whatever the speed of the machine. */
class OverloadTest {
    private static final int TAKEN_AT_ONCE = 8;
    private static final int STORM = 800;
    private static final String VALUE = "v".repeat(9_000);

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "4, true"})
    @Tag("full")
    void eachWriteIsStoredOrRefusedAndAfterwardsNoneIsRefused(int loops, boolean shortcut, @TempDir Path folder)
            throws Exception {
        String limits = "loops: " + loops + "\nlimits: {operations: " + TAKEN_AT_ONCE * loops + ", unaryShortcut: "
                + shortcut + "}\n";
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 1, limits)) {
            // All writes fit into one segment. A slow disk would refuse some while it prepares the next.
            nodes.startAll(number -> nodes.yaml(number).replace("logSegment: 4MiB", "logSegment: 12MiB"));
            nodes.awaitReady();
            List<KvServiceFutureStub> clients = Stream.generate(
                            () -> nodes.channel(nodes.node(1).clientAddress()))
                    .limit(4)
                    .map(KvServiceGrpc::newFutureStub)
                    .toList();

            Set<String> stored = acknowledged(clients, "storm", STORM);

            assertThat(stored.size()).isBetween(TAKEN_AT_ONCE, STORM - 1);
            awaitNodes()
                    .until(() -> nodes.metric(1, "quorate_admission_bytes") == 0
                            && nodes.metric(1, "quorate_load_served_ratio") == 1);
            for (int number = 0; number < STORM; number++) {
                String key = "storm" + number;
                assertThat(nodes.kv(1).get(get(key)).getSiblingsCount())
                        .as(key)
                        .isEqualTo(stored.contains(key) ? 1 : 0);
            }
            for (int round = 0; round < 10; round++) {
                assertThat(acknowledged(clients, "after" + round + "-", TAKEN_AT_ONCE))
                        .hasSize(TAKEN_AT_ONCE);
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** Writes so many keys at once. A refusal must not wait for the deadline, and must say when to try again. */
    private static Set<String> acknowledged(List<KvServiceFutureStub> clients, String prefix, int count)
            throws InterruptedException {
        Map<String, ListenableFuture<PutResponse>> calls = new LinkedHashMap<>();
        for (int number = 0; number < count; number++) {
            KvServiceFutureStub client = clients.get(number % clients.size()).withDeadlineAfter(Patience.LIMIT);
            calls.put(prefix + number, client.put(put(prefix + number, VALUE).build()));
        }
        Set<String> stored = new HashSet<>();
        for (Map.Entry<String, ListenableFuture<PutResponse>> call : calls.entrySet()) {
            try {
                call.getValue().get();
                stored.add(call.getKey());
            } catch (ExecutionException failed) {
                StatusRuntimeException refusal = (StatusRuntimeException) failed.getCause();
                assertThat(reason(refusal)).isEqualTo("OVERLOADED");
                assertThat(detail(refusal, RetryInfo.class).getRetryDelay().getNanos())
                        .isPositive();
            }
        }
        return stored;
    }
}
