package dev.quorate.server.storage;

import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.server.system.IdentityFile;
import dev.quorate.server.system.JoinedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the data directory, checks that this process may use it, and turns off copy-on-write, under which even an overwrite needs free space. */
public final class DataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final long PATIENCE_SECONDS = 10;

    private DataDirectory() {}

    /** For its owner only, unless it exists. */
    public static Path create(Path directory) throws IOException {
        return DurableFiles.createFolders(directory, FileMode.OWNER_ONLY);
    }

    /**
     * Checks whether this process may use an existing directory. A node that another user started once leaves files that this one cannot open, and a copy belongs
     * to the user who copied it. Without this check, such a file would look damaged later.
     *
     * @throws IOException with the file, its owner and the next step
     */
    public static void requireAccess(Path directory) throws IOException {
        FileStore store = fileStoreOf(directory);
        if (store != null && store.isReadOnly()) {
            throw new IOException(
                    directory + " is on a file system that is mounted read-only. Next: mount it for writing,"
                            + " or set storage.dir to another one");
        }
        requireAccess(directory, directory);
        // Only the node's own files: the root of a disk also has lost+found and files of quotas.
        for (String file : List.of(DirectoryLock.FILE, IdentityFile.NAME, JoinedFile.SETTINGS.fileName())) {
            requireAccess(directory, directory.resolve(file));
        }
        for (String part : List.of("log", "lmdb", "lmdb/runs")) {
            Path folder = directory.resolve(part);
            if (Files.exists(folder)) {
                requireAccess(directory, folder);
                try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
                    for (Path file : files) {
                        requireAccess(directory, file);
                    }
                }
            }
        }
    }

    private static void requireAccess(Path directory, Path file) throws IOException {
        if (Files.exists(file) && !(Files.isReadable(file) && Files.isWritable(file))) {
            String user = System.getProperty("user.name");
            throw new IOException(
                    "user %s may not read and write %s, which belongs to %s. Next: chown -R %s %s && chmod -R u+rwX %s"
                            .formatted(user, file, Files.getOwner(file), user, directory, directory));
        }
    }

    /**
     * Btrfs writes every change to a new place. So a full disk takes no change of an existing file either, and a node ends if it cannot write its log. Files
     * in a directory with the attribute C ({@code chattr +C}) are written in place, if they were created after the directory got it.
     *
     * <p>Call before the first file is created. Logs a warning with the next step if it is too late, or does not work.
     */
    public static void turnOffCopyOnWrite(Path directory) throws IOException {
        FileStore store = fileStoreOf(directory);
        if (store != null && store.type().equals("btrfs")) {
            writeInPlace(directory).ifPresent(LOG::warn);
        }
    }

    /** Returns the warning if the attribute could not be set. */
    static Optional<String> writeInPlace(Path directory) throws IOException {
        for (String part : new String[] {"", "log", "lmdb"}) {
            Path folder = directory.resolve(part);
            if (Files.isDirectory(folder)) {
                run("chattr", "+C", folder.toString());
            }
        }
        Path data = LmdbFile.in(directory);
        Path shown = Files.exists(data) ? data : directory;
        String attributes = run("lsattr", "-d", shown.toString());
        if (attributes.split(" ", 2)[0].contains("C")) {
            return Optional.empty();
        }
        String remedy = "mv D D.old && mkdir -m 700 D && chattr +C D && cp -a --reflink=never D.old/. D/"
                .replace("D", directory.toString());
        return Optional.of(
                "btrfs copies " + shown + " on each write, so a full disk can end this node. Next: stop the node, run "
                        + remedy + ", and start the node again (chattr is part of e2fsprogs)");
    }

    /** The output of the command; empty if the command is missing, fails or takes too long. */
    private static String run(String... command) throws IOException {
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException missing) {
            return "";
        }
        process.getOutputStream().close();
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return "";
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
            return "";
        }
        return process.exitValue() == 0
                ? new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip()
                : "";
    }

    /** Null where Java does not find the mount point, as in a chroot. The directory can be used all the same. */
    private static @Nullable FileStore fileStoreOf(Path file) {
        try {
            return Files.getFileStore(file);
        } catch (IOException unknown) {
            return null;
        }
    }
}
