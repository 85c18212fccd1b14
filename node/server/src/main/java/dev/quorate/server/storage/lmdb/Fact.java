package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import org.lmdbjava.Txn;

/**
 * The numbers that the storage keeps about itself, such as its format and its checkpoint. They are in the database {@code storage} of the main
 * environment, so they change in the same transaction as the data.
 */
public enum Fact {
    FORMAT("format", Fact.FIRST_FORMAT),
    CHECKPOINT("checkpoint", 0),
    /** Identifies the last start of the node. The frames of the log carry it in their field {@code run}. */
    START_ID("run", 0),
    CLOSED_CLEANLY("closed-cleanly", 0),
    /** One bit, at its id, for each table that was dropped as damaged and is not rebuilt yet. */
    LOST_TABLES("lost-tables", 0),
    /** The {@link Manifest} writes it. It is listed here for the copy that {@link TableSums} keeps of each fact, in this order. */
    RUN_COUNT("runs", -1);

    static final int FIRST_FORMAT = 1;

    private final String key;
    private final long whenAbsent;

    Fact(String key, long whenAbsent) {
        this.key = key;
        this.whenAbsent = whenAbsent;
    }

    static long bitOf(Table table) {
        return 1L << table.id();
    }

    /** Among entries that were read without LMDB. */
    public long in(Map<Bytes, Bytes> facts) {
        Bytes found = facts.get(Bytes.utf8(key));
        return found == null || found.length() != Long.BYTES
                ? whenAbsent
                : found.asReadOnlyBuffer().getLong();
    }

    /** The storage format without the mark of several loops, among entries that were read without LMDB. */
    public static int formatIn(Map<Bytes, Bytes> facts) {
        return (int) (FORMAT.in(facts) % LmdbTables.SEVERAL_LOOPS);
    }

    /** Keeps the mark of several loops. */
    public static void putFormatAmong(Map<Bytes, Bytes> facts, int format) {
        FORMAT.putAmong(facts, FORMAT.in(facts) - formatIn(facts) + format);
    }

    /** A format never falls. Keeps the mark of several loops. */
    static void raiseFormat(MainEnvironment main, Txn<ByteBuffer> txn, int format) {
        long stored = FORMAT.get(main, txn);
        FORMAT.put(main, txn, stored + Math.max(0, format - stored % LmdbTables.SEVERAL_LOOPS));
    }

    void putAmong(Map<Bytes, Bytes> facts, long value) {
        facts.put(
                Bytes.utf8(key),
                Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(value).flip()));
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
