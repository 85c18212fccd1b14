package dev.quorate.cli.terminal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Locks by which commands exclude each other. The system releases one when its channel is closed or its process ends. */
public final class FileLocks {
    private FileLocks() {}

    /** Creates the file if it is absent, and returns the channel that holds its lock. Null if another command holds it, or has just created or deleted the file. */
    public static @Nullable FileChannel tryLockFile(Path file) throws IOException {
        try {
            if (!Files.exists(file)) {
                Files.createFile(file);
            }
            Object before = key(file);
            FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
            // Another command may have deleted the file meanwhile, and a lock on a deleted file excludes no command.
            if (tryLock(channel) && Files.exists(file) && Objects.equals(before, key(file))) {
                return channel;
            }
            channel.close();
        } catch (FileAlreadyExistsException | NoSuchFileException changedMeanwhile) {
            return null;
        }
        return null;
    }

    private static @Nullable Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** False if another command holds the lock. */
    public static boolean tryLock(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        }
    }
}
