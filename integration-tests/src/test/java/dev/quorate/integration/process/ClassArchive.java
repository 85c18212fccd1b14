package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.sdk.ToolCache;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A class data archive for the nodes and kvctl processes of the tests, as the launcher makes one for real nodes. They start hundreds of times, and faster with it. */
public final class ClassArchive {
    /** Programs that load the classes of a node without TLS, of one with TLS, and of kvctl. */
    private static final List<String> RECORDINGS = List.of(
            "dev.quorate.server.app.ArchiveRecording",
            "dev.quorate.server.app.TlsRecording",
            "dev.quorate.cli.ArchiveRecording");

    private static final Path ARCHIVE = Path.of("target/nodes.jsa").toAbsolutePath();

    /** Says what the archive was made from. The JVM refuses it for other jars. */
    private static final Path ORIGIN = ARCHIVE.resolveSibling("nodes.origin");

    private static final Path CLASSES = ARCHIVE.resolveSibling("nodes.classes");

    private static List<String> flags;

    private ClassArchive() {}

    /** For a node with this class path, which may be that of a {@link FormerRelease}. */
    static List<String> flagsFor(String classPath) {
        try {
            List<String> ofThisRelease = ofThisRelease();
            return ofThisRelease.isEmpty() || classPath.equals(Programs.THIS_RELEASE)
                    ? ofThisRelease
                    : ofFormerRelease(classPath);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Makes the archive unless another JVM of the build has. Empty if the class path has folders, which no archive can hold. */
    private static synchronized List<String> ofThisRelease() throws IOException, InterruptedException {
        if (flags == null) {
            boolean onlyJars = leadingJars(Programs.THIS_RELEASE).equals(Programs.THIS_RELEASE);
            flags = onlyJars && prepare() ? List.of("-XX:SharedArchiveFile=" + ARCHIVE) : List.of();
        }
        return flags;
    }

    /** A former release loads nearly the same classes, so it needs no recording. Its jars never change, so its archive serves later builds too. */
    private static List<String> ofFormerRelease(String classPath) throws IOException, InterruptedException {
        String jars = leadingJars(classPath);
        Path archive = ToolCache.folderOf(
                        "class-archive",
                        List.of(origin(jars)),
                        folder -> dump(jars, folder.resolve("nodes.jsa"), folder))
                .resolve("nodes.jsa");
        return Files.exists(archive) ? List.of("-XX:SharedArchiveFile=" + archive) : List.of();
    }

    /** The JVM accepts an archive that was made from the beginning of its class path. */
    private static String leadingJars(String classPath) {
        return Arrays.stream(classPath.split(File.pathSeparator))
                .takeWhile(entry -> entry.endsWith(".jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Makes the archives of {@code ./kvctl} and {@code ./kvnode} if they are missing. Tests forbid the launchers to build, and so to make them. */
    public static void makeThoseOfTheLaunchers() throws IOException, InterruptedException {
        String script = "home=$(cd \"$0\" && pwd -P); program=kvctl; . \"$home/cli/src/main/launcher/launcher.sh\";"
                + " prepare never; make_archives";
        List<String> command = List.of("sh", "-euc", script, System.getProperty("repository"));
        Programs.Ended ended = Programs.run(command, Map.of(), Path.of("."), Duration.ofMinutes(10));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** Returns whether there is an archive. Without one, the tests are only slower. */
    private static boolean prepare() throws IOException, InterruptedException {
        try (FileChannel lock = FileChannel.open(
                ARCHIVE.resolveSibling("nodes.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Closing the file releases it.
            lock.lock();
            String origin = origin(Programs.THIS_RELEASE);
            if (Files.exists(ARCHIVE)
                    && Files.exists(ORIGIN)
                    && Files.readString(ORIGIN).equals(origin)) {
                return true;
            }
            Files.deleteIfExists(ORIGIN);
            if (!make()) {
                return false;
            }
            Files.writeString(ORIGIN, origin);
            return true;
        }
    }

    private static String origin(String jars) {
        return Arrays.stream(jars.split(File.pathSeparator))
                .map(File::new)
                .map(jar -> jar + " " + jar.length() + " " + jar.lastModified())
                .collect(
                        Collectors.joining("\n", System.getProperty("java.home") + " " + Runtime.version() + "\n", ""));
    }

    private static boolean make() throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(ARCHIVE.getParent(), "recording");
        try {
            Set<String> classes = new LinkedHashSet<>();
            for (String main : RECORDINGS) {
                classes.addAll(loadedBy(main, Files.createDirectory(work.resolve(main))));
            }
            Files.write(CLASSES, classes);
            return dump(Programs.THIS_RELEASE, ARCHIVE, work);
        } finally {
            try (Stream<Path> files = Files.walk(work)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static boolean dump(String jars, Path archive, Path work) throws IOException, InterruptedException {
        List<String> options =
                List.of("-Xshare:dump", "-XX:SharedClassListFile=" + CLASSES, "-XX:SharedArchiveFile=" + archive);
        return succeeds(Programs.server(jars, Programs.KVNODE, options), work);
    }

    /** The lines of the program's class list; none if it fails. */
    private static List<String> loadedBy(String main, Path sample) throws IOException, InterruptedException {
        Path list = sample.resolveSibling(main + ".classes");
        List<String> command = Programs.server(
                System.getProperty("java.class.path"),
                main,
                List.of("-XX:DumpLoadedClassList=" + list),
                sample.toString());
        if (!succeeds(command, sample)) {
            return List.of();
        }
        // Later JDKs number the classes, and the numbers of several lists would clash. Only classes of other loaders,
        // which have a source, need them.
        return Files.readAllLines(list).stream()
                .filter(line -> !line.contains(" source: "))
                .map(line -> line.replaceFirst(" id: \\d+$", ""))
                .toList();
    }

    private static boolean succeeds(List<String> command, Path folder) throws IOException, InterruptedException {
        Programs.Ended ended = Programs.run(command, Map.of(), folder, Duration.ofMinutes(10));
        if (ended.exitCode() != 0) {
            System.out.println("Processes will start slower, because this has failed: " + ended);
        }
        return ended.exitCode() == 0;
    }
}
