package dev.quorate.integration.api;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.ToolCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The languages of this machine, and the packages of the examples. A test is skipped if a language or its package registry is missing. */
final class Tools {
    static final Path REPOSITORY = Path.of(System.getProperty("repository"));

    /** For a first installation, which may compile gRPC. */
    static final Duration INSTALL_PATIENCE = Duration.ofMinutes(15);

    private Tools() {}

    /** What this script prints about a language, such as its version. */
    static String probe(String script) throws IOException, InterruptedException {
        Ended ended = Programs.run(List.of("sh", "-ec", script), Map.of());
        assumeThat(ended.exitCode())
                .as("skipped: '%s' does not work here", script)
                .isZero();
        return ended.said();
    }

    static String pythonVersion() throws IOException, InterruptedException {
        return probe("python3 -c 'import ensurepip, sys; print(sys.executable, sys.version)'");
    }

    static String nodeVersion() throws IOException, InterruptedException {
        return probe("command -v npm; node --version");
    }

    /** The folder {@code WORK} of the example, with {@code venv} and the stubs. */
    static Path pythonExample() throws IOException, InterruptedException {
        List<String> versions = new ArrayList<>(List.of(pythonVersion(), text("examples/python/requirements.txt")));
        try (Stream<Path> protocol = Files.list(REPOSITORY.resolve("proto/src/main/proto/quorate/kv/v1"))) {
            for (Path file : protocol.sorted().toList()) {
                versions.add(Files.readString(file));
            }
        }
        return example("python", versions);
    }

    /** The folder {@code WORK} of the example, with {@code node_modules}. */
    static Path nodeExample() throws IOException, InterruptedException {
        return example("node", List.of(nodeVersion(), text("examples/node/package.json")));
    }

    private static Path example(String language, List<String> versions) throws IOException, InterruptedException {
        Path script = REPOSITORY.resolve("examples").resolve(language).resolve("run.sh");
        List<String> all = new ArrayList<>(versions);
        all.add(Files.readString(script));
        return ToolCache.folderOf("example-" + language, all, work -> {
            Ended installed = Programs.run(
                    List.of(script.toString(), "--install"), Map.of("WORK", work.toString()), work, INSTALL_PATIENCE);
            assumeThat(installed.exitCode())
                    .as("skipped: the packages of the %s example cannot be installed here:\n%s", language, installed)
                    .isZero();
        });
    }

    static String text(String fileOfRepository) throws IOException {
        return Files.readString(REPOSITORY.resolve(fileOfRepository));
    }
}
