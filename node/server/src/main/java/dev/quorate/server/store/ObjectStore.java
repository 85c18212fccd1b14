package dev.quorate.server.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * Files by keys such as {@code a/b/c}, which {@link StoreSession} has checked. A file becomes visible whole or not at all. The methods block, any thread may
 * call them, and they report the failures of the store as {@link StoreException}.
 */
interface ObjectStore extends AutoCloseable {
    /** Hears of bytes before they are sent. It may wait, or throw to end the transfer. */
    interface SendGate {
        void pass(long bytes) throws StoreException;
    }

    /** Decides about a request that has failed for a cause that may pass. */
    interface RetryGate {
        /**
         * Waits before the next attempt, or returns false if there is none. It may throw to end the request.
         *
         * @param beganNanos the {@link System#nanoTime} of the first attempt
         */
        boolean awaitNext(int attempt, long beganNanos) throws StoreException;
    }

    /** The same store for one job, which repeats requests as the gate says. It shares this one's connections, and needs no closing. */
    default ObjectStore retrying(RetryGate gate) {
        return this;
    }

    /** What lies directly in a folder, of which the top one is "". A folder that does not exist is empty. */
    FolderContents list(String folder) throws StoreException;

    /** Whether a file with such a name lies at any depth below the folder. */
    boolean hasFileBelow(String folder, Predicate<String> name) throws StoreException;

    void put(String key, byte[] content) throws StoreException;

    void put(String key, Path file, SendGate gate) throws IOException;

    /** The stream fails if it ends early. */
    InputStream open(String key, long offset) throws StoreException;

    /** Whether an archived file is thawed, or its thawing has begun. False for a missing file. */
    default boolean isThawed(String key) throws StoreException {
        return false;
    }

    /** A missing file is no error. */
    void delete(String key) throws StoreException;

    /** Does nothing to a folder that still has files. */
    void deleteFolder(String folder) throws StoreException;

    /** Removes what interrupted puts have left anywhere below the folder. */
    void removePieces(String folder) throws StoreException;

    @Override
    void close();
}
