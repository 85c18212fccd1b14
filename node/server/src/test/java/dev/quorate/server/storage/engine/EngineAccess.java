package dev.quorate.server.storage.engine;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.SilentMetrics;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.space.Headroom;
import java.io.IOException;
import java.util.List;

/** Gives the tests of other packages the hidden parts of the engine that they need. */
public final class EngineAccess {
    private EngineAccess() {}

    public static LmdbStorage open(StorageConfig config, EventLoop loop, FatalErrors fatalErrors, RunDisk disk)
            throws IOException {
        return LmdbStorage.open(config, loop, new SilentMetrics(), fatalErrors, disk);
    }

    public static void halt(LmdbStorage storage) throws IOException, InterruptedException {
        storage.halt();
    }

    public static LmdbTables tablesOf(LmdbStorage storage) {
        return storage.shared().tables;
    }

    public static Headroom roomOf(LmdbStorage storage) {
        return storage.shared().room;
    }

    public static void flush(MemoryTable frozen, long checkpoint, LmdbTables tables) throws IOException {
        new RunFlush(List.of(frozen), checkpoint).writeTo(tables, Pace.FULL_SPEED);
    }
}
