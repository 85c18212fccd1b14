package dev.quorate.server.storage.damage;

import dev.quorate.core.runtime.Watched;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Explains and replaces the pages of a file for which the system returns an error: those on a bad sector, and those beyond the end of a shortened file. */
public final class UnreadablePages {
    private static final int PAGE_BYTES = 4 << 10;
    private static final int CHUNK_BYTES = 1 << 20;

    /** Reads from a position of a file, as a channel does. */
    interface PageSource {
        int read(ByteBuffer target, long position) throws IOException;
    }

    private UnreadablePages() {}

    /** Returns the failure itself, unless it is how Java reports such a page of a mapped file. Java names neither the file nor the place. */
    public static Throwable explain(Path dataDirectory, Throwable failure) {
        if (Watched.errorIn(failure) instanceof InternalError fault
                && String.valueOf(fault.getMessage()).contains("unsafe memory access")) {
            Path file = LmdbFile.in(dataDirectory);
            Path runs = file.resolveSibling(RunFolder.NAME);
            return new CorruptStorageException(
                    "the system cannot deliver a page of a file in " + runs + ", or of " + file.getFileName()
                            + " beside it: the disk reports an error, or the file was shortened. Next: check the disk and"
                            + " the kernel's log, and start the node again. If it ends like this again, "
                            + DamageAdvice.SALVAGE,
                    fault);
        }
        return failure;
    }

    /** Gives the file at least this length, and zeros in place of each page that cannot be read. Returns the bytes that were replaced. */
    static long replaceByZeros(Path file, long length) throws IOException {
        long inCopy = Files.exists(file) && isLinked(file) && !isWhole(file, length) ? replaceByCopy(file) : 0;
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            return inCopy + replaceByZeros(channel::read, channel, length);
        }
    }

    /** Then it is also a file of a snapshot, or of a node that was restored from one. A page that fails only now must not be lost there too. */
    private static boolean isLinked(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                && (int) Files.getAttribute(file, "unix:nlink") > 1;
    }

    private static boolean isWhole(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
            for (long chunk = 0; chunk < length; chunk += CHUNK_BYTES) {
                if (!canRead(channel::read, buffer, chunk, Math.min(length, chunk + CHUNK_BYTES))) {
                    return false;
                }
            }
            return true;
        }
    }

    private static long replaceByCopy(Path file) throws IOException {
        try (FileChannel from = FileChannel.open(file);
                DurableFiles.Draft copy =
                        DurableFiles.begin(file, file.resolveSibling("salvaged.new"), FileMode.OWNER_ONLY)) {
            long replaced = copyReadable(from, copy.channel());
            copy.replace();
            return replaced;
        }
    }

    /** Copies a file, with zeros in place of each page that cannot be read. Returns the bytes that were replaced. */
    public static long copyReadable(FileChannel from, FileChannel to) throws IOException {
        return copyReadable(from::read, from.size(), to);
    }

    static long copyReadable(PageSource source, long size, FileChannel to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
        long replaced = 0;
        long badChunkEnd = 0;
        for (long at = 0; at < size; ) {
            boolean byPages = at < badChunkEnd;
            long end = Math.min(size, at + (byPages ? PAGE_BYTES : CHUNK_BYTES));
            boolean read = canRead(source, buffer, at, end);
            if (!read && !byPages) {
                badChunkEnd = end;
                continue;
            }
            ByteBuffer bytes = read ? buffer.flip() : ByteBuffer.allocate((int) (end - at));
            replaced += read ? 0 : bytes.remaining();
            while (bytes.hasRemaining()) {
                at += to.write(bytes, at);
            }
        }
        return replaced;
    }

    static long replaceByZeros(PageSource source, FileChannel target, long length) throws IOException {
        long size = target.size();
        long replaced = Math.max(0, length - size);
        ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
        for (long chunk = 0; chunk < size; chunk += CHUNK_BYTES) {
            long end = Math.min(size, chunk + CHUNK_BYTES);
            if (canRead(source, buffer, chunk, end)) {
                continue;
            }
            for (long page = chunk; page < end; page += PAGE_BYTES) {
                long pageEnd = Math.min(end, page + PAGE_BYTES);
                if (!canRead(source, buffer, page, pageEnd)) {
                    // A disk replaces a bad sector when it is written.
                    replaced += target.write(ByteBuffer.allocate((int) (pageEnd - page)), page);
                }
            }
        }
        if (length > size) {
            target.write(ByteBuffer.allocate(1), length - 1);
        }
        if (replaced > 0) {
            target.force(true);
        }
        return replaced;
    }

    private static boolean canRead(PageSource source, ByteBuffer buffer, long from, long end) throws IOException {
        buffer.clear().limit((int) (end - from));
        try {
            while (buffer.hasRemaining()) {
                if (source.read(buffer, from + buffer.position()) < 0) {
                    return false;
                }
            }
            return true;
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException badSector) {
            return false;
        }
    }
}
