package dev.quorate.integration.redis;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.gateway.GatewayMetrics;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;

/** Two processes of {@code kvctl redis} at real nodes, one with a token and one with a client certificate. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RedisGatewayIT {
    /** Leaves the processor to the nodes that stop and start. */
    private static final Duration BETWEEN_COUNTS = Duration.ofMillis(50);

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();
    private Cluster cluster;
    private Authority authority;
    private Running plain;
    private Running secure;

    private record Running(Process process, URI url, URI metrics, Path log) {}

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** The steps repeat no command, so the cluster has one node, which no starved peer can make refuse one. It is a process, since two steps pause it. */
    @Test
    void gatewaysGiveExactAnswersOrTheDocumentedErrors() throws Exception {
        startAll(ClusterPlan.of(1, Trial.SEED));
        wrongBucketsAndKeysAreRefusedAtTheStart();
        try (Jedis redis = connect(plain)) {
            valuesAndExpiriesAreThoseOfTheBucket(redis);
            scansGiveEachKeyOnce(redis);
            refusalsNameTheirCause(redis);
            redis.set("count", "1");
            theTokenChangesWithoutARestart(redis);
        }
        thePasswordsChangeWithoutARestart();
        theCertificateChangesWithoutARestart();
        aStopAnswersTheCommandThatHasBegun();
        anIdleGatewayIsReadyOnlyWhileANodeAnswers();
        secure.process().destroy();
        assertBothEndInGoodOrder();
    }

    /** A count that is given twice, goes back, or ends outside what the replies allow would be a wrong answer. */
    @Test
    void aRollingRestartGivesNoWrongCount() throws Exception {
        startAll(ClusterPlan.of(3, Trial.SEED).inThisJvm());
        countThroughARollingRestart();
        plain.process().destroy();
        secure.process().destroy();
        assertBothEndInGoodOrder();
    }

    private void startAll(ClusterPlan plan) throws IOException {
        cluster = Cluster.start(folder, plan);
        cluster.createBucket("web", "--type", "linearizable", "--ttl", "1h");
        cluster.createBucket("prices", "--type", "linearizable");
        Files.writeString(folder.resolve("token"), succeeds("user add shop --write web --read prices --read default"));
        authority = Authority.read(cluster.operator().authority());
        renewListeningCertificate();
        Files.writeString(
                folder.resolve("shop.pem"),
                authority.issueClient("shop", Instant.now(), Duration.ofDays(1)).pem());
        sparingly("all nodes know the user")
                .ignoreException(StatusRuntimeException.class)
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.users().contains("shop")));
        Files.writeString(folder.resolve("passwords"), "former\n");

        plain = start("plain", "--bucket web --bucket prices --independent-keys --token-file token --insecure");
        secure = start(
                "secure",
                "--bucket web --certificate shop.pem --password-file passwords --listen-certificate gateway.pem");
    }

    private void assertBothEndInGoodOrder() throws IOException, InterruptedException {
        for (Running gateway : List.of(plain, secure)) {
            assertThat(gateway.process().waitFor()).isZero();
            assertThat(Files.readString(gateway.log()))
                    .contains("replication.maxRecord", "default TTL")
                    .endsWith(" stopped\n")
                    .doesNotContain("confidential", "qt_", "Exception");
        }
    }

    private void wrongBucketsAndKeysAreRefusedAtTheStart() {
        assertThat(cluster.kvctl("redis", "--bucket", "web").err()).contains("contains the CA's key");
        String user = " --listen 127.0.0.1:0 --token-file " + folder.resolve("token") + " --ca "
                + cluster.operator().publicAuthority();
        Ended open = cluster.kvctl(("redis --bucket web" + user).split(" "));
        assertThat(open.exitCode()).as("%s", open).isEqualTo(2);
        assertThat(open.err()).contains("every account of this machine", "--password-file");
        Ended siblings = cluster.kvctl(("redis --insecure --bucket default" + user).split(" "));
        assertThat(siblings.exitCode()).as("%s", siblings).isEqualTo(2);
        assertThat(siblings.err()).contains("has the type siblings");
        assertThat(cluster.kvctl(("redis --insecure --bucket wbe" + user).split(" "))
                        .exitCode())
                .isEqualTo(4);
    }

    private void valuesAndExpiriesAreThoseOfTheBucket(Jedis redis) {
        try (QuorateClient client = cluster.client()) {
            Bucket<String> web = client.bucket("web", Codec.utf8());
            redis.set("forever", "1");
            assertThat(redis.incr("forever")).isEqualTo(2);
            assertThat(redis.ttl("forever")).isEqualTo(-1);
            assertThat(web.get("forever").value()).isEqualTo("2");

            web.put("shared", "7");
            long lastMillis = System.currentTimeMillis() + 1_800_123;
            assertThat(redis.pexpireAt("shared", lastMillis)).isOne();
            assertThat(redis.incr("shared")).isEqualTo(8);
            assertThat(web.get("shared").expiresAt()).contains(Instant.ofEpochMilli(lastMillis + 1));

            redis.set("decade", "v", SetParams.setParams().ex(TimeUnit.DAYS.toSeconds(3650)));
            assertThat(redis.set("lock", "first", SetParams.setParams().nx().px(20)))
                    .isEqualTo("OK");
            await().until(() -> "OK"
                    .equals(redis.set("lock", "second", SetParams.setParams().nx())));
            assertThat(redis.del("lock", "absent")).isOne();
            assertThat(web.get("lock").isPresent()).isFalse();
        }
    }

    private void scansGiveEachKeyOnce(Jedis redis) {
        List<String> keys = IntStream.range(0, 250).mapToObj(n -> "page:" + n).toList();
        for (int first = 0; first < keys.size(); first += 50) {
            redis.mset(keys.subList(first, first + 50).stream()
                    .flatMap(key -> Stream.of(key, ""))
                    .toArray(String[]::new));
        }
        redis.hset("page:hash", "a", "1");
        List<String> found = new ArrayList<>();
        String cursor = "0";
        int pages = 0;
        do {
            ScanResult<String> page = redis.scan(cursor, new ScanParams().match("page:*"), "string");
            found.addAll(page.getResult());
            cursor = page.getCursor();
            pages++;
        } while (!cursor.equals("0"));

        assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
        // A slow node ends its pages early.
        assertThat(pages).isGreaterThanOrEqualTo(3);
        assertThat(redis.flushDB()).isEqualTo("OK");
        assertThat(redis.keys("*")).isEmpty();
    }

    private void refusalsNameTheirCause(Jedis redis) {
        assertThatThrownBy(() -> redis.set("confidential", "v".repeat(20_000)))
                .hasMessageStartingWith(
                        "ERR key and value together would have 20012 bytes, more than the limit of 10240")
                .hasMessageContaining("replication.maxRecord");
        redis.select(1);
        assertThat(redis.get("confidential")).isNull();
        assertThatThrownBy(() -> redis.set("confidential", "1")).hasMessageStartingWith("NOPERM");
        redis.select(0);
    }

    private void countThroughARollingRestart() throws Exception {
        Set<Long> counts = ConcurrentHashMap.newKeySet();
        AtomicLong unknown = new AtomicLong();
        Budget budget = new Budget("counting through a restart");
        AtomicBoolean running = new AtomicBoolean(true);
        List<CompletableFuture<Void>> clients = Stream.of(plain, plain, secure, secure)
                .map(gateway -> CompletableFuture.runAsync(
                        () -> count(gateway, counts, unknown, budget, running), task -> new Thread(task).start()))
                .toList();
        try {
            for (ClusterNode node : cluster.nodes()) {
                awaitMore(counts, clients);
                budget.phase(node.id() + " restarts");
                assertThat(node.stop()).isZero();
                awaitMore(counts, clients);
                node.start();
                cluster.awaitReady();
            }
        } finally {
            running.set(false);
        }
        clients.forEach(CompletableFuture::join);
        budget.judge();
        try (Jedis redis = connect(plain)) {
            String last = await().ignoreExceptionsInstanceOf(JedisDataException.class)
                    .until(() -> redis.get("count"), Objects::nonNull);
            System.out.println("counted to " + last + ", with " + unknown + " unknown outcomes");
            assertThat(Long.parseLong(last)).isBetween(Collections.max(counts), counts.size() + unknown.get());
        }
    }

    private static void awaitMore(Set<Long> counts, List<CompletableFuture<Void>> clients) {
        int goal = counts.size() + 20;
        await().until(() -> counts.size() >= goal || clients.stream().anyMatch(CompletableFuture::isDone));
    }

    private void count(Running gateway, Set<Long> counts, AtomicLong unknown, Budget budget, AtomicBoolean running) {
        try (Jedis redis = connect(gateway)) {
            while (running.get()) {
                LockSupport.parkNanos(BETWEEN_COUNTS.toNanos());
                long floor = counts.size();
                try {
                    long count = redis.incr("count");
                    assertThat(count).isGreaterThan(floor);
                    assertThat(counts.add(count)).as("%d is new", count).isTrue();
                } catch (JedisDataException refused) {
                    assertThat(refused.getMessage()).containsPattern("^(TRYAGAIN|ERR outcome unknown)");
                    unknown.addAndGet(refused.getMessage().startsWith("ERR") ? 1 : 0);
                    budget.chargeAndBackOff(Thread.currentThread().getName(), refused);
                }
            }
        }
    }

    private void theTokenChangesWithoutARestart(Jedis redis) throws IOException {
        String next = succeeds("user token shop");
        succeeds("user token shop --revoke 1");
        sparingly("the token is revoked")
                .untilAsserted(
                        () -> assertThatThrownBy(() -> redis.get("count")).hasMessageStartingWith("NOPERM"));
        Files.writeString(folder.resolve("token"), next);
        awaitLine(plain, "reloaded the token");
        await().ignoreExceptionsInstanceOf(JedisDataException.class).until(() -> redis.exists("count"));
    }

    private void thePasswordsChangeWithoutARestart() throws IOException {
        try (Jedis client = connect(secure)) {
            Files.writeString(folder.resolve("passwords"), "next\n");
            sparingly("the next password")
                    .ignoreExceptionsInstanceOf(JedisDataException.class)
                    .until(() -> client.auth("next").equals("OK"));
            assertThatThrownBy(() -> client.auth("former")).hasMessageStartingWith("WRONGPASS");
            await().ignoreExceptionsInstanceOf(JedisDataException.class).until(() -> client.exists("count"));
            Files.writeString(folder.resolve("passwords"), "a\nb\nc\n");
            awaitLine(secure, "and has 3");
            assertThat(client.auth("next")).isEqualTo("OK");
        }
    }

    private void theCertificateChangesWithoutARestart() throws IOException {
        try (Jedis earlier = new Jedis(() -> socket(secure.url(), true))) {
            earlier.auth("next");
            Certificate former = certificateOf(secure);
            Files.writeString(folder.resolve("gateway.pem"), "no certificate");
            awaitLine(secure, "cannot reload the certificate");
            assertThat(certificateOf(secure)).isEqualTo(former);

            Certificate next = renewListeningCertificate();
            awaitLine(secure, "reloaded the certificate");
            assertThat(certificateOf(secure)).isEqualTo(next).isNotEqualTo(former);
            assertThat(earlier.ping()).isEqualTo("PONG");
        }
    }

    private Certificate renewListeningCertificate() throws IOException {
        Credential issued = authority.issueNode(List.of("127.0.0.1"), Instant.now());
        Files.writeString(folder.resolve("gateway.pem"), issued.pem());
        return issued.certificate();
    }

    private Certificate certificateOf(Running gateway) throws IOException {
        try (SSLSocket socket = (SSLSocket) socket(gateway.url(), true)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    /** The node is paused, so the command cannot end before the signal has arrived. */
    private void aStopAnswersTheCommandThatHasBegun() throws Exception {
        GatewayMetrics metrics = new GatewayMetrics(plain.metrics());
        try (Socket socket = socket(plain.url(), false)) {
            cluster.node(1).pause();
            socket.getOutputStream().write("*2\r\n$6\r\nEXISTS\r\n$5\r\ncount\r\n".getBytes(US_ASCII));
            await().until(() -> metrics.value("steps_running") == 1);
            plain.process().destroy();
            await().until(() -> !metrics.isServing());
            cluster.node(1).resume();
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(US_ASCII)
                    .isEqualTo(":1\r\n");
        }
    }

    private void anIdleGatewayIsReadyOnlyWhileANodeAnswers() throws Exception {
        GatewayMetrics metrics = new GatewayMetrics(secure.metrics());
        cluster.node(1).pause();
        sparingly("the gateway is not ready")
                .until(() -> metrics.value("ready") == 0 && !metrics.isReady() && metrics.isServing());
        cluster.node(1).resume();
        sparingly("the gateway is ready").until(metrics::isReady);
    }

    private static void awaitLine(Running gateway, String words) {
        sparingly(words)
                .untilAsserted(() -> assertThat(Files.readString(gateway.log())).contains(words));
    }

    private Running start(String name, String options) throws IOException {
        List<String> command = new ArrayList<>(Programs.kvctl());
        command.addAll(List.of(
                ("redis --listen 127.0.0.1:0 --metrics 127.0.0.1:0 --deadline 30s --timeout 30s -o json " + options)
                        .split(" ")));
        command.addAll(List.of(
                "-e",
                cluster.seeds(),
                "--ca",
                cluster.operator().publicAuthority().toString()));
        Path log = folder.resolve(name + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectError(log.toFile());
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        Process process = builder.start();
        Orphans.started(process);
        processes.add(process);
        String line = process.inputReader().readLine();
        assertThat(line).as(Files.readString(log)).isNotNull();
        JsonObject urls = JsonParser.parseString(line).getAsJsonObject();
        return new Running(
                process,
                URI.create(urls.get("url").getAsString()),
                URI.create(urls.get("metrics").getAsString()),
                log);
    }

    private Jedis connect(Running gateway) {
        boolean tls = gateway.url().getScheme().equals("rediss");
        Jedis redis = new Jedis(() -> socket(gateway.url(), tls));
        if (tls) {
            redis.auth("former");
        }
        return redis;
    }

    private Socket socket(URI url, boolean tls) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {authority.trustManager()}, null);
            Socket socket = tls
                    ? context.getSocketFactory().createSocket(url.getHost(), url.getPort())
                    : new Socket(url.getHost(), url.getPort());
            socket.setSoTimeout((int) Patience.LIMIT.toMillis());
            return socket;
        } catch (IOException | GeneralSecurityException failure) {
            throw new JedisConnectionException(failure);
        }
    }

    private String succeeds(String line) {
        return cluster.operator().succeeds(cluster.seeds(), line.split(" ")).out();
    }
}
