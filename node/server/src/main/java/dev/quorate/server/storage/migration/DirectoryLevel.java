package dev.quorate.server.storage.migration;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.log.CommitLog;
import dev.quorate.server.log.CommitLog.FormerRun;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.log.LogFiles;
import dev.quorate.server.storage.damage.DataFileReader;
import dev.quorate.server.storage.lmdb.Fact;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.server.system.SalvageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Finds the level of a data directory without changing it: the highest of the rings that the node has adopted, in the tables, in the commit log and in the
 * file {@code joined}. A vote does not count, since the cluster may never have committed its ring. For one use.
 */
final class DirectoryLevel {
    /** Its key in {@link Table#META}, in every format. */
    private static final Bytes RING = Bytes.utf8("ring");

    /** The file {@code joined} is a protobuf message that begins with the node's number and its ring. These are their tags. */
    private static final int NODE_TAG = 0x08;

    private static final int RING_TAG = 0x12;

    private final Path directory;
    private final DataFileReader stored;
    private final LogFiles log;

    // 0 while no ring was found.
    private int level;
    private boolean hasWrites;

    DirectoryLevel(Path directory, DataFileReader stored, LogFiles log) {
        this.directory = directory;
        this.stored = stored;
        this.log = log;
    }

    /** The search ends at {@link Feature#OLDEST_LEVEL}, so that an ordinary start reads the log only once. A directory without any write has that level too. */
    int find() throws IOException {
        Map<Bytes, Bytes> facts = stored.facts();
        readTables();
        if (level < Feature.OLDEST_LEVEL) {
            readJoined();
        }
        long checkpoint = Fact.CHECKPOINT.in(facts);
        if (level < Feature.OLDEST_LEVEL && Fact.CLOSED_CLEANLY.in(facts) == 0) {
            readLog(checkpoint);
        }
        if (level > 0) {
            return level;
        }
        // A founder has stored no ring while its cluster has the first one.
        return hasWrites || checkpoint > 0 || stored.holdsRecords() ? Fact.formatIn(facts) : Feature.OLDEST_LEVEL;
    }

    private void readTables() {
        Bytes ring = stored.meta(RING);
        try {
            level = ring == null ? 0 : RingCodec.levelIn(ring);
        } catch (IllegalArgumentException damaged) {
            throw stored.beyondRepair("in table meta, " + damaged.getMessage());
        }
    }

    private void readJoined() {
        try {
            level = Math.max(
                    level,
                    JoinedFile.SETTINGS
                            .read(directory, DirectoryLevel::levelOfJoined)
                            .orElse(0));
        } catch (IdentityException damaged) {
            throw new CorruptStorageException(String.valueOf(damaged.getMessage()), damaged);
        }
    }

    private static int levelOfJoined(byte[] joined) {
        ByteReader in = new ByteReader(Bytes.owning(joined));
        in.between(NODE_TAG, NODE_TAG, "tag of the node");
        in.varint();
        in.between(RING_TAG, RING_TAG, "tag of the ring");
        return RingCodec.levelIn(in.sized("ring"));
    }

    /** The start that follows reports a damaged log, or salvages it. What the damage hides may have been writes. */
    private void readLog(long checkpoint) throws IOException {
        try {
            boolean damaged = CommitLog.replayUpToDamage(
                    log, new FormerRun(checkpoint, true, false, 0), (lsn, batch) -> read(batch));
            hasWrites |= damaged;
        } catch (CorruptStorageException unreadable) {
            if (!new SalvageFile(directory).exists()) {
                throw unreadable;
            }
            hasWrites = true;
        }
    }

    private void read(WriteBatch batch) {
        hasWrites = true;
        for (TableMutation change : batch.changes()) {
            Bytes value = change.value();
            if (value != null && change.table() == Table.META && change.key().equals(RING)) {
                level = Math.max(level, RingCodec.levelIn(value));
            }
        }
    }
}
