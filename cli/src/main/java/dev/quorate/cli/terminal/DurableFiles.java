package dev.quorate.cli.terminal;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/** Files that only their owner can read, and that are complete or absent after a crash. */
public final class DurableFiles {
    public static final String TEMPORARY = ".tmp";

    private DurableFiles() {}

    public static void createFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Path parent = Objects.requireNonNull(folder.toAbsolutePath().getParent(), "the root exists");
            Files.createDirectories(parent);
            Files.createDirectory(folder, mode(folder, "rwx------"));
            syncFolder(parent);
        }
    }

    /** Opens the file that {@link #publish} gives the name of the target. */
    public static FileChannel begin(Path target) throws IOException {
        Files.deleteIfExists(temporary(target));
        return FileChannel.open(
                temporary(target),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                mode(target, "rw-------"));
    }

    public static void publish(FileChannel written, Path target) throws IOException {
        written.force(true);
        written.close();
        Files.move(temporary(target), target, StandardCopyOption.ATOMIC_MOVE);
        syncFolder(target.resolveSibling("."));
    }

    public static void replace(Path target, byte[] content) throws IOException {
        try (FileChannel file = begin(target)) {
            Channels.newOutputStream(file).write(content);
            publish(file, target);
        } finally {
            Files.deleteIfExists(temporary(target));
        }
    }

    /** False if another command holds the lock. */
    public static boolean tryLock(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        }
    }

    public static Path temporary(Path target) {
        return target.resolveSibling(target.getFileName() + TEMPORARY);
    }

    /** The cause in words: Java's message for the commonest ones is only the file's name. */
    public static String cause(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        }
        return failure instanceof FileAlreadyExistsException
                ? failure.getMessage() + " is not a folder"
                : String.valueOf(failure.getMessage());
    }

    private static void syncFolder(Path folder) throws IOException {
        FileChannel opened;
        try {
            opened = FileChannel.open(folder, StandardOpenOption.READ);
        } catch (AccessDeniedException notReadable) {
            return; // as all folders on Windows, and parents that allow only to add entries
        }
        try (opened) {
            opened.force(true);
        }
    }

    private static FileAttribute<?>[] mode(Path file, String permissions) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
