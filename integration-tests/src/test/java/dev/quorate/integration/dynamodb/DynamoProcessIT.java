package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.certificates.Authority;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.dynamodb.DynamoClient.Reply;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A gateway with 64 MiB of heap, which ends if it runs out of memory. No client may end it or stop the others. Each test has a gateway of its own. */
@ExtendWith(NodeLogs.class)
@EnabledOnOs(OS.LINUX)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class DynamoProcessIT {
    private static final int MAX_REQUEST_BYTES = 16 << 20;
    private static final String LARGEST_BINARY =
            "{'B': '" + Base64.getEncoder().encodeToString(new byte[409_000]) + "'}";

    @TempDir
    private static Path folder;

    private static Cluster cluster;

    private final List<Socket> sockets = new ArrayList<>();
    private final DynamoProcess gateway =
            new DynamoProcess(cluster, folder, UUID.randomUUID().toString());
    private final DynamoClient client = gateway.client();

    DynamoProcessIT() throws IOException {}

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = DynamoProcess.startCluster(folder, ClusterPlan.of(1, 54).inThisJvm());
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void stop() throws IOException {
        closeSockets();
        gateway.close();
        System.out.println("DynamoProcessIT: the log of the gateway:\n" + gateway.log());
        assertThat(gateway.log()).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError", "a retry will not mend");
    }

    @Test
    void itServesTheLargestBatchesSideBySide() throws Exception {
        start();
        client.createTable("large");
        client.succeed("BatchWriteItem", puts("large", 25, 25, LARGEST_BINARY));
        client.succeed("BatchWriteItem", puts("large", 0, 25, LARGEST_BINARY));
        // As objects, these numbers take many times the memory of their text.
        String numbers =
                puts("large", 50, 25, "{'L': [" + String.join(",", Collections.nCopies(66_000, "{'N':'7'}")) + "]}");
        assertThat(numbers.length()).isBetween(MAX_REQUEST_BYTES - (1 << 20), MAX_REQUEST_BYTES);
        String transaction =
                joined(7, n -> "{'Put': {'TableName': 'large', 'Item': " + item(100 + n, LARGEST_BINARY) + "}}");

        List<JsonNode> answers = sideBySide(List.of(
                () -> client.succeed("BatchGetItem", gets("large", 50)).get("UnprocessedKeys"),
                () -> client.succeed("BatchGetItem", gets("large", 50)).get("UnprocessedKeys"),
                () -> client.succeed("BatchWriteItem", numbers),
                () -> client.succeed("BatchWriteItem", puts("large", 75, 25, LARGEST_BINARY)),
                () -> client.succeed("TransactWriteItems", "{'TransactItems': [" + transaction + "]}"),
                () -> client.succeed("Scan", "{'TableName': 'large'}"),
                () -> client.succeed("PutItem", "{'TableName': 'large', 'Item': " + item(200, LARGEST_BINARY) + "}")));

        assertThat(answers.get(0).at("/large/Keys").size()).isBetween(1, 25);
        assertThat(client.succeed("GetItem", get("large", 74)).at("/Item/v/L").size())
                .isEqualTo(66_000);
        assertThat(client.succeed(
                                "BatchGetItem",
                                gets("large", 75).replace("'Keys'", "'ProjectionExpression': 'id', 'Keys'"))
                        .findValues("id"))
                .hasSize(75);
        awaitIdle();
    }

    @Test
    void slowReadersAndSlowSendersStopNoOtherClient() throws Exception {
        start();
        client.createTable("slow");
        client.succeed("BatchWriteItem", puts("slow", 0, 25, LARGEST_BINARY));
        String largest = " ".repeat(MAX_REQUEST_BYTES);

        for (int n = 0; n < 100; n++) {
            sockets.add(client.begin("GetItem", get("slow", n % 25), 0));
        }
        for (int n = 0; n < 4; n++) {
            sockets.add(client.begin("BatchGetItem", gets("slow", 25), 0));
            sockets.add(client.begin("Scan", "{'TableName': 'slow'}", 0));
        }
        await("a slow reader is closed")
                .until(() -> gateway.metrics().refusals().get("limit") > 0);
        for (int n = 0; n < 20; n++) {
            sockets.add(client.begin("BatchWriteItem", largest, MAX_REQUEST_BYTES - 1));
        }

        client.call("PutItem", "{'TableName': 'slow', 'Item': " + item(25, LARGEST_BINARY) + "}")
                .orFail();
        assertThat(client.call("GetItem", get("slow", 25)).orFail().has("Item")).isTrue();
        closeSockets();
        assertThat(client.succeed("BatchGetItem", gets("slow", 26))
                        .at("/Responses/slow")
                        .size())
                .isEqualTo(26);
        awaitIdle();
    }

    @Test
    void oversizedAndDeepRequestsGetErrors() throws IOException {
        start();
        client.createTable("deep");
        String scan = "{'TableName': 'deep', 'FilterExpression': '%s'}";
        String put = "{'TableName': 'deep', 'Item': {'id': {'S': 'a'}, %s}}";

        assertThat(client.call("ListTables", "{" + " ".repeat(MAX_REQUEST_BYTES - 2) + "}")
                        .outcome())
                .isEqualTo("OK");
        assertThat(client.call("ListTables", "{" + " ".repeat(MAX_REQUEST_BYTES - 1) + "}")
                        .outcome())
                .isEqualTo("RequestEntityTooLargeException");
        for (Map.Entry<String, Supplier<String>> request : List.<Map.Entry<String, Supplier<String>>>of(
                Map.entry("Scan", () -> scan.formatted("(".repeat(4096))),
                Map.entry("Scan", () -> scan.formatted("(".repeat(2040) + "a = b" + ")".repeat(2040))),
                Map.entry("Scan", () -> scan.formatted("NOT ".repeat(1024))),
                Map.entry("Scan", () -> scan.formatted("(".repeat(16_000_000))),
                Map.entry("Scan", () -> "{'TableName': " + "[".repeat(16_000_000)),
                Map.entry("PutItem", () -> put.formatted("'v': " + "{'L': [".repeat(2000) + "]}".repeat(2000))),
                Map.entry(
                        "PutItem",
                        () -> put.formatted("'v': {'L': [" + "{'N':'7'},".repeat(1_600_000) + "{'N':'7'}]}")),
                Map.entry("PutItem", () -> put.formatted(joined(700_000, n -> "'" + n + "':{'S':''}"))),
                Map.entry(
                        "Scan",
                        () -> "{'TableName': 'deep', 'FilterExpression': 'a = :v', 'ExpressionAttributeValues': {"
                                + joined(
                                        24, n -> "':v" + n + "': {'L': [" + "{'N':'7'},".repeat(66_000) + "{'N':'7'}]}")
                                + "}}"),
                Map.entry("BatchGetItem", () -> gets("deep", 600_000)))) {
            Reply reply = client.call(request.getKey(), request.getValue().get());
            assertThat(reply.outcome()).as("%s", reply).isIn("ValidationException", "SerializationException");
        }
        awaitIdle();
    }

    @Test
    void withALogThatNobodyReadsItTakesNewCredentialsServesTlsAndStops() throws Exception {
        Authority authority = Authority.create(Instant.now());
        gateway.addOptions("--listen-certificate="
                + Files.writeString(
                        folder.resolve("gateway.pem"),
                        authority.issueNode(List.of("localhost"), Instant.now()).pem()));
        gateway.pipeLog();
        start();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {authority.trustManager()}, null);
        HttpClient https = HttpClient.newBuilder()
                .sslContext(tls)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        URI url = URI.create("https://localhost:" + gateway.port());
        DynamoClient former = new DynamoClient(https, url, DynamoProcess.ACCESS_KEY, DynamoProcess.SECRET);
        DynamoClient next = new DynamoClient(https, url, "next", "newer");
        // It keeps the pipe full, and ends with it.
        Process filler = new ProcessBuilder("yes")
                .redirectOutput(new File("/proc/" + gateway.process().pid() + "/fd/2"))
                .start();
        try {
            await("the pipe is full")
                    .until(() -> gateway.process().getInputStream().available() > 60_000);

            assertThat(client.call("ListTables", "{}").outcome()).isEqualTo("NoAnswer");
            assertThat(next.call("ListTables", "{}").outcome()).isEqualTo("UnrecognizedClientException");
            former.createTable("secret");
            Files.writeString(gateway.credentialsFile(), "next newer\n");
            await("the new credentials hold")
                    .until(() -> next.call("ListTables", "{}").isOk());
            assertThat(former.call("ListTables", "{}").outcome()).isEqualTo("UnrecognizedClientException");
            next.succeed("BatchWriteItem", puts("secret", 0, 25, LARGEST_BINARY));
            assertThat(next.succeed("BatchGetItem", gets("secret", 25))
                            .at("/Responses/secret")
                            .size())
                    .isEqualTo(25);

            gateway.signal("TERM");
            assertThat(gateway.process().waitFor()).isZero();
        } finally {
            filler.destroyForcibly();
        }
    }

    private void start() throws IOException {
        gateway.addJvmFlags("-Xmx64m", "-XX:+ExitOnOutOfMemoryError");
        gateway.start(DynamoProcess.LONG_DEADLINE);
        gateway.awaitServing();
    }

    private void awaitIdle() {
        for (String name : List.of("calls_running", "reserved_bytes", "request_bytes", "reply_bytes", "value_bytes")) {
            await(name + " is 0").until(() -> gateway.metrics().value(name) == 0);
        }
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private static List<JsonNode> sideBySide(List<Callable<JsonNode>> calls) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<JsonNode> answers = new ArrayList<>();
            for (Future<JsonNode> answer : threads.invokeAll(calls)) {
                answers.add(answer.get());
            }
            return answers;
        } finally {
            threads.shutdown();
        }
    }

    private static String item(int id, String value) {
        return "{'id': {'S': '" + id + "'}, 'v': " + value + "}";
    }

    private static String get(String table, int id) {
        return "{'TableName': '" + table + "', 'Key': {'id': {'S': '" + id + "'}}}";
    }

    private static String puts(String table, int first, int count, String value) {
        return "{'RequestItems': {'" + table + "': ["
                + joined(count, n -> "{'PutRequest': {'Item': " + item(first + n, value) + "}}") + "]}}";
    }

    private static String gets(String table, int count) {
        return "{'RequestItems': {'" + table + "': {'Keys': [" + joined(count, n -> "{'id': {'S': '" + n + "'}}")
                + "]}}}";
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }
}
