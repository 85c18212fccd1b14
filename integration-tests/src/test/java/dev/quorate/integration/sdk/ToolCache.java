package dev.quorate.integration.sdk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Keeps installed tools from one run of the tests to the next, in the folder of the property {@code tool.cache} or else in {@code ~/.cache/quorate/tools}.
 * Several JVMs may use it at once. Tests only read what they get from it.
 */
public final class ToolCache {
    /** A JVM may hold the lock of a file only once, so its threads queue here first. */
    private static final Map<Path, Object> TURNS = new ConcurrentHashMap<>();

    private ToolCache() {}

    /** Fills an empty folder, or throws. The folder stays where it is, so its files may name absolute paths. */
    public interface Installer {
        void installInto(Path folder) throws IOException, InterruptedException;
    }

    /**
     * The folder with that tool, which is installed first if no earlier run has completed it.
     *
     * @param versions all that decides what gets installed, such as version numbers, commits, and the text of lock files
     */
    public static Path folderOf(String name, List<String> versions, Installer installer)
            throws IOException, InterruptedException {
        Path root = Files.createDirectories(root()).toRealPath();
        String key =
                name + "-" + UUID.nameUUIDFromBytes(String.join("\0", versions).getBytes(StandardCharsets.UTF_8));
        Path folder = root.resolve(key);
        Path complete = root.resolve(key + ".complete");
        synchronized (TURNS.computeIfAbsent(folder, any -> new Object())) {
            try (FileChannel lock = FileChannel.open(
                    root.resolve(key + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                // Closing the file releases the lock, and so does the end of the process.
                lock.lock();
                if (!Files.exists(complete) || !Files.isDirectory(folder)) {
                    Files.deleteIfExists(complete);
                    delete(folder);
                    installer.installInto(Files.createDirectory(folder));
                    Files.createFile(complete);
                }
            }
        }
        return folder;
    }

    /** For scripts that keep their own installations there. */
    public static Path root() {
        String chosen = System.getProperty("tool.cache", "");
        if (!chosen.isEmpty()) {
            return Path.of(chosen);
        }
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        return (caches.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(caches))
                .resolve("quorate/tools");
    }

    /** Removes what an interrupted installation has left. */
    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                // Go makes the folders of its modules read-only.
                file.getParent().toFile().setWritable(true);
                Files.delete(file);
            }
        }
    }
}
