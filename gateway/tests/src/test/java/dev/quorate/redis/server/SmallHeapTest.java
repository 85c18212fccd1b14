package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.server.Capacity;
import dev.quorate.redis.RespClient;
import dev.quorate.redis.protocol.SizeLimit;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway in a process with 64 MiB of heap, which ends if it runs out of memory. Its clients ask for many times as much. */
@Tag("full")
class SmallHeapTest {
    private static final String LARGE = "v".repeat(1_000_000);

    private final List<RespClient> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    private Process process;
    private int port;
    private int metricsPort;

    /** Prints the ports, and serves until its input ends. */
    public static void main(String[] arguments) throws IOException {
        TestGateway gateway = new TestGateway();
        gateway.independentKeys = true;
        gateway.capacity = Capacity.ofHeap(Runtime.getRuntime().maxMemory());
        IntStream.range(0, 8).forEach(n -> gateway.store.put("k" + n, LARGE));
        System.out.println(gateway.running().port() + " " + gateway.running().metricsPort());
        System.in.readAllBytes();
    }

    @BeforeEach
    void start() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+DisplayVMOutputToStderr",
                        // A warning of the JVM would otherwise come before the ports.
                        "-Xlog:disable",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectError(folder.resolve("errors").toFile())
                .start();
        BufferedReader output = process.inputReader();
        String[] ports = output.readLine().split(" ");
        port = Integer.parseInt(ports[0]);
        metricsPort = Integer.parseInt(ports[1]);
    }

    @AfterEach
    void stop() throws Exception {
        process.destroyForcibly().waitFor();
        closeClients();
        assertThat(Files.readString(folder.resolve("errors"))).doesNotContain("OutOfMemoryError", "Exception");
    }

    @Test
    void itSurvivesBadInputHalfCommandsAndSlowReaders() throws IOException {
        for (String input : List.of(
                "*2147483647\r\n",
                "*1\r\n$536870912\r\n",
                "*1\r\n$99999999999\r\n",
                "*1\r\n".repeat(10_000),
                "x".repeat(50_000))) {
            RespClient client = client();
            client.sendRaw(input);
            assertThat(client.reply()).startsWith("-ERR");
        }

        for (int i = 0; i < 200; i++) {
            client().sendRaw("*2\r\n$4\r\nECHO\r\n$4000000\r\nx");
        }
        TestGateway.awaitMetric(metricsPort, "reading_pauses_total", count -> count >= 198);
        assertThat(client().call("STRLEN k0")).isEqualTo(":1000000");
        // Whichever of them gets the memory next then sees that its client is gone.
        closeClients();
        TestGateway.awaitIdle(metricsPort);

        assertThat(client().call("MGET" + " k0 k1 k2 k3 k4 k5 k6 k7".repeat(1000)))
                .startsWith("-ERR")
                .contains("limit");
        for (int i = 0; i < 30; i++) {
            client().send(IntStream.range(0, 100).mapToObj(n -> "GET k" + n % 8).toArray(String[]::new));
        }
        TestGateway.awaitMetric(metricsPort, "refusals_total{kind=\"busy\"}", count -> count > 0);
        assertThat(client().call("INCR small")).isEqualTo(":1");
        closeClients();
        TestGateway.awaitIdle(metricsPort);

        assertThat(client().call("GET k0")).hasSize(1_000_001);
        TestGateway.awaitMetric(metricsPort, "refusals_total{kind=\"failed\"}", count -> count == 0);
    }

    /** Short arguments take the most memory for their size. The other connection's command is no bulk call, and has room beside it. */
    @Test
    void itServesTheLargestBulkCallsAndRefusesLargerOnes() throws IOException {
        RespClient client = client();
        client.sendRaw("*100000\r\n");
        Matcher refusal =
                Pattern.compile("^-ERR the command takes .* limit of (\\d+);").matcher(client.reply());
        assertThat(refusal.find()).isTrue();
        int limitBytes = Integer.parseInt(refusal.group(1));
        client = client();

        // A key has six bytes, and twelve on the wire.
        int keys = (limitBytes - 200) / (12 + SizeLimit.ARGUMENT_BYTES);
        assertThat(keys).isGreaterThan(40_000);
        assertThat(client.call("MSET" + keys(keys / 2, " %s 123456"))).isEqualTo("+OK");
        assertThat(client.call("EXISTS" + keys(keys + 1, " %s"))).startsWith("-ERR the command takes");
        assertThat(client.call("MGET" + keys(keys, " %s")).split(", ")).hasSize(keys);
        assertThat(client.call("DEL" + keys(keys, " %s"))).isEqualTo(":" + keys / 2);

        int commands = limitBytes / (25 + 2 * SizeLimit.ARGUMENT_BYTES);
        client.send(("MULTI" + keys(commands, ",DEL %s")).split(","));
        assertThat(client.replies(1 + commands)).containsOnly("+OK", "+QUEUED");
        assertThat(client().call("SET k0 " + LARGE)).isEqualTo("+OK");
        assertThat(client.call("EXEC").split(", ")).hasSize(commands);
        closeClients();
        TestGateway.awaitIdle(metricsPort);
    }

    private static String keys(int count, String form) {
        return IntStream.range(100_000, 100_000 + count)
                .mapToObj(form::formatted)
                .collect(Collectors.joining());
    }

    private RespClient client() throws IOException {
        clients.add(RespClient.at(port));
        return clients.get(clients.size() - 1);
    }

    private void closeClients() throws IOException {
        for (RespClient client : clients) {
            client.close();
        }
        clients.clear();
    }
}
