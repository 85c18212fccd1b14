package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;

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

    private static List<String> flags;

    private ClassArchive() {}

    /** Makes the archive unless another JVM of the build has. Empty if the class path has folders, which no archive can hold. */
    static synchronized List<String> flags() {
        if (flags == null) {
            boolean onlyJars = Arrays.stream(Programs.THIS_RELEASE.split(File.pathSeparator))
                    .allMatch(entry -> entry.endsWith(".jar"));
            try {
                flags = onlyJars && prepare() ? List.of("-XX:SharedArchiveFile=" + ARCHIVE) : List.of();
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
            String origin = origin();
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

    private static String origin() {
        return Arrays.stream(Programs.THIS_RELEASE.split(File.pathSeparator))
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
            Path list = Files.write(ARCHIVE.resolveSibling("nodes.classes"), classes);
            List<String> options =
                    List.of("-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + ARCHIVE);
            return succeeds(Programs.server(Programs.THIS_RELEASE, Programs.KVNODE, options), work);
        } finally {
            try (Stream<Path> files = Files.walk(work)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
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
