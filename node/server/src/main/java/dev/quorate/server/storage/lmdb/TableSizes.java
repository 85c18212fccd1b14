package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.Table;
import java.nio.ByteBuffer;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Counts the used, free and reserved pages of {@code data.mdb}, as of the last commit . Any thread may read the
 * figures, without a transaction.
 */
public final class TableSizes {
    /** Pages 0 and 1. */
    private static final int META_PAGES = 2;

    private final int pageBytes;

    // Up to the last page that was ever used, and of that what the trees hold.
    private volatile long extentBytes;
    private volatile long treeBytes;
    private volatile long setAsideBytes;

    private volatile long orderBytes;

    TableSizes(MainEnvironment main) {
        this.pageBytes = main.env.stat().pageSize;
        measureAnew(main);
    }

    /** For a file that was just opened or installed. */
    void measureAnew(MainEnvironment main) {
        measureExtent(main);
        try (Txn<ByteBuffer> txn = main.env.txnRead()) {
            treeBytes = treeBytes(main, txn);
            setAsideBytes = setAsideBytes(main, txn);
            orderBytes = bytesOf(Table.ORDER, main, txn);
        }
    }

    /** The figures change only if the commit succeeds. */
    void commitAndMeasure(MainEnvironment main, Txn<ByteBuffer> txn) {
        long used = treeBytes(main, txn);
        long setAside = setAsideBytes(main, txn);
        long order = bytesOf(Table.ORDER, main, txn);

        main.sums.commit(main, txn);
        orderBytes = order;

        treeBytes = used;
        setAsideBytes = setAside;
        measureExtent(main);
    }

    public int pageBytes() {
        return pageBytes;
    }

    /** What the file takes on the disk. */
    public long extentBytes() {
        return extentBytes;
    }

    /** The pages of {@link Table#ORDER}. */
    public long orderBytes() {
        return orderBytes;
    }

    /** The pages in use, with those that are set aside. */
    public long treeBytes() {
        return treeBytes;
    }

    /** Bytes of the file that were used and are free: they take data without any free disk. */
    public long reusableBytes() {
        return Math.max(0, extentBytes - treeBytes);
    }

    /** Bytes of the file that hold data. */
    public long liveMainBytes() {
        return Math.max(0, treeBytes - setAsideBytes);
    }

    public long setAsideBytes() {
        return setAsideBytes;
    }

    long setAsideBytes(MainEnvironment main, Txn<ByteBuffer> txn) {
        return main.facts.stat(txn).overflowPages * pageBytes;
    }

    private long bytesOf(Table table, MainEnvironment main, Txn<ByteBuffer> txn) {
        return pages(main.database(table).stat(txn)) * pageBytes;
    }

    private void measureExtent(MainEnvironment main) {
        extentBytes = (main.env.info().lastPageNumber + 1) * pageBytes;
    }

    /** Not the list of free pages, which takes a five-hundredth of what it lists. */
    private long treeBytes(MainEnvironment main, Txn<ByteBuffer> txn) {
        long pages = META_PAGES + pages(main.env.stat()) + pages(main.facts.stat(txn));
        for (Table table : Table.values()) {
            pages += pages(main.database(table).stat(txn));
        }
        return pages * pageBytes;
    }

    private static long pages(Stat tree) {
        return tree.branchPages + tree.leafPages + tree.overflowPages;
    }
}
