package dev.quorate.cli.terminal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;

/** Locks by which commands exclude each other. The system releases one when its channel is closed or its process ends. */
public final class FileLocks {
    private FileLocks() {}

    /** False if another command holds the lock. */
    public static boolean tryLock(FileChannel lock) throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        }
    }
}
