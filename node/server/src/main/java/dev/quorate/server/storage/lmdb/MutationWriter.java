package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.nio.ByteBuffer;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/** Applies changes in a write transaction, through buffers that it reuses. Callers hold the lock of the {@link LmdbTables}. */
final class MutationWriter {
    private final ByteBuffer key = ByteBuffer.allocateDirect(WriteBatch.MAX_KEY_LENGTH);
    private ByteBuffer value = ByteBuffer.allocateDirect(1 << 16);

    void write(MainEnvironment main, Txn<ByteBuffer> txn, TableMutation change) {
        Dbi<ByteBuffer> database = main.database(change.table());
        change.key().putInto(key.clear());
        key.flip();
        Bytes bytes = change.value();
        boolean summed = main.sums.covers(change.table());
        ByteBuffer stored = summed || change.table().combining() ? database.get(txn, key) : null;
        Bytes present = stored == null ? null : Bytes.copyOf(stored);
        if (present != null && change.table() == Table.ORDER) {
            // A damaged key may equal this one, and would vanish without a trace.
            DamagedOrderException.requireSound(new Entry(change.key(), present));
        }
        long formerShare = summed && present != null ? TableSums.of(change.key(), present) : 0;
        if (bytes != null && change.table().combining()) {
            bytes = LeafDelta.combine(present, bytes);
        }
        if (summed) {
            long share = bytes == null ? 0 : TableSums.of(change.key(), bytes);
            main.sums.add(change.table(), share - formerShare);
        }
        if (bytes == null) {
            database.delete(txn, key);
        } else {
            database.put(txn, key, valueBuffer(bytes));
        }
    }

    private ByteBuffer valueBuffer(Bytes bytes) {
        if (value.capacity() < bytes.length()) {
            value = ByteBuffer.allocateDirect(Integer.highestOneBit(bytes.length()) * 2);
        }
        bytes.putInto(value.clear());
        return value.flip();
    }
}
