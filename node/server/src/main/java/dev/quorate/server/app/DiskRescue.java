package dev.quorate.server.app;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.LoneNote;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.storage.RescueFiles;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.system.NettyEventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the writes that a node may have acknowledged alone from its closed storage into {@link RescueFiles}, before that data is set aside (rules.md Y11).
 * After a crash it runs again, and writes the same files. It blocks.
 */
final class DiskRescue {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRescue.class);
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(4096, 1 << 20);

    /** A damaged block hides the rest of its part of the hashes. */
    private static final int LOG2_PARTS = 10;

    /** @param complete false if damage has hidden some records */
    record Rescued(long keys, boolean complete) {}

    private final Storage storage;
    private final NettyEventLoop loop;
    private final RescueFiles files;
    private final RecordCodec codec = new RecordCodec();
    private final List<StoredRecord> pending = new ArrayList<>();
    private long pendingBytes;
    private int fileCount;
    private long keys;
    private boolean complete = true;

    private DiskRescue(Storage storage, NettyEventLoop loop, RescueFiles files) {
        this.storage = storage;
        this.loop = loop;
        this.files = files;
    }

    /** @throws IOException if the files cannot be written; the data must then stay where it is */
    static Rescued run(StorageConfig config, RescueFiles files, FatalErrors fatal)
            throws IOException, InterruptedException {
        NettyEventLoop loop = new NettyEventLoop(
                "rescue", thrown -> fatal.stopProcess("the rescue of writes threw an exception", thrown));
        try {
            LmdbStorage storage = LmdbStorage.open(config, loop, new LoopMetrics(), fatal);
            try {
                return new DiskRescue(storage, loop, files).copy();
            } finally {
                storage.close();
            }
        } catch (IOException | ExecutionException failed) {
            throw new IOException(
                    "the cluster has given up this disk, and the writes that only it may have cannot be copied to "
                            + files.folder() + ": " + failed
                            + ". The data is unchanged. Next: free space, repair the disk, or move that folder to another"
                            + " volume and leave a symbolic link in its place; then start the node again."
                            + " To accept the loss of these writes, start it with an empty storage.dir",
                    failed);
        } finally {
            loop.stop();
        }
    }

    private Rescued copy() throws IOException, InterruptedException, ExecutionException {
        LoneNote note =
                LoneNote.in(scan(Table.META, ShardEntries.LONE_NOTES).entries()).orElse(null);
        if (note == null) {
            return new Rescued(0, true);
        }
        LOG.info("this node has acknowledged writes alone, and reads all its records to rescue them");
        for (int part = 0; part < 1 << LOG2_PARTS; part++) {
            try {
                copy(note, Storage.KeyRange.ofSlots(part, part + 1, LOG2_PARTS));
            } catch (ExecutionException damaged) {
                complete = false;
            }
        }
        flush(note);
        if (!complete) {
            files.markIncomplete(note.dot().toString());
        }
        LOG.warn(
                "rescued the writes of {} keys to {}{}",
                keys,
                files.folder(),
                complete ? "" : "; damaged records may hide more");
        return new Rescued(keys, complete);
    }

    private void copy(LoneNote note, Storage.KeyRange part)
            throws IOException, InterruptedException, ExecutionException {
        Bytes last = null;
        do {
            Storage.Page page = scan(Table.DATA, last == null ? part : part.after(last));
            for (Storage.Entry entry : page.entries()) {
                copy(note, entry);
            }
            last = page.resumeAfter();
        } while (last != null);
    }

    private void copy(LoneNote note, Storage.Entry entry) throws IOException {
        try {
            StoredRecord lone = note.writesIn(codec.decode(entry.value()));
            if (lone != null) {
                pending.add(lone);
                pendingBytes += lone.size();
            }
        } catch (CorruptRecordException damaged) {
            complete = false;
        }
        if (pending.size() == RescueFiles.MOST_RECORDS || pendingBytes >= RescueFiles.MOST_BYTES) {
            flush(note);
        }
    }

    private void flush(LoneNote note) throws IOException {
        if (!pending.isEmpty()) {
            files.write(String.format(Locale.ROOT, "%s-%07d", note.dot(), fileCount++), pending);
            keys += pending.size();
            pending.clear();
            pendingBytes = 0;
        }
    }

    private Storage.Page scan(Table table, Storage.KeyRange range) throws InterruptedException, ExecutionException {
        return CompletableFuture.completedFuture(range)
                .thenComposeAsync(asked -> storage.scan(table, asked, PAGE), loop)
                .get();
    }
}
