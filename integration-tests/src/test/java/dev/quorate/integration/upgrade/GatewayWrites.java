package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/** Sets keys through a gateway for Redis clients until it is judged. Every key is written once, so no later write can hide a lost one. */
final class GatewayWrites implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(250);

    /** What a gateway answers when a busy machine has failed its calls. */
    private static final String PASSING = "(TRYAGAIN|ERR outcome unknown:) .*";

    /** Leaves the processor to the nodes that start. */
    private static final long PAUSE_MILLIS = 200;

    private final Cluster cluster;
    private final Budget budget;
    private final Path folder;
    private final int formerPort = FreePorts.next();
    private final int presentPort = FreePorts.next();
    private final List<String> written = new CopyOnWriteArrayList<>();
    private final FutureTask<Void> writer = new FutureTask<>(this::writeUntilStopped);
    private volatile int port = formerPort;
    private volatile boolean stopped;
    private Process former;
    private Thread present;

    GatewayWrites(Trial trial, Path folder) {
        this.cluster = trial.cluster();
        this.budget = trial.budget();
        this.folder = folder;
    }

    void start(List<String> formerKvctl) throws IOException {
        cluster.createBucket("redis", "--type", "linearizable");
        Files.writeString(folder.resolve("token"), cluster.operator().token());
        Path log = folder.resolve("gateway.log");
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(formerKvctl.stream(), arguments(formerPort))
                        .toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        former = builder.start();
        Orphans.started(former);
        await("the former gateway listens")
                .pollInterval(POLL)
                .failFast(() ->
                        assertThat(former.isAlive()).as(Files.readString(log)).isTrue())
                .until(() -> listens(formerPort));
        new Thread(writer, "gateway-writes").start();
        awaitAWrite();
    }

    /** The former one keeps running. */
    void moveToAGatewayOfThisRelease() {
        String[] arguments = arguments(presentPort).toArray(String[]::new);
        FutureTask<Programs.Ended> ended = new FutureTask<>(() -> InProcessKvctl.run(folder, Map.of(), arguments));
        present = new Thread(ended, "gateway");
        present.start();
        await("the gateway listens")
                .pollInterval(POLL)
                .failFast(() -> assertThat(ended.isDone() ? ended.get() : null).isNull())
                .until(() -> listens(presentPort));
        port = presentPort;
        awaitAWrite();
    }

    private Stream<String> arguments(int listen) {
        return Stream.of(
                "redis",
                "--bucket=redis",
                "--listen=127.0.0.1:" + listen,
                "--deadline=" + Trial.TIMEOUT.toSeconds() + "s",
                "--insecure",
                "--timeout=30s",
                "--endpoints=" + cluster.seeds(),
                "--ca=" + cluster.operator().publicAuthority(),
                "--token-file=" + folder.resolve("token"));
    }

    private static boolean listens(int port) {
        try (Jedis redis = connect(port)) {
            return redis.ping().equals("PONG");
        } catch (JedisConnectionException notYet) {
            return false;
        }
    }

    private static Jedis connect(int port) {
        return new Jedis(
                "127.0.0.1",
                port,
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .timeoutMillis((int) Patience.LIMIT.toMillis())
                        .build());
    }

    /** Waits for two, since the first may have begun before this call. */
    void awaitAWrite() {
        int enough = written.size() + 2;
        await("a write through the gateway")
                .until(() -> written.size() >= enough || writer.isDone() || budget.isExceeded());
        budget.check();
        if (writer.isDone()) {
            assertThatCode(writer::get).doesNotThrowAnyException();
        }
    }

    private Void writeUntilStopped() throws InterruptedException {
        for (int number = 0; !stopped; number++) {
            String key = "once" + number;
            try (Jedis redis = connect(port)) {
                assertThat(redis.set(key, key)).isEqualTo("OK");
                written.add(key);
            } catch (JedisDataException refused) {
                assertThat(refused.getMessage()).matches(PASSING);
                budget.chargeAndBackOff("the Redis client", refused);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return null;
    }

    /** Stops writing, and reads every key through both gateways. */
    void judge() throws InterruptedException, ExecutionException {
        stopped = true;
        writer.get();
        for (int gateway : List.of(formerPort, presentPort)) {
            try (Jedis redis = connect(gateway)) {
                for (String key : written) {
                    assertThat(read(redis, key)).isEqualTo(key);
                }
            }
        }
    }

    private static String read(Jedis redis, String key) {
        return Repetitions.despite(
                "a read of " + key,
                () -> redis.get(key),
                refused -> String.valueOf(refused.getMessage()).matches(PASSING));
    }

    @Override
    public void close() {
        stopped = true;
        if (former != null) {
            former.destroyForcibly().onExit().join();
        }
        if (present != null) {
            present.interrupt();
        }
    }
}
