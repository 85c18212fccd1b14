package dev.quorate.server.storage.engine;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Scratch;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Scratch} queues of a node, as files in its data directory. A file loses its name as soon as it is open, so the system frees it however the process
 * ends, and no copy of the directory has it. One thread does all the work, and each queue has at most one task waiting for it.
 */
final class ScratchFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ScratchFiles.class);
    private static final int IDLE_SECONDS = 10;

    /** Opens a file for reading and writing. */
    interface FileOpener {
        RandomAccessFile open(Path path) throws IOException;
    }

    /** An entry in a file, where each of its parts follows its length. The checksum stays in memory, so that a lost write shows too. */
    private record Extent(long start, long end, long checksum) {}

    private final Path path;
    private final FileOpener opener;
    private final ThreadPoolExecutor thread =
            Daemons.pool("quorate-scratch", 1, IDLE_SECONDS, new LinkedBlockingQueue<>());
    // Of that thread.
    private final Set<ScratchFile> open = new HashSet<>();

    ScratchFiles(Path directory) {
        this(directory, path -> new RandomAccessFile(path.toFile(), "rw"));
    }

    ScratchFiles(Path directory, FileOpener opener) {
        this.path = directory.resolve("scratch");
        this.opener = opener;
        // Once storage is closed, nothing waits for an answer.
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** The file is created for the first entry. */
    Scratch create(Executor loop) {
        return new ScratchFile(loop);
    }

    void close() {
        thread.execute(() -> List.copyOf(open).forEach(ScratchFile::close));
        thread.shutdown();
    }

    private final class ScratchFile implements Scratch {
        private final Executor loop;
        private final ArrayDeque<Extent> extents = new ArrayDeque<>();
        private @Nullable RandomAccessFile file;

        ScratchFile(Executor loop) {
            this.loop = loop;
        }

        @Override
        public CompletionStage<Boolean> append(List<Bytes> entry) {
            return onThread(() -> extents.add(write(entry))).exceptionally(failure -> false);
        }

        @Override
        public CompletionStage<List<Bytes>> take() {
            return onThread(() -> read(extents.remove()));
        }

        @Override
        public void discard() {
            thread.execute(this::close);
        }

        private RandomAccessFile at(long position) throws IOException {
            if (file == null) {
                file = opener.open(path);
                open.add(this);
                Files.delete(path);
            }
            file.seek(position);
            return file;
        }

        private Extent write(List<Bytes> entry) throws IOException {
            long start = extents.isEmpty() ? 0 : extents.getLast().end;
            RandomAccessFile out = at(start);
            CRC32C checksum = new CRC32C();
            for (Bytes part : entry) {
                byte[] framed = ByteBuffer.allocate(Integer.BYTES + part.length())
                        .putInt(part.length())
                        .put(part.unsafeArray())
                        .array();
                checksum.update(framed);
                out.write(framed);
            }
            return new Extent(start, out.getFilePointer(), checksum.getValue());
        }

        private List<Bytes> read(Extent extent) throws IOException {
            RandomAccessFile in = at(extent.start);
            CRC32C checksum = new CRC32C();
            List<Bytes> entry = new ArrayList<>();
            for (long left = extent.end - extent.start; left > 0; ) {
                int length = ByteBuffer.wrap(read(in, Integer.BYTES, checksum)).getInt();
                left -= (long) Integer.BYTES + length;
                if (length < 0 || left < 0) {
                    throw new IOException("the entry at byte " + extent.start + " has a wrong length");
                }
                entry.add(Bytes.owning(read(in, length, checksum)));
            }
            if (checksum.getValue() != extent.checksum) {
                throw new IOException("the entry at byte " + extent.start + " has a wrong checksum");
            }
            return entry;
        }

        private static byte[] read(RandomAccessFile in, int length, CRC32C checksum) throws IOException {
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            checksum.update(bytes);
            return bytes;
        }

        private void close() {
            if (open.remove(this) && file != null) {
                try {
                    file.close();
                } catch (IOException failure) {
                    warn(failure);
                }
            }
        }

        private <T> CompletionStage<T> onThread(Callable<T> work) {
            CompletableFuture<T> stage = new CompletableFuture<>();
            thread.execute(() -> {
                try {
                    T result = work.call();
                    loop.execute(() -> stage.complete(result));
                } catch (Exception failure) {
                    warn(failure);
                    loop.execute(() -> stage.completeExceptionally(failure));
                }
            });
            return stage;
        }
    }

    private void warn(Exception failure) {
        LOG.warn(
                "the file {} cannot be used: {}. No data is lost, but deleted and expired keys are collected more slowly. Next: check the disk",
                path,
                failure.toString());
    }
}
