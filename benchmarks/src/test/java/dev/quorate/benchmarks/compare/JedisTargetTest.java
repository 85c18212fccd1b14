package dev.quorate.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.benchmarks.cluster.Programs;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Against a real Valkey: an operation counts only if it did what the comparison says. */
@Tag("full")
class JedisTargetTest {
    private static final String PROGRAM = "valkey-server";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsMissingKeysAndWritesThatNoReplicaHas(boolean batched, @TempDir Path folder) throws Exception {
        assumeTrue(Programs.output(folder, PROGRAM, "--version").isPresent(), "needs " + PROGRAM);
        try (ValkeyCluster valkey = new ValkeyCluster(folder.resolve("valkey"), PROGRAM)) {
            valkey.start();
            try (Target patient = connect(valkey, batched, Patience.LIMIT);
                    Target hasty = connect(valkey, batched, Duration.ofMillis(50))) {
                assertThat(Loads.once(Operation.PUT, patient, 0, 300)).isEmpty();
                assertThat(Loads.once(Operation.GET, patient, 0, 307)).isEqualTo(Map.of("MISSING", 7L));

                kill(valkey, 3);
                assertThat(Loads.once(Operation.PUT, patient, 0, 4)).isEmpty();
                kill(valkey, 2);
                assertThat(Loads.once(Operation.PUT, hasty, 0, 4)).isEqualTo(Map.of("NOT_SYNCED", 4L));
                kill(valkey, 1);
                assertThat(Loads.once(Operation.GET, patient, 0, 4)).isEqualTo(Map.of("JedisConnectionException", 4L));
            }
        }
        assertThat(folder).isEmptyDirectory();
    }

    /** Without other writers, WAITAOF alone takes up to a second, and after WAIT it does not. The slow log of Valkey lists the commands, the latest first. */
    @Test
    void aBatchNeedsNoOtherWriterToBeConfirmed(@TempDir Path folder) throws Exception {
        assumeTrue(Programs.output(folder, PROGRAM, "--version").isPresent(), "needs " + PROGRAM);
        try (ValkeyCluster valkey = new ValkeyCluster(folder.resolve("valkey"), PROGRAM)) {
            valkey.start();
            try (Target target = connect(valkey, true, Patience.LIMIT);
                    Jedis primary = JedisTarget.connect(valkey.address(1), Patience.LIMIT)) {
                primary.configSet(Map.of("slowlog-log-slower-than", "0", "slowlog-max-len", "100000"));
                assertThat(Loads.once(Operation.PUT, target, 0, 1)).isEmpty();

                assertThat(primary.slowlogGet(-1))
                        .extracting(entry -> entry.getArgs().get(0))
                        .containsSubsequence("WAITAOF", "WAIT", "SET");
            }
        }
    }

    /** Jedis sends 8 KiB at a time. Over these sizes, that border passes through every command after the SET. */
    @Test
    void aBatchIsConfirmedWhereverItsBytesAreDivided(@TempDir Path folder) throws Exception {
        assumeTrue(Programs.output(folder, PROGRAM, "--version").isPresent(), "needs " + PROGRAM);
        try (ValkeyCluster valkey = new ValkeyCluster(folder.resolve("valkey"), PROGRAM)) {
            valkey.start();
            AtomicInteger size = new AtomicInteger();
            try (Target target = JedisTarget.batched(valkey.address(1), Patience.LIMIT, key -> new byte[size.get()])) {
                for (size.set(8192 - 200); size.get() < 8192; size.incrementAndGet()) {
                    assertThat(Loads.once(Operation.PUT, target, 0, 1))
                            .as("with %s bytes", size)
                            .isEmpty();
                }
            }
        }
    }

    private static Target connect(ValkeyCluster valkey, boolean batched, Duration timeout) {
        return batched
                ? JedisTarget.batched(valkey.address(1), timeout, key -> key)
                : JedisTarget.pooled(valkey.address(1), timeout, key -> key, 8);
    }

    private static void kill(ValkeyCluster valkey, int node) {
        ProcessHandle process =
                ProcessHandle.of(valkey.processes().pids().get(node - 1)).orElseThrow();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.onExit().join();
    }
}
