package dev.quorate.benchmarks.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Terminal;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Machine, JVM and version: without them, a figure cannot be compared with another. */
public final class Surroundings {
    private Surroundings() {}

    public static JsonObject json(Terminal terminal) throws InterruptedException {
        JsonObject json = new JsonObject();
        json.addProperty("when", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        json.addProperty("git", gitId(terminal));
        json.addProperty("java", Runtime.version().toString());
        json.addProperty("jvm", System.getProperty("java.vm.name"));
        json.add(
                "clientFlags",
                Json.strings(ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        // The path of the class archive does not affect the figures.
                        .filter(flag -> flag.startsWith("-X") && !flag.matches("-XX:(SharedArchiveFile|AOTCache)=.*"))
                        .toList()));
        json.addProperty("processors", Runtime.getRuntime().availableProcessors());
        json.addProperty(
                "system",
                System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                        + System.getProperty("os.arch"));
        return json;
    }

    private static String gitId(Terminal terminal) throws InterruptedException {
        String home = terminal.environment().getOrDefault(LocalCluster.HOME_VARIABLE, ".");
        // Measuring works without Git.
        return Programs.output(Path.of(home), "git", "describe", "--always", "--dirty", "--abbrev=10")
                .orElse("unknown");
    }
}
