package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.lmdbjava.Txn;

/** Transactions on {@code data.mdb} that {@link LmdbTables} does not offer. */
public final class RawTransactions {
    private RawTransactions() {}

    /** It keeps its pages from being used again until the caller closes it. */
    public static Txn<ByteBuffer> beginRead(LmdbTables tables) {
        return tables.environment().env.txnRead();
    }

    /** Makes the closed file that of a release which lacks the table. */
    public static void dropTable(Path directory, Table table) throws IOException {
        MainEnvironment main = new MainEnvironment(directory, 64 << 20, false);
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            main.database(table).drop(txn, true);
            txn.commit();
        } finally {
            main.close();
        }
    }

    /** Such a release counts its start, and leaves the checksums as they are. */
    public static void commitAsEarlierRelease(LmdbTables tables, List<TableMutation> changes) {
        MainEnvironment main = tables.environment();
        MutationWriter writer = new MutationWriter();
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            Fact.START_ID.put(main, txn, Fact.START_ID.get(main, txn) + (1L << 32));
            changes.forEach(change -> writer.write(main, txn, change));
            txn.commit();
        }
    }
}
