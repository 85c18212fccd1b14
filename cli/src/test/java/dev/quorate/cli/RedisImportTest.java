package dev.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.quorate.cli.rows.Hazard;
import dev.quorate.cli.rows.RedisSource;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.rows.RowSink;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.redis.commands.ScoredMember;
import dev.quorate.redis.commands.ValueFormat;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

/** Imports from a real Redis or Valkey, which listens on loopback with and without TLS. */
@Tag("full")
@StartsProcesses
final class RedisImportTest {
    private static final String PASSWORD = "s3@cr/et";
    private static final long DAY_SECONDS = 86_400;

    @TempDir
    Path folder;

    private FakeBuckets node;
    private Process server;
    private Jedis redis;
    private int port;
    private int tlsPort;

    @BeforeEach
    void start() throws Exception {
        // Valkey first, since the fields of hashes cannot expire in the Redis of Debian 12.
        Optional<String> program = installed("valkey-server").or(() -> installed("redis-server"));
        assumeTrue(
                program.isPresent() && installed("openssl").isPresent(),
                "needs openssl, and redis-server or valkey-server");
        node = new FakeBuckets();
        assertThat(launch(
                                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=redis -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem")
                        .waitFor())
                .isZero();
        port = FreePorts.next();
        tlsPort = FreePorts.next();
        server = launch(program.get() + " --bind 127.0.0.1 --port " + port + " --tls-port " + tlsPort
                + " --tls-cert-file ca.pem --tls-key-file key.pem --tls-auth-clients no --requirepass " + PASSWORD);
        await().until(() -> !server.isAlive() || log().contains("Ready to accept"));
        assertThat(log()).contains("Ready to accept");
        redis = new Jedis("127.0.0.1", port, (int) Patience.LIMIT.toMillis());
        redis.auth(PASSWORD);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (redis != null) {
            redis.close();
        }
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
        if (node != null) {
            node.close();
        }
    }

    @Test
    void stringsKeepTheirBytesAndTtlAndOtherTypesAreNamed() {
        redis.set("elsewhere", "x");
        redis.select(3);
        redis.mset(IntStream.range(0, 2400).mapToObj(i -> "k" + i / 2).toArray(String[]::new));
        byte[] binary = {0, -1, '\r', '\n'};
        long endSeconds = Instant.now().getEpochSecond() + DAY_SECONDS;
        redis.set(binary, binary);
        redis.expireAt(binary, endSeconds);
        redis.hset("profile", "a", "b");
        redis.rpush("jobs", "a");
        redis.rpush("mails", "a");
        redis.setrange("huge", 2_000_000, "x");

        Run run = kvctl("unused", "redis://:" + PASSWORD + "@127.0.0.1:" + port + "/3");

        assertThat(run.exitCode()).as("%s", run).isEqualTo(9);
        assertThat(run.out()).contains("1201 rows imported", "1 key of the type hash", "2 keys of the type list");
        assertThat(run.err())
                .contains(
                        "the hash profile",
                        "the list jobs",
                        "huge: its value has 2000001 bytes",
                        "--accept other-types");
        assertThat(node.values("default", "k1199")).containsExactly("k1199");
        assertThat(node.siblings("default", ByteString.copyFromUtf8("k7"))
                        .get(0)
                        .hasExpireTime())
                .isFalse();
        Sibling stored = node.siblings("default", ByteString.copyFrom(binary)).get(0);
        assertThat(stored.getValue().toByteArray()).isEqualTo(binary);
        assertThat(stored.getExpireTime().getSeconds()).isBetween(endSeconds, latestEndSeconds());
    }

    @Test
    void keysOfOtherTypesAreLeftOutOnlyByChoice() {
        redis.sadd("tags", "a");
        String url = "redis://127.0.0.1:" + port;

        assertThat(kvctl(PASSWORD, url).exitCode()).isEqualTo(9);
        assertThat(kvctl(PASSWORD, url + " --accept other-types").exitCode()).isZero();
    }

    @Test
    void aLinearizableBucketGetsHashesAndStringsInTheFormatOfTheGateway() {
        addLinearizable("web");
        byte[] binary = {0, -1, '\r', '\n'};
        redis.hset("profile", "name", "alice");
        redis.hset("profile".getBytes(UTF_8), binary, binary);
        long endSeconds = Instant.now().getEpochSecond() + DAY_SECONDS;
        redis.expireAt("profile", endSeconds);
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        fields.put(Bytes.utf8("name"), Bytes.utf8("alice"));
        fields.put(Bytes.wrap(binary), Bytes.wrap(binary));
        Bytes hash = ValueFormat.ofHash(fields);
        redis.set("lookalike".getBytes(UTF_8), hash.array());
        redis.set("plain", "text");
        redis.hset("wide", "page", "x".repeat(17 << 20));
        redis.eval("for i = 1, 140000 do redis.call('HSET', KEYS[1], i, '') end", 1, "long");

        Run run = kvctl(PASSWORD, "redis://127.0.0.1:" + port + " --bucket web");

        assertThat(run.out()).as("%s", run).isEqualTo("3 rows imported, 2 failed\n");
        assertThat(run.err()).contains("wide: the hash takes", "long: the hash has 140000 fields");
        Sibling profile =
                node.siblings("web", ByteString.copyFromUtf8("profile")).get(0);
        assertThat(profile.getValue().toByteArray()).isEqualTo(hash.array());
        assertThat(profile.getExpireTime().getSeconds()).isBetween(endSeconds - 1, latestEndSeconds());
        assertThat(node.siblings("web", ByteString.copyFromUtf8("lookalike"))
                        .get(0)
                        .getValue()
                        .toByteArray())
                .isEqualTo(ValueFormat.ofString(hash).array())
                .isNotEqualTo(hash.array());
        assertThat(node.values("web", "plain")).containsExactly("text");
    }

    @Test
    void aLinearizableBucketGetsSortedSetsAndListsButNoSets() {
        addLinearizable("web");
        redis.zadd("calls", Map.of("late", Double.POSITIVE_INFINITY, "b", 0.1, "a", 0.1));
        redis.rpush("times", "3", "", "3");
        long endSeconds = Instant.now().getEpochSecond() + DAY_SECONDS;
        redis.expireAt("times", endSeconds);
        redis.sadd("tags", "a");
        redis.rpush("wide", "x".repeat(17 << 20));
        redis.eval("for i = 1, 90000 do redis.call('ZADD', KEYS[1], i, i) end", 1, "long");

        Run run = kvctl(PASSWORD, "redis://127.0.0.1:" + port + " --bucket web");

        assertThat(run.out()).as("%s", run).contains("2 rows imported, 2 failed", "1 key of the type set");
        assertThat(run.err()).contains("wide: the list takes", "long: the sorted set has 90000 members");
        assertThat(node.siblings("web", ByteString.copyFromUtf8("calls"))
                        .get(0)
                        .getValue()
                        .toByteArray())
                .isEqualTo(ValueFormat.ofSortedSet(List.of(
                                new ScoredMember(0.1, Bytes.utf8("a")),
                                new ScoredMember(0.1, Bytes.utf8("b")),
                                new ScoredMember(Double.POSITIVE_INFINITY, Bytes.utf8("late"))))
                        .array());
        Sibling times = node.siblings("web", ByteString.copyFromUtf8("times")).get(0);
        assertThat(times.getValue().toByteArray())
                .isEqualTo(ValueFormat.ofList(List.of(Bytes.utf8("3"), Bytes.EMPTY, Bytes.utf8("3")))
                        .array());
        assertThat(times.getExpireTime().getSeconds()).isBetween(endSeconds - 1, latestEndSeconds());
    }

    @Test
    void aBucketThatTheGatewayRefusesGetsNoHashes() {
        addLinearizable("web");
        node.buckets.compute(
                "web",
                (same, bucket) -> bucket.toBuilder()
                        .setSeparator(ByteString.copyFromUtf8(":"))
                        .build());
        redis.hset("profile:7", "name", "alice");

        Run run = kvctl(PASSWORD, "redis://127.0.0.1:" + port + " --bucket web");

        assertThat(run.out()).as("%s", run).contains("0 rows imported", "1 key of the type hash");
        assertThat(run.err()).contains("a linearizable bucket without a separator");
    }

    @Test
    void hashesAreImportedWithoutTheRightToAskForTheirMemory() {
        addLinearizable("web");
        redis.hset("profile", "name", "alice");
        redis.aclSetUser("reader", "on", ">" + PASSWORD, "~*", "+@read", "-memory");

        assertThat(kvctl(PASSWORD, "redis://reader:@127.0.0.1:" + port + " --bucket web")
                        .out())
                .isEqualTo("1 row imported\n");
    }

    @Test
    void aHashWhoseFieldWouldLoseItsExpiryIsRefused() {
        assumeTrue(redis.commandList().contains("hexpire"), "single fields expire only from Redis 7.4 and Valkey 9 on");
        addLinearizable("web");
        redis.hset("profile", Map.of("name", "alice", "code", "1234"));
        redis.hexpire("profile", 86_400, "code");

        Run run = kvctl(PASSWORD, "redis://127.0.0.1:" + port + " --bucket web");

        assertThat(run.exitCode()).as("%s", run).isEqualTo(9);
        assertThat(run.err()).contains("profile: a field of the hash has a TTL of its own");
        assertThat(node.values("web", "profile")).isEmpty();
    }

    /** An import adds the remaining TTL of at most a day to the time at which it read it, and rounds up. */
    private static long latestEndSeconds() {
        return Instant.now().getEpochSecond() + DAY_SECONDS + 1;
    }

    private void addLinearizable(String name) {
        node.add(name);
        node.buckets.compute(
                name,
                (same, bucket) ->
                        bucket.toBuilder().setType(TypeName.linearizable.type()).build());
    }

    @Test
    void tlsChecksTheServerAndAWrongPasswordIsNotShown() {
        redis.mset("a1", "x", "b1", "y");
        assertThat(kvctl("wrong" + PASSWORD, "redis://127.0.0.1:" + port).exitCode())
                .isEqualTo(7);
        assertThat(kvctl(PASSWORD, "rediss://127.0.0.1:" + tlsPort).err()).contains("--from-ca");
        assertThat(kvctl(PASSWORD, "rediss://localhost:" + tlsPort + " --from-ca ca.pem")
                        .exitCode())
                .as("a name that the certificate lacks")
                .isEqualTo(1);
        assertThat(kvctl(PASSWORD, "rediss://127.0.0.1:" + tlsPort + " --from-ca ca.pem --match a*")
                        .out())
                .isEqualTo("1 row imported\n");
    }

    @Test
    void aReplicaWithoutItsPrimaryIsImportedOnlyOnRequest() throws IOException {
        redis.set("plan", "trial");
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            redis.replicaof("127.0.0.1", silent.getLocalPort());

            Run refused = kvctl(PASSWORD, "redis://127.0.0.1:" + port);
            assertThat(refused.exitCode()).as("%s", refused).isEqualTo(6);
            assertThat(refused.err()).contains("not in sync with its primary", "--allow-stale");
            assertThat(node.received(PutRequest.class)).isEmpty();

            Run allowed = kvctl(PASSWORD, "redis://127.0.0.1:" + port + " --allow-stale");
            assertThat(allowed.exitCode()).as("%s", allowed).isZero();
            assertThat(allowed.err()).contains("not in sync with its primary");
            assertThat(node.values("default", "plan")).containsExactly("trial");
        }
    }

