package dev.quorate.server.lmdb;

import dev.quorate.core.model.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.lmdbjava.Txn;

/** The numbers that the storage keeps about itself, in the database {@code storage} of the main environment. */
enum Fact {
    FORMAT("format", Fact.FIRST_FORMAT),
    CHECKPOINT("checkpoint", 0),
    /** Identifies the last start of the node. The frames of the log carry it in their field {@code run}. */
    START_ID("run", 0),
    CLOSED_CLEANLY("closed-cleanly", 0);

    static final int FIRST_FORMAT = 1;

    private final String key;
    private final long whenAbsent;

    Fact(String key, long whenAbsent) {
        this.key = key;
        this.whenAbsent = whenAbsent;
    }

    long get(MainEnvironment main, Txn<ByteBuffer> txn) {
        ByteBuffer found = main.facts.get(txn, MainEnvironment.direct(Bytes.utf8(key)));
        return found == null ? whenAbsent : found.order(ByteOrder.BIG_ENDIAN).getLong();
    }

    void put(MainEnvironment main, Txn<ByteBuffer> txn, long value) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(Long.BYTES).putLong(value).flip();
        main.facts.put(txn, MainEnvironment.direct(Bytes.utf8(key)), bytes);
    }
}
