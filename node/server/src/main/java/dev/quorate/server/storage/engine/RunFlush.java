package dev.quorate.server.storage.engine;

import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.MergingCursor;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the frozen memory tables of all event loops for one checkpoint. Their records become one run, and one transaction stores the run's entry in the
 * manifest, the other tables and the checkpoint. So a crash leaves all of a flush or none of it (rules.md R2). The {@link Flusher} has written
 * {@link Table#ORDER} before.
 */
record RunFlush(List<MemoryTable> frozen, long checkpoint) {

    /** After a lack of room nothing has changed, and it may be called again. */
    void writeTo(LmdbTables tables, Pace pace) throws IOException {
        tables.runs()
                .flush(
                        records(),
                        checkpoint,
                        pace,
                        (removed, added) -> tables.commitRuns(removed, added, otherChanges(), checkpoint));
    }

    /** Loops write different keys, so their order does not matter. */
    RunCursor records() {
        return new MergingCursor(frozen.stream().map(table -> table.records()).toList());
    }

    List<TableMutation> otherChanges() {
        List<TableMutation> changes = new ArrayList<>();
        for (Table other : Table.values()) {
            if (other != Table.DATA && other != Table.ORDER) {
                frozen.forEach(table -> table.range(other, KeyRange.ALL).forEachRemaining(changes::add));
            }
        }
        return changes;
    }
}
