package dev.quorate.integration.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.SharedCluster;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.redis.InProcessGateway;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;

/** A team's move: what {@code kvctl import} takes from a real Redis, a gateway at real nodes gives back, with its type and its expiry. */
@ExtendWith({NodeLogs.class, SharedCluster.Extension.class})
final class RedisImportIT {
    private static final List<String> EXPIRING = List.of("session", "limit", "calls", "times");

    @TempDir
    private Path folder;

    private Process server;

    @AfterEach
    void stop() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void aGatewayGivesBackWhatWasImported(SharedCluster shared) throws Exception {
        int port = startRedis();
        Cluster cluster = shared.cluster();
        String web = shared.newBucket("linearizable");
        try (Jedis former = connect(port)) {
            long lastMillis = System.currentTimeMillis() + 86_400_123;
            fill(former, lastMillis);

            long startMillis = System.currentTimeMillis();
            Ended imported = cluster.kvctl("import", "--from", "redis://127.0.0.1:" + port, "--bucket", web);
            long tookMillis = System.currentTimeMillis() - startMillis;
            assertThat(imported.out()).as("%s", imported).isEqualTo("9 rows imported\n");

            try (QuorateClient client = cluster.client();
                    InProcessGateway gateway = new InProcessGateway(client, web, true);
                    Jedis moved = connect(gateway.port())) {
                assertThat(contents(moved)).hasSize(9).isEqualTo(contents(former));
                for (String key : EXPIRING) {
                    // The remaining life counts from when the import gets it.
                    assertThat(lastMillisOf(key, moved)).as(key).isBetween(lastMillis, lastMillis + tookMillis);
                }
                long kept = lastMillisOf("limit", moved);
                assertThat(moved.hincrBy("limit", "hits", 1)).isEqualTo(42);
                assertThat(moved.incr("count")).isEqualTo(-6);
                assertThat(lastMillisOf("limit", moved)).isEqualTo(kept);
            }
        }
    }

    private static void fill(Jedis redis, long lastMillis) {
        byte[] allBytes = new byte[256];
        IntStream.range(0, allBytes.length).forEach(n -> allBytes[n] = (byte) n);
        redis.mset("session", "alice", "count", "-7", "empty", "");
        redis.set(allBytes, allBytes);
        redis.set(bytes("lookalike"), bytes("\u00ffQREDIS\u00feh"));
        redis.hset("limit", "hits", "41");
        redis.hset("profile", Map.of("name", "alice", "", ""));
        redis.hset(bytes("profile"), allBytes, allBytes);
        redis.zadd("calls", Map.of("a", 1_798_761_600_123_456.0, "b", 0.1, "", Double.NEGATIVE_INFINITY));
        redis.rpush("times", "3", "", "1");
        EXPIRING.forEach(key -> redis.pexpireAt(key, lastMillis));
    }

    /** For each key, its type, whether it expires, and its content. */
    private static Map<String, List<Object>> contents(Jedis redis) {
        Map<String, List<Object>> contents = new HashMap<>();
        for (byte[] key : redis.keys(bytes("*"))) {
            String type = redis.type(key);
            Object value = switch (type) {
                case "hash" -> fields(redis.hgetAll(key));
                case "zset" -> redis.zrangeWithScores(key, 0, -1);
                case "list" ->
                    Stream.of(0, 1, 2, 3)
                            .map(index -> redis.lindex(text(key), index))
                            .toList();
                default -> text(redis.get(key));
            };
            contents.put(text(key), List.of(type, redis.pttl(key) >= 0, value));
        }
        return contents;
    }

    private static Map<String, String> fields(Map<byte[], byte[]> hash) {
        Map<String, String> fields = new HashMap<>();
        hash.forEach((name, value) -> fields.put(text(name), text(value)));
        return fields;
    }

    /** The commands of a transaction see one time. */
    private static long lastMillisOf(String key, Jedis redis) {
        try (Transaction transaction = redis.multi()) {
            Response<Object> time = transaction.sendCommand(Protocol.Command.TIME, new String[0]);
            Response<Long> leftMillis = transaction.pttl(key);
            transaction.exec();
            List<Long> secondsAndMicros = ((List<?>) time.get())
                    .stream().map(part -> Long.valueOf(text((byte[]) part))).toList();
            return 1000 * secondsAndMicros.get(0) + secondsAndMicros.get(1) / 1000 + leftMillis.get();
        }
    }

    private int startRedis() throws IOException {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .flatMap(place -> Stream.of(Path.of(place, "redis-server"), Path.of(place, "valkey-server")))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "needs redis-server or valkey-server");
        Path log = folder.resolve("redis.log");
        int port = FreePorts.next();
        server = new ProcessBuilder(
                        program.get().toString(), "--bind", "127.0.0.1", "--port", Integer.toString(port), "--save", "")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Orphans.started(server);
        await().until(() -> !server.isAlive() || Files.readString(log).contains("Ready to accept"));
        assertThat(server.isAlive())
                .as("Redis runs:%n%s", Files.readString(log))
                .isTrue();
        return port;
    }

    private static Jedis connect(int port) {
        return new Jedis("127.0.0.1", port, (int) Patience.LIMIT.toMillis());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
