package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/**
 * The checksums of {@code data.mdb}, whose pages have none. Each transaction stores a copy of every {@link Fact}, and for each table the sum of the
 * checksums of its entries, which a change updates without reading the others. Records have their own. Callers hold the lock of the {@link LmdbTables}.
 *
 * <pre>
 * u64 transaction | u8 count {u64 fact} | {u8 table, u64 sum} | u32 crc32c of all before
 * </pre>
 */
public final class TableSums {
    private static final Bytes KEY = Bytes.utf8("checksums");

    /**
     * The stored entry.
     *
     * @param facts in the order of {@link Fact}
     * @param sums without the tables that no start has read in full since an earlier release wrote them
     */
    public record StoredSums(long transaction, List<Long> facts, Map<Table, Long> sums) {
        /** The undecoded entry among facts that were read without LMDB; null if the file has none. */
        public static @Nullable Bytes entryAmong(Map<Bytes, Bytes> facts) {
            return facts.get(KEY);
        }

        /** Null if the entry is damaged. */
        public static @Nullable StoredSums decode(Bytes stored) {
            int end = stored.length() - Integer.BYTES;
            ByteBuffer in = stored.asReadOnlyBuffer();
            if (end <= Long.BYTES || in.getInt(end) != crc(stored.unsafeArray(), end)) {
                return null;
            }
            long transaction = in.getLong();
            List<Long> facts = new ArrayList<>();
            for (int left = in.get(); left > 0; left--) {
                facts.add(in.getLong());
            }
            Map<Table, Long> sums = new EnumMap<>(Table.class);
            while (in.position() < end) {
                Table table = Table.ofId(in.get());
                long sum = in.getLong();
                if (table != null) {
                    sums.put(table, sum);
                }
            }
            return new StoredSums(transaction, facts, sums);
        }

        /** How often a node had started on this file. */
        public long starts() {
            return facts.get(Fact.START_ID.ordinal()) >> Integer.SIZE;
        }

        private ByteBuffer encode() {
            ByteBuffer out = ByteBuffer.allocate(
                    Long.BYTES + 1 + facts.size() * Long.BYTES + sums.size() * (1 + Long.BYTES) + Integer.BYTES);
            out.putLong(transaction).put((byte) facts.size());
            facts.forEach(out::putLong);
            sums.forEach((table, sum) -> out.put((byte) table.id()).putLong(sum));
            return out.putInt(crc(out.array(), out.position())).flip();
        }

        private static int crc(byte[] bytes, int length) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, length);
            return (int) crc.getValue();
        }
    }

    private final Map<Table, Long> committed = new EnumMap<>(Table.class);
    private final Map<Table, Long> present = new EnumMap<>(Table.class);
    private final ByteBuffer key = MainEnvironment.direct(KEY);
    private final ByteBuffer value = ByteBuffer.allocateDirect(256);

    /** The share of one entry in the sum of its table. */
    public static long of(Bytes key, ByteBuffer value) {
        CRC32C crc = new CRC32C();
        crc.update(key.unsafeArray(), 0, key.length());
        crc.update(value.duplicate());
        return crc.getValue();
    }

    /** The same for a value on the heap. */
    static long of(Bytes key, Bytes value) {
        CRC32C crc = new CRC32C();
        key.addTo(crc);
        value.addTo(crc);
        return crc.getValue();
    }

    public static Map<Table, Long> ofEmptyTables() {
        Map<Table, Long> sums = new EnumMap<>(Table.class);
        for (Table table : Table.values()) {
            sums.put(table, 0L);
        }
        sums.remove(Table.DATA);
        return sums;
    }

    /** Call before the first change, with the sums of the file's present tables. */
    void beginWith(Map<Table, Long> sums) {
        committed.putAll(sums);
        present.putAll(sums);
    }

    /** Those that the file holds; empty if it has no sound ones. */
    Map<Table, Long> stored(MainEnvironment main, Txn<ByteBuffer> txn) {
        ByteBuffer entry = main.facts.get(txn, key);
        StoredSums stored = entry == null ? null : StoredSums.decode(Bytes.copyOf(entry));
        return stored == null ? Map.of() : stored.sums();
    }

    /** As of the last commit. */
    Map<Table, Long> known() {
        return committed;
    }

    boolean covers(Table table) {
        return present.containsKey(table);
    }

    void add(Table table, long difference) {
        present.merge(table, difference, Long::sum);
    }

    /** Stores the sums as the last change of the transaction, and commits it. */
    void commit(MainEnvironment main, Txn<ByteBuffer> txn) {
        List<Long> facts =
                Stream.of(Fact.values()).map(fact -> fact.get(main, txn)).toList();
        value.clear().put(new StoredSums(txn.id(), facts, present).encode()).flip();
        main.facts.put(txn, key, value);
        txn.commit();
        committed.putAll(present);
    }

    /** Forgets the changes of a transaction that has failed. Has no effect after a commit. */
    void rollBack() {
        present.putAll(committed);
    }
}
