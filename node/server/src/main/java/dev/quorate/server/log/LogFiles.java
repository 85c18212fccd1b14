package dev.quorate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The log's directory, as far as the log needs it. {@link DiskLogFiles} is the real one; tests put one that records every write under the
 * log, and make from it the disks that a loss of power could leave.
 */
public interface LogFiles {
    /** Where the files are, for messages. */
    String location();

    /** Names of all files, in no order. */
    List<String> names() throws IOException;

    LogFile open(String name) throws IOException;

    /** For {@link LogFile#write}. */
    LogFile openToWrite(String name) throws IOException;

    /** A new file of that many zero bytes, written and synced, so that later writes inside it change no metadata. Open to write. */
    LogFile create(String name, long bytes) throws IOException;

    /** Writes zeros over a file whose content is not needed, if a copy has left out blocks of it. Without room for them, it stays as it is. */
    default void fillHoles(String name) {}

    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    /** Makes creations, renames and deletions durable. */
    void syncDirectory() throws IOException;

    /** One open file. */
    interface LogFile extends AutoCloseable {
        /** A multiple of every disk's sectors, which are what survives a loss of power or does not. */
        int BLOCK_BYTES = 4096;

        /**
         * Writes all that remains of the buffer: whole blocks, whose first lies at a multiple of their size in memory as in the file. Waits while the
         * disk has no room for them.
         */
        void write(ByteBuffer source, long position) throws IOException;

        /** Returns once everything written is on the disk (fdatasync). */
        void force() throws IOException;

        /** Fills the buffer from that position as far as the file goes. */
        void read(ByteBuffer target, long position) throws IOException;

        long length() throws IOException;

        @Override
        void close() throws IOException;
    }
}
