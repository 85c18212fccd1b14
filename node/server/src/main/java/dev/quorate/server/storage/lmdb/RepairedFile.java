package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.LmdbFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.lmdbjava.Txn;

/**
 * Writes a new {@code data.mdb} from the entries that a repair or a migration reads out of the present one. The new file has checksums of its own, and names the tables
 * that were lost, so that the node rebuilds them. For one thread and one copy.
 */
public final class RepairedFile implements AutoCloseable {
    private static final int ENTRIES_OF_A_TRANSACTION = 16_384;

    private final Path file;
    private final MainEnvironment copy;
    private final List<TableMutation> unwritten = new ArrayList<>();
    private final MutationWriter writer = new MutationWriter();

    /** @param folder exists and is empty */
    public RepairedFile(Path folder, long mapBytes) throws IOException {
        this.file = LmdbFile.ofEnvironment(folder);
        this.copy = new MainEnvironment(folder, mapBytes, false);
        copy.sums.beginWith(TableSums.ofEmptyTables());
    }

    public void add(TableMutation entry) {
        unwritten.add(entry);
        if (unwritten.size() == ENTRIES_OF_A_TRANSACTION) {
            try (Txn<ByteBuffer> txn = copy.env.txnWrite()) {
                unwritten.forEach(change -> writer.write(copy, txn, change));
                copy.sums.commit(copy, txn);
            }
            unwritten.clear();
        }
    }

    /** Stores the facts of the former file, adds these tables to those that it had already lost, and syncs the new file. */
    public void finish(Map<Bytes, Bytes> facts, Set<Table> lost) throws IOException {
        long lostTables = Fact.LOST_TABLES.in(facts);
        for (Table table : lost) {
            lostTables |= Fact.bitOf(table);
        }
        try (Txn<ByteBuffer> txn = copy.env.txnWrite()) {
            unwritten.forEach(change -> writer.write(copy, txn, change));
            facts.forEach(
                    (key, value) -> copy.facts.put(txn, MainEnvironment.direct(key), MainEnvironment.direct(value)));
            Fact.LOST_TABLES.put(copy, txn, lostTables);
            copy.sums.commit(copy, txn);
        }
        copy.extendAndSync(file);
    }

    @Override
    public void close() {
        copy.close();
    }
}
