package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The release from which clusters are upgraded. The file {@code integration-tests/upgrade-from} has its commit. Its node is built once from the
 * repository's history, into {@code target/former-release} or {@code -Dformer.cache=FOLDER}.
 */
public enum FormerRelease {
    /** The release before this one: version 1.4.0, which has level 11. */
    PREVIOUS;

    private static final Path REPOSITORY =
            Path.of(System.getProperty("repository", "..")).toAbsolutePath();
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** The builds of these commits have no switch for Error Prone, which costs time even without any check. */
    private static final Pattern STATIC_ANALYSIS = Pattern.compile(
            "(?s)<arg>-Xplugin:ErrorProne.*?</arg>|<annotationProcessorPaths>.*?</annotationProcessorPaths>");

    /** For {@link ClusterNode#install}. Skips the calling test if the history lacks the commit. */
    public synchronized String classPath() throws IOException, InterruptedException {
        // A class archive holds only the jars that come before any folder.
        String classPath = Arrays.stream(built().split(File.pathSeparator))
                .sorted(Comparator.comparing(entry -> !entry.endsWith(".jar")))
                .collect(Collectors.joining(File.pathSeparator));
        // Both archives are made now, and not while a cluster under load waits for its next node.
        ClassArchive.flagsFor(classPath);
        return classPath;
    }

    /** Its tar.gz, with the chart. Skips the calling test if the history lacks the commit. */
    public synchronized Path archive() throws IOException, InterruptedException {
        return Path.of(cached(commit() + "-package", this::buildArchive));
    }

    private String built() throws IOException, InterruptedException {
        return cached(commit(), this::build);
    }

    private interface Build {
        /** Returns the files that it has made, as a class path. */
        String into(Path folder) throws IOException, InterruptedException;
    }

    private static String cached(String name, Build build) throws IOException, InterruptedException {
        Path folder = REPOSITORY
                .resolve(System.getProperty("former.cache", "target/former-release"))
                .resolve(name);
        Path built = Files.createDirectories(folder).resolve("built.classpath");
        try (FileChannel lock =
                FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Several builds may share the cache. Closing the file releases the lock.
            lock.lock();
            if (!isComplete(built)) {
                Files.writeString(built, build.into(folder));
            }
            return Files.readString(built);
        }
    }

    private static boolean isComplete(Path built) throws IOException {
        return Files.exists(built)
                && Arrays.stream(Files.readString(built).split(File.pathSeparator))
                        .allMatch(entry -> new File(entry).exists());
    }

    public String commit() throws IOException {
        return Files.readString(REPOSITORY.resolve("integration-tests/upgrade-from"))
                .strip();
    }

    /** Writes the release's files that match these pathspecs of git into the folder. Skips the calling test if the history lacks the commit. */
    public void unpack(Path folder, String... paths) throws IOException, InterruptedException {
        String commit = commit();
        assumeTrue(
                isInHistory(commit),
                "commit " + commit + " of the file integration-tests/upgrade-from is not in the history:"
                        + " this test needs git and a full clone (git fetch --unshallow)");
        String archive = Files.createDirectories(folder).resolve("sources.tar").toString();
        Stream<String> command = Stream.of("git", "archive", "--output", archive, commit, "--");
        run(REPOSITORY, Stream.concat(command, Stream.of(paths)).toArray(String[]::new));
        run(folder, "tar", "-xf", archive);
    }

    private String build(Path folder) throws IOException, InterruptedException {
        unpack(folder, ".", ":!*/src/test/*", ":!*.md");
        packageModule(folder, "node/server");
        Path server = folder.resolve("node/server/target");
        return server.resolve("classes")
                + File.pathSeparator
                + Files.readString(server.resolve("kvnode.classpath")).strip();
    }

    private String buildArchive(Path folder) throws IOException, InterruptedException {
        unpack(folder, ".", ":!*/src/test/*");
        packageModule(folder, "distribution");
        try (Stream<Path> files = Files.list(folder.resolve("distribution/target"))) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void packageModule(Path folder, String module) throws IOException, InterruptedException {
        // That commit passed its checks when it was made.
        Path pom = folder.resolve("pom.xml");
        Files.writeString(pom, STATIC_ANALYSIS.matcher(Files.readString(pom)).replaceAll(""));
        run(
                folder,
                "./mvnw",
                "-q",
                "-B",
                "-DskipTests",
                "-Dspotless.check.skip",
                "-Denforcer.skip",
                "-Dmaven.source.skip",
                "-pl",
                module,
                "-am",
                "package");
    }

    private static boolean isInHistory(String commit) throws InterruptedException {
        try {
            return Programs.run(List.of("git", "cat-file", "-e", commit), Map.of(), REPOSITORY, PATIENCE)
                            .exitCode()
                    == 0;
        } catch (IOException noGit) {
            return false;
        }
    }

    private static void run(Path directory, String... command) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MAVEN_OPTS",
                System.getenv().getOrDefault("MAVEN_OPTS", "") + " -XX:TieredStopAtLevel=1");
        Programs.Ended ended = Programs.run(List.of(command), variables, directory, PATIENCE);
        assertThat(ended.exitCode()).as("exit code of %s", ended).isZero();
    }
}
