package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.Table;
import dev.quorate.server.storage.LmdbFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.lmdbjava.Txn;

/** Raises the format of a sound {@code data.mdb} that no storage has open, in one transaction that changes nothing else. */
public final class StoredFormat {
    /** A file that fills {@code storage.map} can take the transaction too. */
    private static final long ROOM_BYTES = 16 << 20;

    private StoredFormat() {}

    /** @param sums the {@link TableSums} that the check of the file has found */
    public static void raise(Path folder, Map<Table, Long> sums, int format) throws IOException {
        Path file = LmdbFile.ofEnvironment(folder);
        long mapBytes = Files.size(file) + ROOM_BYTES;
        MainEnvironment main = new MainEnvironment(folder, mapBytes, false);
        try {
            main.sums.beginWith(sums);
            new FileGrowth(file, mapBytes, new TableSizes(main)).makeRoom(main);
            try (Txn<ByteBuffer> txn = main.env.txnWrite()) {
                Fact.raiseFormat(main, txn, format);
                main.sums.commit(main, txn);
            }
        } finally {
            main.close();
        }
    }
}
