package dev.quorate.server.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file beside the log that says how far the log was synced. No frame follows the last groups, so without it their damage would pass for an unfinished
 * write (rules.md A6). It never claims too much, so a mark that is late, missing or damaged only proves less. One thread at a time may call.
 *
 * <pre>
 * u64 run | u64 synced LSN | u32 crc32c of both
 * </pre>
 */
public final class SyncedMark {
    private static final Logger LOG = LoggerFactory.getLogger(SyncedMark.class);
    private static final String NAME = "synced";
    private static final int CHECKSUM_AT = 2 * Long.BYTES;
    private static final int BYTES = CHECKSUM_AT + Integer.BYTES;

    private final Path file;
    private long writtenLsn;
    private boolean forced = true;

    public SyncedMark(Path directory) {
        this.file = directory.resolve(NAME);
    }

    /**
     * 0 if nothing is known.
     *
     * @param lastRun that the storage has recorded. The mark of another run says nothing about this log: an older copy may have replaced the data since,
     *     and an earlier release leaves the mark as it is
     */
    public long read(long lastRun) {
        ByteBuffer mark;
        try {
            mark = ByteBuffer.wrap(Files.readAllBytes(file));
        } catch (IOException unknown) {
            return 0;
        }
        if (mark.limit() == 0) {
            // A full disk or a crash has come between the creation and the first write.
            return 0;
        }
        if (mark.limit() != BYTES || mark.getInt(CHECKSUM_AT) != checksum(mark)) {
            LOG.warn("{} is damaged, and is ignored. It holds no data. Next: check the disk", file);
            return 0;
        }
        return mark.getLong(0) == lastRun ? mark.getLong(Long.BYTES) : 0;
    }

    /** Call about once a second. The file is synced only when the log rests, since later frames are the proof while it does not. */
    public void follow(long run, long syncedLsn) {
        boolean moved = syncedLsn != writtenLsn;
        if (!moved && forced) {
            return;
        }
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            if (moved) {
                ByteBuffer mark = ByteBuffer.allocate(BYTES).putLong(run).putLong(syncedLsn);
                channel.write(mark.putInt(checksum(mark)).flip(), 0);
                channel.truncate(BYTES);
                writtenLsn = syncedLsn;
            } else {
                channel.force(false);
            }
            forced = !moved;
        } catch (IOException full) {
            LOG.debug("{} stays behind the log: {}", file, full.toString());
        }
    }

    private static int checksum(ByteBuffer mark) {
        CRC32C crc = new CRC32C();
        crc.update(mark.slice(0, CHECKSUM_AT));
        return (int) crc.getValue();
    }
}
