package dev.quorate.server.storage;

import static dev.quorate.server.storage.LmdbLayout.MAGIC;
import static dev.quorate.server.storage.LmdbLayout.MAX_PAGE_BYTES;
import static dev.quorate.server.storage.LmdbLayout.META_BYTES;
import static dev.quorate.server.storage.LmdbLayout.META_LAST_PAGE_AT;
import static dev.quorate.server.storage.LmdbLayout.META_MAGIC_AT;
import static dev.quorate.server.storage.LmdbLayout.META_PAGE_BYTES_AT;
import static dev.quorate.server.storage.LmdbLayout.META_TRANSACTION_AT;
import static dev.quorate.server.storage.LmdbLayout.META_VERSION_AT;
import static dev.quorate.server.storage.LmdbLayout.VERSION;

import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Checks LMDB's data file before it is mapped. LMDB does not check it, and access to a page beyond the end of a truncated file is a SIGBUS, which ends
 * the JVM without an error message. {@link LmdbLayout} describes the meta pages.
 */
public final class LmdbFile {
    private LmdbFile() {}

    public static Path in(Path dataDirectory) {
        return ofEnvironment(dataDirectory.resolve("lmdb"));
    }

    /** The data file of the LMDB environment that is opened on this folder. */
    public static Path ofEnvironment(Path folder) {
        return folder.resolve("data.mdb");
    }

    private record Meta(long lastPage, long transaction, int pageBytes) {}

    public static boolean isAbsentOrEmpty(Path file) throws IOException {
        return !Files.exists(file) || Files.size(file) == 0;
    }

    /**
     * What the meta pages say.
     *
     * @param truncation null if the file has all the pages in use
     */
    public record FileHeader(
            int pageBytes, long lastPage, @Nullable CorruptStorageException truncation) {}

    /** Throws {@link CorruptStorageException} unless both meta pages are sound. */
    public static FileHeader header(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            Meta first = meta(file, channel, 0);
            Meta second = meta(file, channel, first.pageBytes());
            // Transactions take turns on the two pages. A wrong number would make LMDB go back to the older one.
            boolean takeTurns = first.transaction() % 2 == 0
                    && (Math.abs(first.transaction() - second.transaction()) == 1
                            || (first.transaction() == 0 && second.transaction() == 0));
            if (!takeTurns || first.pageBytes() != second.pageBytes()) {
                throw new CorruptStorageException("a meta page of " + file + " is damaged: they have the transactions "
                        + first.transaction() + " and " + second.transaction() + ", and pages of " + first.pageBytes()
                        + " and " + second.pageBytes() + " bytes" + advice());
            }
            Meta newest = first.transaction() >= second.transaction() ? first : second;
            boolean truncated = Long.compareUnsigned(newest.lastPage(), channel.size() / newest.pageBytes()) >= 0;
            return new FileHeader(
                    newest.pageBytes(),
                    newest.lastPage(),
                    truncated
                            ? new CorruptStorageException(file + " is truncated: it has " + channel.size()
                                    + " bytes, and its transaction " + newest.transaction() + " uses "
                                    + (newest.lastPage() + 1) * newest.pageBytes() + advice())
                            : null);
        }
    }

    private static Meta meta(Path file, FileChannel channel, long position) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(META_BYTES).order(ByteOrder.nativeOrder());
        while (page.hasRemaining()) {
            if (channel.read(page, position + page.position()) < 0) {
                throw new CorruptStorageException(file + " is truncated: it has " + channel.size()
                        + " bytes, too few for its meta page at offset " + position + advice());
            }
        }
        int pageBytes = page.getInt(META_PAGE_BYTES_AT);
        if (page.getInt(META_MAGIC_AT) != MAGIC || page.getInt(META_VERSION_AT) != VERSION) {
            throw new CorruptStorageException(
                    "the meta page at offset " + position + " of " + file + " is damaged" + advice());
        }
        if (position == 0 && (pageBytes < 512 || pageBytes > MAX_PAGE_BYTES || Integer.bitCount(pageBytes) != 1)) {
            throw new CorruptStorageException(
                    "the meta page at offset 0 of " + file + " has a page size of " + pageBytes + " bytes" + advice());
        }
        return new Meta(page.getLong(META_LAST_PAGE_AT), page.getLong(META_TRANSACTION_AT), pageBytes);
    }

    private static String advice() {
        return ". Next: " + DamageAdvice.START_EMPTY;
    }
}
