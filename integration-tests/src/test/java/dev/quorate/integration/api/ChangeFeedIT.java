package dev.quorate.integration.api;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The change feed of real nodes, read through the API itself. */
@ExtendWith(NodeLogs.class)
final class ChangeFeedIT {
    private static final List<String> TYPES = List.of("siblings", "latest", "linearizable", "counter", "set");
    private static final int LOG_BYTES = 1 << 20;
    private static final int KEYS = 12;

    @TempDir
    private static Path folder;

    private static Cluster cluster;
    private static final List<QuorateClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(
                folder, ClusterPlan.of(3, Trial.SEED).inThisJvmExcept(1).withSettings("changes: {maxSize: 1MiB}\n"));
        while (clients.size() < 2) {
            clients.add(cluster.client());
        }
    }

    @AfterAll
    static void stop() {
        clients.forEach(QuorateClient::close);
        cluster.close();
    }

    @Test
    void copiesOfAllTypesEqualAScanAfterAKillAndOtherLoops() throws Exception {
        TYPES.forEach(type -> cluster.createBucket(type, "--type", type, "--changes", "1h"));
        List<FeedCopy> copies = TYPES.stream().map(FeedCopy::new).toList();
        TYPES.forEach(type -> writeAll(type, "first", WriteOptions.DEFAULT));
        copies.forEach(copy -> assertThat(copy.readUntil(cluster.node(1), ChangesResponse::getComplete))
                .hasSize(KEYS));

        for (String type : TYPES) {
            writeAll(type, "brief", WriteOptions.DEFAULT.withExpireAfter(Duration.ofSeconds(2)));
            writeAll(type, "second", WriteOptions.DEFAULT);
            // Repeated, like the writes, if its outcome is unknown.
            sparingly("the delete").ignoreExceptions().until(() -> {
                clients.get(0).bucket(type).delete("first0");
                return !scan(type).containsKey("first0");
            });
        }
        ClusterNode victim = cluster.node(1);
        victim.kill();
        try {
            for (FeedCopy copy : copies.subList(0, 3)) {
                assertThat(copy.readUntil(
                                cluster.node(2),
                                page -> page.getCaughtUp()
                                        && page.getMissingNodesList().equals(List.of(victim.id()))))
                        .containsKey("second0")
                        .doesNotContainKey("first0");
            }
            Files.writeString(
                    victim.configuration(),
                    Files.readString(victim.configuration()).replace("loops: 2", "loops: 3"));
        } finally {
            victim.moveIntoThisJvm();
            victim.start();
            cluster.awaitReady();
        }

        for (FeedCopy copy : copies) {
            sparingly("the copy equals a scan")
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(() -> assertThat(copy.readUntil(victim, ChangesResponse::getComplete))
                            .as(copy.bucket)
                            .hasSize(2 * KEYS - 1)
                            .isEqualTo(scan(copy.bucket)));
        }
    }

    @Test
    void aFullLogStaysWithinItsLimitAndExpiresTheCursorsBehindIt() {
        cluster.administer("bucket", "set", "default", "--changes", "3d");
        assertThat(cluster.kvctl("bucket", "ls").out()).contains("CHANGES").containsPattern("default .* 3d ");
        FeedCopy sleeper = new FeedCopy("default");
        Bucket<String> bucket = clients.get(0).bucket("default", Codec.utf8());
        for (int batch = 0; batch < 16; batch++) {
            String prefix = "x".repeat(2000) + batch + "-";
            Starvation.outlastEach(50, i -> bucket.putAsync(prefix + i, "v"));
        }
        sparingly("the log is full").untilAsserted(() -> {
            assertThat(cluster.node(2).metric("changes_log_bytes")).isBetween(LOG_BYTES / 2.0, (double) LOG_BYTES);
            assertThatThrownBy(() -> sleeper.ask(cluster.node(2)))
                    .hasMessageContainingAll("The cursor has expired", "changes.maxSize");
        });

        cluster.administer("bucket", "set", "default", "--changes", "0");
        sleeper.cursor = ByteString.EMPTY;
        sparingly("the log is deleted").untilAsserted(() -> {
            assertThat(cluster.nodes()).allMatch(node -> node.metric("changes_log_bytes") < LOG_BYTES / 4.0);
            assertThatThrownBy(() -> sleeper.ask(cluster.node(2)))
                    .hasMessageContaining("kvctl bucket set default --changes");
        });
    }

    /** All clients write the same keys at once. The writes are repeated if one has an unknown outcome. */
    private static void writeAll(String type, String prefix, WriteOptions options) {
        sparingly("the writes")
                .ignoreException(CompletionException.class)
                .untilAsserted(() -> clients.stream()
                        .flatMap(client ->
                                IntStream.range(0, KEYS).mapToObj(i -> write(client, type, prefix + i, options)))
                        .toList()
                        .forEach(CompletableFuture::join));
    }

    private static CompletableFuture<?> write(QuorateClient client, String type, String name, WriteOptions options) {
        Bucket<String> bucket = client.bucket(type, Codec.utf8());
        byte[] key = ByteString.copyFromUtf8(name).toByteArray();
        String value = "of client " + clients.indexOf(client);
        return switch (type) {
            case "counter" -> bucket.incrementAsync(key, 1, options);
            case "set" -> bucket.updateSetAsync(key, List.of(value), List.of(), options);
            default -> bucket.putAsync(key, value, options);
        };
    }

    private static Map<String, List<String>> scan(String bucket) {
        Map<String, List<String>> found = new TreeMap<>();
        ScanRequest.Builder request = ScanRequest.newBuilder().setBucket(bucket);
        do {
            ScanResponse page = call(cluster.node(3), kv -> kv.scan(request.build()));
            apply(page.getEntriesList(), found);
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return found;
    }

    private static <A> A call(ClusterNode node, Function<KvServiceGrpc.KvServiceBlockingStub, A> call) {
        return node.askClientPort(
                channel -> call.apply(KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS)));
    }

    private static void apply(List<ScanResponse.Entry> entries, Map<String, List<String>> to) {
        for (ScanResponse.Entry entry : entries) {
            to.put(
                    entry.getKey().toStringUtf8(),
                    entry.getSiblingsList().stream()
                            .map(sibling -> sibling.getValue().toStringUtf8())
                            .sorted()
                            .toList());
        }
        to.values().removeIf(List::isEmpty);
    }

    /** What a consumer knows of a bucket since it began. */
    private static final class FeedCopy {
        private final String bucket;
        private final Map<String, List<String>> values = new TreeMap<>();
        private ByteString cursor = ByteString.EMPTY;

        FeedCopy(String bucket) {
            this.bucket = bucket;
            readUntil(cluster.node(3), ChangesResponse::getComplete);
        }

        ChangesResponse ask(ClusterNode node) {
            return call(
                    node,
                    kv -> kv.changes(ChangesRequest.newBuilder()
                            .setBucket(bucket)
                            .setCursor(cursor)
                            .build()));
        }

        Map<String, List<String>> readUntil(ClusterNode node, Predicate<ChangesResponse> last) {
            sparingly("the last page")
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> {
                        ChangesResponse page = ask(node);
                        apply(page.getEntriesList(), values);
                        cursor = page.getCursor();
                        return last.test(page);
                    });
            return values;
        }
    }
}
