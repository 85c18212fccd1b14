package dev.quorate.integration.sdk;

import static dev.quorate.integration.cluster.BucketStub.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.BucketStub;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.WriteOptions;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The node n1 stores the write of a shop, and is killed before the shop has the answer. Meanwhile a worker reads that write and replaces it. The shop then
 * repeats its call at another node, which must succeed and leave the worker's write alone.
 */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RepeatedCallsIT {
    private static final String ITEM = "book";

    /** A call of the shop. A key has at most one value or item, and an empty text stands for none. */
    enum Call {
        PUT("latest", "put", "old", "new", "paid"),
        DELETE("latest", "delete", "old", "", "again"),
        ADD("set", "add", "", ITEM, ""),
        REMOVAL("set", "remove", ITEM, "", ITEM),
        PUT_OF_SIBLINGS("default", "put", "old", "new", "paid"),
        DELETE_OF_SIBLINGS("default", "delete", "old", "", "again");

        private final String bucket;
        private final String op;
        private final String before;
        private final String ofTheShop;
        private final String ofTheWorker;

        Call(String bucket, String op, String before, String ofTheShop, String ofTheWorker) {
            this.bucket = bucket;
            this.op = op;
            this.before = before;
            this.ofTheShop = ofTheShop;
            this.ofTheWorker = ofTheWorker;
        }

        Report write(BucketStub at, String key, String state) {
            if (bucket.equals("set")) {
                return state.isEmpty() ? at.remove(key, ITEM) : at.add(key, ITEM);
            }
            return state.isEmpty() ? at.delete(key) : at.put(key, state);
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<SdkDrivers.Running> drivers = new ArrayList<>();
    private Cluster cluster;
    private ClusterNode doomed;
    private Path folder;

    /** The relay passes no TLS on. */
    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster = Cluster.start(
                folder.resolve("nodes"),
                ClusterPlan.plaintext(3, Trial.SEED)
                        .withSettings(Trial.PROMPT_HINTS)
                        .inThisJvmExcept(1));
        doomed = cluster.node(1);
        for (String type : List.of("latest", "set")) {
            ConformanceCluster.administer(cluster, "bucket create " + type + " --type " + type);
            cluster.nodes()
                    .forEach(node -> Polls.sparingly(node.id() + " knows the bucket " + type)
                            .ignoreException(StatusRuntimeException.class)
                            .untilAsserted(() -> new BucketStub(node, type).get("any")));
        }
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        try (Cluster ending = cluster) {
            drivers.forEach(SdkDrivers.Running::close);
        }
    }

    @BeforeEach
    void revive() throws IOException {
        if (!doomed.alive()) {
            doomed.start();
            cluster.awaitReady();
        }
    }

    /** Such a client sends neither windows nor the age of its call. A call whose first attempt has reached no node must be applied. */
    @Test
    void theRepetitionsOfGeneratedStubsUndoNoLaterWrite() throws InterruptedException {
        List<Integer> survivors = List.of(2, 3);
        for (Call call : Call.values()) {
            for (int survivor : survivors) {
                String key = prepared(call, call + " stored " + survivor);
                Starvation.outlast(() -> attempt(call, key, doomed, 1));
                assertThat(work(call, key)).as("the worker has read %s", key).isTrue();
                prepared(call, call + " lost " + survivor);
            }
        }
        doomed.kill();

        Map<String, List<String>> expected = new TreeMap<>();
        Map<String, List<String>> found = new TreeMap<>();
        for (Call call : Call.values()) {
            for (int survivor : survivors) {
                String stored = call + " stored " + survivor;
                expected.put(stored, listOf(call.ofTheWorker));
                found.put(stored, repeatAndRead(call, stored, cluster.node(survivor)));
                String lost = call + " lost " + survivor;
                expected.put(lost, listOf(call.ofTheShop));
                found.put(lost, repeatAndRead(call, lost, cluster.node(survivor)));
            }
        }
        assertFound(expected, found);
    }

    private List<String> repeatAndRead(Call call, String key, ClusterNode node) {
        try {
            Starvation.outlast(() -> attempt(call, key, node, 2));
            return read(call, key);
        } catch (StatusRuntimeException failed) {
            return List.of(failed.getMessage());
        }
    }

    private static Report attempt(Call call, String key, ClusterNode node, int number) {
        WriteOptions.Builder options = WriteOptions.newBuilder()
                .setRequestId(ByteString.copyFromUtf8(key))
                .setAttempt(number)
                .setCarried(call == Call.DELETE_OF_SIBLINGS && number > 1);
        return call.write(new BucketStub(node, call.bucket).with(options), key, call.ofTheShop);
    }

    /** The SDKs repeat a write of siblings only at its first node. */
    @ParameterizedTest
    @EnumSource(names = {"PUT", "DELETE", "ADD", "REMOVAL"})
    void theRepetitionsOfTheseAndThePreviousSdksUndoNoLaterWrite(Call call) throws Exception {
        Owners owners = Owners.askedOf(cluster.node(2));
        CompletableFuture<Boolean> killed = new CompletableFuture<>();
        List<Shop> shops = new ArrayList<>();
        try {
            for (SdkDrivers.Running release : drivers()) {
                for (Map.Entry<String, SdkDriver> sdk : release.byName().entrySet()) {
                    String key = owners.keyAt(doomed.id(), call.bucket, call + " of " + sdk.getKey() + " ");
                    Shop shop = new Shop(sdk.getValue(), call, prepared(call, key));
                    shops.add(shop);
                    shop.callThroughARelay(killed);
                }
            }
            doomed.kill();
            killed.complete(true);

            Map<String, List<String>> expected = new TreeMap<>();
            Map<String, List<String>> found = new TreeMap<>();
            for (Shop shop : shops) {
                JsonObject result = shop.result.get();
                expected.put(shop.key, listOf(shop.wasRead.join() ? call.ofTheWorker : call.ofTheShop));
                found.put(shop.key, result.has("error") ? List.of(result.toString()) : read(call, shop.key));
            }
            assertFound(expected, found);
            assertThat(shops)
                    .as("shops whose first attempt the worker has read")
                    .anyMatch(shop -> shop.wasRead.join());
        } finally {
            killed.complete(true);
            for (Shop shop : shops) {
                shop.close();
            }
        }
    }

    /** They are built for the first test that needs them, so that the test with stubs runs without their tools. */
    private List<SdkDrivers.Running> drivers() throws IOException, InterruptedException {
        if (drivers.isEmpty()) {
            SdkDrivers previous = FormerSdks.unpack(FormerRelease.PREVIOUS, folder.resolve("previous"))
                    .allSdks();
            SdkDrivers today = SdkDrivers.ofToday(folder);
            drivers.add(previous.start());
            drivers.add(today.start());
        }
        return drivers;
    }

    /** One call of one SDK, by a client of its own. */
    private final class Shop {
        private final Relay relay = new Relay();
        private final SdkDriver driver;
        private final Call call;
        private final String key;

        /** False if a starved node has failed the first attempt. */
        private final CompletableFuture<Boolean> wasRead = new CompletableFuture<>();

        private Future<JsonObject> result;

        Shop(SdkDriver driver, Call call, String key) {
            this.driver = driver;
            this.call = call;
            this.key = key;
        }

        /** Returns when the worker has written. The relay keeps the answer until the node is killed, and then ends the stream in its place. */
        void callThroughARelay(CompletableFuture<Boolean> killed) throws IOException {
            perform("connect", "seeds: ['" + relay.addressOf(doomed.clientAddress()) + "']");
            perform(call.bucket.equals("set") ? "members" : "get", "key: '" + key + "'");
            relay.plan(JsonParser.parseString("{fault: DIE}").getAsJsonObject());
            relay.beforeLosingAnAnswer(() -> {
                wasRead.completeAsync(() -> work(call, key), threads);
                killed.join();
            });
            result = threads.submit(
                    () -> perform(call.op, "key: '%s', value: '%s', items: [%s]".formatted(key, call.ofTheShop, ITEM)));
            await("the worker has written " + key).until(wasRead::isDone);
        }

        private JsonObject perform(String op, String fields) throws IOException {
            String step = "{op: %s, client: %s, bucket: %s, codec: text, timeout: 30000, %s}"
                    .formatted(op, call, call.bucket, fields);
            return driver.perform(JsonParser.parseString(step).getAsJsonObject());
        }

        void close() throws IOException {
            try (relay) {
                perform("close", "key: none");
            }
        }
    }

    private String prepared(Call call, String key) {
        if (!call.before.isEmpty()) {
            Starvation.outlast(() -> call.write(new BucketStub(cluster.node(2), call.bucket), key, call.before));
        }
        return key;
    }

    /** Replaces the write of the shop if a read shows it, and returns whether it has. */
    private boolean work(Call call, String key) {
        BucketStub worker = new BucketStub(cluster.node(3), call.bucket);
        GetResponse seen = worker.get(key);
        if (!valuesOf(seen).equals(listOf(call.ofTheShop))) {
            return false;
        }
        Starvation.outlast(() -> call.write(worker.withContextOf(seen), key, call.ofTheWorker));
        return true;
    }

    private List<String> read(Call call, String key) {
        return valuesOf(new BucketStub(cluster.node(2), call.bucket).get(key));
    }

    private static List<String> listOf(String state) {
        return state.isEmpty() ? List.of() : List.of(state);
    }

    private static void assertFound(Map<String, List<String>> expected, Map<String, List<String>> found) {
        List<String> wrong = expected.keySet().stream()
                .filter(key -> !expected.get(key).equals(found.get(key)))
                .map(key -> key + ": " + found.get(key) + " in place of " + expected.get(key))
                .toList();
        assertThat(wrong)
                .as("%d of %d repeated calls", wrong.size(), expected.size())
                .isEmpty();
    }
}
