package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A class data archive for the nodes of the tests, as the launcher makes one for real nodes. They start hundreds of times, and faster with it. */
final class ClassArchive {
    private static List<String> flags;

    private ClassArchive() {}

    /** Makes the archive at the first call. Empty if the class path has folders, which no archive can hold. */
    static synchronized List<String> flags() {
        if (flags == null) {
            boolean onlyJars = Arrays.stream(Programs.THIS_RELEASE.split(File.pathSeparator))
                    .allMatch(entry -> entry.endsWith(".jar"));
            try {
                flags = onlyJars ? record() : List.of();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(interrupted);
            }
        }
        return flags;
    }

    /** Makes the archives of {@code ./kvctl} and {@code ./kvnode} if they are missing. Tests forbid the launchers to build, and so to make them. */
    static void makeThoseOfTheLaunchers() throws IOException, InterruptedException {
        String script = "home=$(cd \"$0\" && pwd -P); program=kvctl; . \"$home/cli/src/main/launcher/launcher.sh\";"
                + " prepare never; make_archives";
        List<String> command = List.of("sh", "-euc", script, System.getProperty("repository"));
        Programs.Ended ended = Programs.run(command, Map.of(), Path.of("."), Duration.ofMinutes(5));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    private static List<String> record() throws IOException, InterruptedException {
        Path classes = Path.of("target/nodes-" + FreePorts.FORK + ".classes").toAbsolutePath();
        String archive = "-XX:SharedArchiveFile=" + classes.resolveSibling("nodes-" + FreePorts.FORK + ".jsa");
        Path sample = Files.createTempDirectory(classes.getParent(), "recording");
        try {
            boolean made = succeeds(List.of("-XX:DumpLoadedClassList=" + classes), sample)
                    && succeeds(List.of("-Xshare:dump", "-XX:SharedClassListFile=" + classes, archive), sample);
            // Without it the tests are only slower.
            return made ? List.of(archive) : List.of();
        } finally {
            try (Stream<Path> files = Files.walk(sample)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static boolean succeeds(List<String> options, Path sample) throws IOException, InterruptedException {
        List<String> command = Programs.server(
                Programs.THIS_RELEASE, "dev.quorate.server.app.ArchiveRecording", options, sample.toString());
        return Programs.run(command, Map.of(), sample, Duration.ofMinutes(3)).exitCode() == 0;
    }
}
