package dev.quorate.server.storage.memtable;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.OrderChecksum;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * One new key of a group, and then a page of its highest 20 keys from the memory table. Each group has a bin of its own, and grows from half of its size
 * to one and a half times that. The table always holds as many keys, so a smaller size means more groups. The time includes that of filling each new
 * table.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class GroupPageBenchmark {
    private static final int TABLE_KEYS = 100_000;
    private static final int PAGE = 20;
    private static final int BIN_BITS = 10;

    @Param({"100", "100000"})
    public int groupKeys;

    /** Whether each new key is the highest of its group, as with times. Otherwise it is random. */
    @Param({"true", "false"})
    public boolean rising;

    private final SplittableRandom random = new SplittableRandom(1);
    private final MemoryTable table = new MemoryTable();
    private long lsn;
    private int held;

    @Setup
    public void beginAgain() {
        table.beginAgain();
        held = 0;
        while (held < TABLE_KEYS / 2) {
            add();
        }
    }

    @Benchmark
    public int addAndReadPage() {
        if (held == TABLE_KEYS / 2 * 3) {
            beginAgain();
        }
        int group = add();
        Iterator<TableMutation> page = table.descending(Table.ORDER, new KeyRange(key(group, 0), key(group, -1)));
        int bytes = 0;
        for (int read = 0; read < PAGE; read++) {
            bytes += page.next().key().length();
        }
        return bytes;
    }

    /** Returns the group. */
    private int add() {
        int group = held++ % (TABLE_KEYS / groupKeys);
        Bytes key = key(group, rising ? held : random.nextLong(Long.MAX_VALUE));
        table.apply(++lsn, WriteBatch.put(Table.ORDER, key, OrderChecksum.of(key)));
        return group;
    }

    private static Bytes key(int group, long sortKey) {
        return Bytes.owning(ByteBuffer.allocate(KeyHash.LENGTH + Long.BYTES)
                .putInt(group << Integer.SIZE - BIN_BITS)
                .putLong(KeyHash.LENGTH, sortKey)
                .array());
    }
}
