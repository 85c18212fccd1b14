package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.LmdbFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/** Makes the tables of a snapshot, or empty ones, look as if a node had stopped in good order on them. Such a node starts without a log. */
public final class RestoredTables {
    private static final long ROOM_BYTES = 1L << 30;

    /** In place of the id of a start, so that the first real one does not take the file for a new one . */
    private static final long NO_START = 1;

    private RestoredTables() {}

    /**
     * @param folder has the verified copy as its data file, or none
     * @param format applies unless the copy has a higher one
     */
    public static void prepare(Path folder, WriteBatch changes, int format) throws IOException {
        Path file = LmdbFile.ofEnvironment(folder);
        boolean isNew = Files.notExists(file);
        try {
            MainEnvironment main = new MainEnvironment(folder, (isNew ? 0 : Files.size(file)) + ROOM_BYTES, false);
            try {
                change(main, changes, format, isNew);
                main.extendAndSync(file);
            } finally {
                main.close();
            }
        } catch (LmdbException failure) {
            throw new IOException("LMDB cannot write " + file + ": " + failure.getMessage(), failure);
        }
    }

    private static void change(MainEnvironment main, WriteBatch changes, int format, boolean isNew) {
        try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
            main.sums.beginWith(isNew ? TableSums.ofEmptyTables() : main.sums.stored(main, txn));
            MutationWriter writer = new MutationWriter();
            changes.changes().forEach(change -> writer.write(main, txn, change));
            Fact.raiseFormat(main, txn, format);
            if (isNew) {
                Fact.START_ID.put(main, txn, NO_START);
            }
            Fact.CLOSED_CLEANLY.put(main, txn, 1);
            main.sums.commit(main, txn);
        }
    }
}
