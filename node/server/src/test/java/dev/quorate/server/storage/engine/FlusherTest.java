package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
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
    void onlyTheLastTransactionStoresTheCheckpoint() throws IOException {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        tables.recordStart(1);
        tables.commit(List.of());
        assertThat(tables.checkpoint()).isZero();
        tables.commitRuns(List.of(), List.of(), List.of(), 5L);
        assertThat(tables.checkpoint()).isEqualTo(5);
        assertThat(tables.closedCleanly()).isFalse();
        tables.commitClosedCleanly(6);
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
        assertThatThrownBy(() -> tables.commit(large)).isInstanceOf(Env.MapFullException.class);
        tables.giveBack(MIB);
        tables.commit(large);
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
            everySecond.andDelete(Table.HINTS, filled.get(i).key());
        }
        for (TableMutation deletion : everySecond.changes()) {
            tables.commit(List.of(deletion));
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
                    tables.commit(more);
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
            batch.andPut(Table.HINTS, Bytes.utf8(name + "-" + i), Bytes.owning(new byte[valueBytes]));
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
        table.apply(1, WriteBatch.put(Table.HINTS, Bytes.utf8("k"), Bytes.EMPTY));
        table.freeze();
        flusher.start();
        flusher.flush(List.of(table), 1);
        assertThat(failed.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).hasMessageContaining("closed");
        flusher.halt();
        assertThat(flusher.room().isUsedUp()).isFalse();
    }
}
