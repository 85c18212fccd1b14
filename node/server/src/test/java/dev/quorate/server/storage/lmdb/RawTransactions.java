package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.runs.RangeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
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

    /**
     * Makes the closed file that of a release with a B-tree of records, which keeps no checksums.
     *
     * @param treeRanges join the manifest, as during a conversion
     */
    public static void writeOldTree(Path directory, int format, List<TableMutation> changes, List<RangeId> treeRanges)
            throws IOException {
        MainEnvironment main = new MainEnvironment(directory, 64 << 20, false);
        MutationWriter writer = new MutationWriter();
        try {
            try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
                changes.forEach(change -> writer.write(main, txn, change));
                Fact.FORMAT.put(main, txn, format);
                main.facts.delete(txn, MainEnvironment.direct(Bytes.utf8("checksums")));
                long id = 1000;
                for (RangeId range : treeRanges) {
                    ByteBuffer key = ByteBuffer.allocateDirect(12)
                            .put(Bytes.utf8("run/").unsafeArray())
                            .putLong(id++)
                            .flip();
                    ByteBuffer line = ByteBuffer.allocateDirect(54)
                            .put((byte) 1)
                            .put((byte) range.depth())
                            .putLong(range.prefix());
                    CRC32C crc = new CRC32C();
                    crc.update(key.duplicate());
                    crc.update(line.slice(0, 50));
                    main.facts.put(
                            txn, key, line.putInt(50, (int) crc.getValue()).clear());
                    Fact.RUN_COUNT.put(main, txn, Math.max(0, Fact.RUN_COUNT.get(main, txn)) + 1);
                }
                txn.commit();
            }
            main.extendAndSync(LmdbFile.ofEnvironment(directory));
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
