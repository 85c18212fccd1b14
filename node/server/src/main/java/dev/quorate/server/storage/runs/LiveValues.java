package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import java.util.Collections;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The records of a value file that a read may still need, for its merge. It goes on behind damaged blocks (rules.md R8). */
final class LiveValues extends RunCursor {
    private static final Logger LOG = LoggerFactory.getLogger(LiveValues.class);

    private final Run file;
    private final RunReader reader;
    private final Pace pace;
    private RunCursor records;
    private Iterator<HashRange> laterParts = Collections.emptyIterator();
    private long skippedBytes;

    LiveValues(Run file, RunReader reader, Pace pace) {
        this.file = file;
        this.reader = reader;
        this.pace = pace;
        this.records = file.cursor(reader, KeyHash.LOWEST, KeyHash.HIGHEST);
    }

    @Override
    public boolean next() {
        while (nextReadable()) {
            if (reader.mayNeed(file, records.high(), records.low())) {
                set(records);
                return true;
            }
            skippedBytes += records.length();
            if (skippedBytes >= RunWriter.SYNC_BYTES) {
                skippedBytes = 0;
                pace.step();
            }
        }
        return false;
    }

    private boolean nextReadable() {
        while (true) {
            try {
                if (records.next()) {
                    return true;
                }
            } catch (DamagedBlockException damage) {
                laterParts = soundPartsFrom(damage.run(), damage.hash());
            }
            if (!laterParts.hasNext()) {
                return false;
            }
            HashRange part = laterParts.next();
            records.close();
            records = file.cursor(reader, part.first(), part.last());
        }
    }

    private Iterator<HashRange> soundPartsFrom(RunFile damaged, KeyHash hash) {
        damaged.findSoundBlocks(pace);
        LOG.error(
                "{} is damaged, and the node rewrites it. The large records in {} spans of hashes cannot be read; each is fetched from the other replicas when it is next read. Next: check the disk",
                damaged.file(),
                damaged.gaps().ranges().size());
        return damaged.gaps()
                .complement()
                .within(new HashRange(hash, KeyHash.HIGHEST))
                .ranges()
                .iterator();
    }

    @Override
    public void close() {
        records.close();
    }
}
