package dev.quorate.server.lmdb.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/** Finds the blocks of one run, for one thread at a time. The file never changes, so its transaction stays open. */
final class BlockCursor implements AutoCloseable {
    private final RunFile run;
    private final Txn<ByteBuffer> txn;
    private final Cursor<ByteBuffer> cursor;

    BlockCursor(RunFile run, Dbi<ByteBuffer> blocks) {
        this.run = run;
        this.txn = run.env().txnRead();
        this.cursor = blocks.openCursor(txn);
    }

    /**
     * The block that covers the hash. It is valid until the next call.
     *
     * @throws DamagedBlockException if there is none
     */
    Block seek(RunReader reader, long high, long low) {
        @Nullable Block block;
        try {
            block = cursor.get(reader.key(high, low), GetOp.MDB_SET_RANGE) ? Block.verified(cursor.val()) : null;
        } catch (LmdbException | IllegalArgumentException failure) {
            throw new DamagedBlockException(run, new KeyHash(high, low), failure);
        }
        if (block == null || !block.covers(high, low)) {
            throw new DamagedBlockException(run, new KeyHash(high, low), null);
        }
        return block;
    }

    @Override
    public void close() {
        cursor.close();
        txn.close();
    }
}
