package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** Entries in the order of their hashes, for one thread. It stands before the first entry, and the bytes of an entry are valid until the next step. */
public abstract class RunCursor implements AutoCloseable {
    /** The length of a deletion marker. */
    public static final int MARKER = -1;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private long high;
    private long low;
    private ByteBuffer buffer = NOTHING;
    private int offset;
    private int length;

    /** Steps to the next entry. Do not call it again after it returned false. */
    public abstract boolean next();

    @Override
    public void close() {}

    /** Changes of the table of records, in the order of their keys. */
    public static RunCursor of(Iterator<TableMutation> changes) {
        return new RunCursor() {
            @Override
            public boolean next() {
                if (!changes.hasNext()) {
                    return false;
                }
                TableMutation change = changes.next();
                KeyHash hash = KeyHash.fromBytes(change.key());
                Bytes record = change.value();
                if (record == null) {
                    set(hash.high(), hash.low(), NOTHING, 0, MARKER);
                } else {
                    set(hash.high(), hash.low(), ByteBuffer.wrap(record.unsafeArray()), 0, record.length());
                }
                return true;
            }
        };
    }

    protected final void set(long high, long low, ByteBuffer buffer, int offset, int length) {
        this.high = high;
        this.low = low;
        this.buffer = buffer;
        this.offset = offset;
        this.length = length;
    }

    protected final void set(RunCursor other) {
        set(other.high, other.low, other.buffer, other.offset, other.length);
    }

    public final long high() {
        return high;
    }

    public final long low() {
        return low;
    }

    public final KeyHash hash() {
        return new KeyHash(high, low);
    }

    public final boolean isMarker() {
        return length == MARKER;
    }

    public final ByteBuffer buffer() {
        return buffer;
    }

    public final int offset() {
        return offset;
    }

    /** Of the record, or {@link #MARKER}. */
    public final int length() {
        return length;
    }

    /** A copy. Not of a marker. */
    public final Bytes record() {
        byte[] copy = new byte[length];
        buffer.get(offset, copy);
        return Bytes.owning(copy);
    }

    /** The order of {@link KeyHash}, without objects. */
    public static int compare(long high, long low, long otherHigh, long otherLow) {
        return high == otherHigh ? Long.compareUnsigned(low, otherLow) : Long.compareUnsigned(high, otherHigh);
    }
}
