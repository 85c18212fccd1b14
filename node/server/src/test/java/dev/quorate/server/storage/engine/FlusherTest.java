package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Env;

class FlusherTest {
    private static final long MIB = 1 << 20;
    private static final long MAP_BYTES = 16 * MIB;

    @TempDir
    Path directory;

    @Test
    void plansTransactionsByBytesAndEntriesInKeyOrder() {
        MemoryTable table = new MemoryTable();
        WriteBatch batch = new WriteBatch();
        for (int i = 99; i >= 10; i--) {
            batch.andPut(Table.DATA, Bytes.utf8("k" + i), Bytes.owning(new byte[97]));
        }
        table.apply(1, batch.andDelete(Table.META, Bytes.utf8("gone")));
        table.freeze();
        Flusher.FlushPlan plan = new Flusher.FlushPlan(List.of(table), EnumSet.allOf(Table.class), 1000, 8);
        List<TableMutation> all = new ArrayList<>();
        while (plan.hasNext()) {
            List<TableMutation> transaction = plan.next();
            assertThat(transaction).hasSizeBetween(1, 8);
            all.addAll(transaction);
        }
        assertThat(all).hasSize(91);
        assertThat(all.subList(0, 90)).extracting(change -> change.key().utf8()).isSorted();
        assertThat(all.get(90).table()).isEqualTo(Table.META);
    }

    @Test
    void additionsToLeavesAreInTheTransactionOfTheCheckpoint() {
        MemoryTable table = new MemoryTable();
        for (int i = 0; i < 20; i++) {
            table.apply(
                    i + 1,
                    WriteBatch.put(Table.DATA, Bytes.utf8("k" + i), Bytes.EMPTY)
                            .andAdd(new LeafDelta(i % 2, 1L << i, 1)));
        }
        table.freeze();
        Flusher.FlushPlan plan = new Flusher.FlushPlan(List.of(table), EnumSet.allOf(Table.class), 1000, 8);
        List<TableMutation> transaction = List.of();
        while (plan.hasNext()) {
            assertThat(transaction).noneMatch(change -> change.table() == Table.MERKLE);
            transaction = plan.next();
        }
        assertThat(transaction.stream().filter(change -> change.table() == Table.MERKLE))
                .containsExactly(
                        new TableMutation(Table.MERKLE, LeafDelta.keyOf(0), new LeafDelta(0, 0x55555, 10).value()),
                        new TableMutation(Table.MERKLE, LeafDelta.keyOf(1), new LeafDelta(1, 0xaaaaa, 10).value()));
    }

    /** Nothing but additions is a table too: the plan is not empty. */
    @Test
    void aTableOfAdditionsAloneIsOneTransaction() {
        MemoryTable table = new MemoryTable();
        table.apply(1, new WriteBatch().andAdd(new LeafDelta(9, 1, 1)));
        table.freeze();
        Flusher.FlushPlan plan = Flusher.FlushPlan.of(List.of(table));
        assertThat(plan.next()).hasSize(1);
        assertThat(plan.hasNext()).isFalse();
    }

    @Test
    void onlyTheLastTransactionStoresTheCheckpoint() throws IOException {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        tables.recordStart(1);
        tables.commit(List.of(), null);
        assertThat(tables.checkpoint()).isZero();
        tables.commit(List.of(), 5L);
        assertThat(tables.checkpoint()).isEqualTo(5);
        assertThat(tables.closedCleanly()).isFalse();
        tables.commitClosedCleanly(List.of(), 6);
        assertThat(tables.closedCleanly()).isTrue();
        tables.recordStart(2);
        assertThat(tables.closedCleanly()).isFalse();
        assertThat(tables.checkpoint()).isEqualTo(6);
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
    }

    /** LMDB lends pages out again two transactions after the one that freed them. */
    @Test
    void theNextTransactionUsesTheSpaceThatWasSetAside() throws IOException {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        tables.recordStart(1);
        tables.setAside(MIB);
        fill(tables, 900);
        List<TableMutation> large = puts("large", 50, 10_000);
        assertThatThrownBy(() -> tables.commit(large, null)).isInstanceOf(Env.MapFullException.class);
        tables.giveBack(MIB);
        tables.commit(large, null);
        assertThat(tables.sizes().setAsideBytes()).isZero();
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
    }

    @Test
    @Tag("full")
    void scatteredRoomOfDeletionsCanBeSetAside() throws IOException {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        tables.recordStart(1);
        List<TableMutation> filled = fill(tables, 3000);
        WriteBatch everySecond = new WriteBatch();
        for (int i = 0; i < filled.size(); i += 2) {
            everySecond.andDelete(Table.DATA, filled.get(i).key());
        }
        for (TableMutation deletion : everySecond.changes()) {
            tables.commit(List.of(deletion), null);
        }
        tables.setAside(MIB);
        assertThat(tables.sizes().setAsideBytes()).isEqualTo(MIB);
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
        tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        assertThat(tables.sizes().setAsideBytes()).isEqualTo(MIB);
        tables.giveBack(MIB / 2);
        assertThat(tables.sizes().setAsideBytes()).isEqualTo(MIB / 2);
        assertThat(tables.lastStartId()).isEqualTo(1);
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
    }

    /** Until not even the smallest transaction fits; returns what did. */
    private static List<TableMutation> fill(LmdbTables tables, int valueBytes) throws IOException {
        List<TableMutation> written = new ArrayList<>();
        for (int entries = 64; entries > 0; entries /= 8) {
            try {
                while (true) {
                    List<TableMutation> more = puts("filled" + written.size(), entries, valueBytes);
                    tables.commit(more, null);
                    written.addAll(more);
                }
            } catch (Env.MapFullException full) {
                assertThat(written).isNotEmpty();
            }
        }
        return written;
    }

    private static List<TableMutation> puts(String name, int entries, int valueBytes) {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < entries; i++) {
            batch.andPut(Table.DATA, Bytes.utf8(name + "-" + i), Bytes.owning(new byte[valueBytes]));
        }
        return batch.changes();
    }

    /** An error that more room would not cure. */
    @Test
    void anErrorOfLmdbIsReportedOnceAndEndsTheFlusher() throws Exception {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        Flusher flusher = new Flusher(tables, new DiskSpace(directory, 0, 0), new Flusher.Events() {
            @Override
            public void flushed(long lsn) {
                failed.completeExceptionally(new AssertionError("flushed into a closed environment"));
            }

            @Override
            public void failed(Throwable cause) {
                assertThat(failed.complete(cause)).isTrue();
            }
        });
        MemoryTable table = new MemoryTable();
        table.apply(1, WriteBatch.put(Table.DATA, Bytes.utf8("k"), Bytes.EMPTY));
        table.freeze();
        flusher.start();
        flusher.flush(List.of(table), 1);
        assertThat(failed.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).hasMessageContaining("closed");
        flusher.halt();
        assertThat(flusher.room().isUsedUp()).isFalse();
    }
}