    @Test
    void aScanContinuesWhenTheServerClosesItsConnection() throws InterruptedException {
        redis.select(3);
        redis.mset(IntStream.range(0, 2400).mapToObj(i -> "k" + i / 2).toArray(String[]::new));
        redis.aclSetUser("reader", "on", ">" + PASSWORD, "~*", "+@read", "+select");
        Runnable disconnect = () -> redis.clientKill(
                ClientKillParams.clientKillParams().type(ClientType.NORMAL).skipMe(ClientKillParams.SkipMe.YES));

        Rows rows = read("default", disconnect);
        assertThat(rows.keys).hasSize(1200);
        assertThat(rows.warnings).isEmpty();

        Rows unchecked = read("reader", () -> {});
        assertThat(unchecked.keys).hasSize(1200);
        assertThat(String.join("\n", unchecked.warnings)).contains("refuses INFO");
        assertThatThrownBy(() -> read("reader", disconnect)).hasMessageContaining("whether it has restarted");

        assertThatThrownBy(() -> read("default", () -> {
                    disconnect.run();
                    redis.configSet("requirepass", "rotated");
                }))
                .hasMessageContaining("the import is incomplete");
    }

    /** Runs the action at every hundredth row, while the source is between two reads. */
    private Rows read(String user, Runnable action) throws InterruptedException {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        Map<String, String> environment = Run.patient(Map.of("REDISCLI_AUTH", PASSWORD));
        GlobalOptions options = new GlobalOptions(
                new Terminal(InputStream.nullInputStream(), nowhere, nowhere, environment, folder, false));
        Rows rows = new Rows(new HashSet<>(), new HashSet<>(), action);
        new RedisSource("redis://" + user + ":@127.0.0.1:" + port + "/3", null, null, false, options).read(rows);
        return rows;
    }

    private record Rows(Set<ByteString> keys, Set<String> warnings, Runnable action) implements RowSink {
        @Override
        public boolean accepts(Hazard hazard) {
            return false;
        }

        @Override
        public void accept(Row row) {
            keys.add(row.key());
            if (keys.size() % 100 == 0) {
                action.run();
            }
        }

        @Override
        public void reject(Row.Origin origin, String cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void warn(Row.Origin origin, String text) {
            warnings.add(text);
        }
    }

    private Run kvctl(String password, String from) {
        Run run = Run.of(
                folder,
                Map.of("KVCTL_ENDPOINTS", node.endpoint(), "REDISCLI_AUTH", password),
                "",
                ("import --debug --from " + from).split(" "));
        assertThat(run.out() + run.err()).doesNotContain(PASSWORD);
        return run;
    }

    private Process launch(String command) throws IOException {
        return new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    private static Optional<String> installed(String program) {
        return Optional.of(program)
                .filter(name -> Arrays.stream(System.getenv("PATH").split(":"))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, name))));
    }
}
