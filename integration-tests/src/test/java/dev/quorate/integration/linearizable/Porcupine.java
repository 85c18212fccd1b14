package dev.quorate.integration.linearizable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.DriverProcess;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.integration.sdk.ToolCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The Go program of {@code integration-tests/linearizability}: its clients run from the start, until it is asked for its verdict on their histories. A
 * {@link Budget} bounds how long one of their keys may stay unavailable at all nodes.
 */
public final class Porcupine implements PacedClients, AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    private final DriverProcess clients;
    private final Budget budget = new Budget("Porcupine's clients");

    /** Lints, tests and builds the program, unless an earlier test has done so with the same sources. Skips the test without Go. */
    public static Path build() throws IOException, InterruptedException {
        Ended go = Programs.run(List.of("sh", "-c", "go version"), Map.of());
        assumeTrue(go.exitCode() == 0, "go is missing");
        String script = """
                cp '%s'/*.exe "$PROTOC"; chmod +x "$PROTOC"
                cp -r "$REPOSITORY/integration-tests/linearizability" checker; checker/build
                mv checker/bin/linearizability .; rm -r checker "$PROTOC"
                """.formatted(System.getProperty("protoc"));
        List<String> inputs = new ArrayList<>(List.of(go.out(), script));
        for (String sources : List.of("integration-tests/linearizability", "proto/src/main/proto/quorate/kv/v1")) {
            try (Stream<Path> files = Files.list(Sdk.REPOSITORY.resolve(sources))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    inputs.add(file.getFileName() + "\n" + Files.readString(file));
                }
            }
        }
        return ToolCache.folderOf("porcupine", inputs, folder -> Sdk.succeed(script, folder, folder));
    }

    /** @param built what {@link #build} has returned */
    public Porcupine(Path built, String options) throws IOException {
        clients = new DriverProcess(
                "./linearizability -seed " + Long.toUnsignedString(Trial.SEED) + " " + options, built);
    }

    /** @param unknown writes that may or may not have been applied */
    public record Progress(long answered, long unknown) {}

    @Override
    public long answered(List<String> endpoints) throws IOException {
        return progress(endpoints).answered();
    }

    /** Waits until each key that is unavailable now is served again. A fault must last until then, or it would end before a slow failover shows. */
    @Override
    public void awaitTheEndOfOutages() {
        long beganNanos = System.nanoTime();
        await("the keys of late and failed operations are served")
                .pollInterval(POLL)
                .pollInSameThread()
                .until(() -> {
                    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
                    return perform(new JsonObject()).get("lastingMillis").getAsLong() <= waitedMillis;
                });
    }

    /** Prints how much of the budget is used, and names the next phase. */
    @Override
    public void phase(String next) {
        budget.phase(next);
    }

    private JsonObject perform(JsonObject step) throws IOException {
        JsonObject answer = clients.perform(step);
        budget.waited(Duration.ofMillis(answer.get("outageMillis").getAsLong()), "a key that no node has served");
        budget.check();
        return answer;
    }

    /** Also gives the clients these endpoints. */
    public Progress progress(List<String> endpoints) throws IOException {
        JsonArray addresses = new JsonArray();
        endpoints.forEach(addresses::add);
        JsonObject step = new JsonObject();
        step.add("endpoints", addresses);
        JsonObject answer = perform(step);
        return new Progress(
                answer.get("answered").getAsLong(), answer.get("unknown").getAsLong());
    }

    /** From now on the clients make at most so many operations a second. */
    @Override
    public void pace(int rate) throws IOException {
        JsonObject step = new JsonObject();
        step.addProperty("rate", rate);
        perform(step);
    }

    /** The clients use each key once more that they have left at least so long ago, before any new one. */
    void reuseKeysIdleFor(Duration idle) throws IOException {
        JsonObject step = new JsonObject();
        step.addProperty("reuseAfterSeconds", idle.toSeconds());
        perform(step);
    }

    /** How many of those keys are left. */
    int keysToReuse() throws IOException {
        return perform(new JsonObject()).get("toReuse").getAsInt();
    }

    /** Ends the clients, and prints the counts after this label. */
    public JsonObject verdict(String label) throws IOException {
        JsonObject check = new JsonObject();
        check.addProperty("check", true);
        JsonObject verdict = perform(check);
        budget.judge();
        JsonObject counts = verdict.deepCopy();
        counts.remove("example");
        System.out.println(label + ": " + counts);
        return verdict;
    }

    public static void assertLinearizable(JsonObject verdict) {
        assertLinearizable(verdict, "get", "put", "delete", "increment");
    }

    /** @param kinds of operations, each of which must have succeeded */
    static void assertLinearizable(JsonObject verdict, String... kinds) {
        assertThat(verdict.get("violated").getAsInt())
                .as("violated keys, such as%n%s", verdict.get("example").getAsString())
                .isZero();
        assertThat(verdict.get("undecided").getAsInt())
                .as("keys whose check took too long")
                .isZero();
        assertThat(verdict.getAsJsonObject("done").keySet()).containsOnly(kinds);
    }

    @Override
    public void close() {
        clients.close();
    }
}
