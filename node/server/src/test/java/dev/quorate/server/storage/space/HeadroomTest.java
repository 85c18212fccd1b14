package dev.quorate.server.storage.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadroomTest {
    private static final long MAP_BYTES = 16 << 20;

    @TempDir
    Path directory;

    @Test
    void deletingKeysIsAdvisedOnlyWhileDeletesWork() throws IOException {
        LmdbTables tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.AUTO);
        Headroom room = new Headroom(new DiskSpace(directory, 0, 0), tables);
        room.refused(new IOException("no more"));
        assertThat(room.shortage()).contains("puts are refused", "no more", "delete keys");

        room.logBlocked(new IOException("not even that"));
        room.look();
        assertThat(room.shortage())
                .contains("all writes are refused", "not even that", "Next: ")
                .doesNotContain("delete keys");

        room.logBlocked(null);
        room.refused(null);
        assertThat(room.shortage()).isNull();
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
    }
}
