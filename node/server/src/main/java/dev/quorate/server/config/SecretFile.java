package dev.quorate.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/** Whether a file keeps its secret. */
public final class SecretFile {
    private static final Path PROCESS = Path.of("/proc/self/status");
    private static final int READABLE_BY_ALL = 0004;
    private static final int READABLE_BY_GROUP = 0040;
    private static final int WRITABLE_BY_OWNER = 0200;

    private SecretFile() {}

    /**
     * The group may read a file of root if this process belongs to the group. Packages install such files, since a node that does not run as root could not
     * read them otherwise. Orchestrators mount secrets like that, read-only, so that their mode cannot be changed. If this process could change the mode, the
     * file is readable by mistake.
     */
    public static boolean isReadableByOthers(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return false;
        }
        int mode = attribute(file, "mode");
        if ((mode & READABLE_BY_ALL) != 0) {
            return true;
        }
        if ((mode & READABLE_BY_GROUP) == 0) {
            return false;
        }
        boolean ownerIsRoot = attribute(file, "uid") == 0;
        boolean left = "root".equals(System.getProperty("user.name")) && (mode & WRITABLE_BY_OWNER) != 0;
        return !ownerIsRoot || left || !isOwnGroup(attribute(file, "gid"));
    }

    private static int attribute(Path file, String name) throws IOException {
        return (int) Objects.requireNonNull(Files.getAttribute(file, "unix:" + name), name);
    }

    /** Without such a list, as on macOS, a process that is not root can have read the file only by its group. */
    private static boolean isOwnGroup(int group) throws IOException {
        return !Files.exists(PROCESS)
                || Files.readAllLines(PROCESS).stream()
                        .filter(line -> line.startsWith("Gid:") || line.startsWith("Groups:"))
                        .flatMap(line -> Arrays.stream(line.split("\\s+")))
                        .anyMatch(Integer.toString(group)::equals);
    }
}
