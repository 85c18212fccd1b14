package dev.quorate.simulation.workload;

import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.SnapshotTimes;

/** A key of the indexed bucket. Its calls and the pages that cover its entries must have a sequential order. */
record IndexedKey(String name, IndexedValues values, RegisterHistory history) {
    // Each write without an outcome makes the search for an order slower.
    private static final int MAX_WRITES = 14;
    private static final int MAX_OPEN_WRITES = 4;

    IndexedKey(String name, IndexedValues values) {
        this(name, values, new RegisterHistory(values));
    }

    boolean takesWrites() {
        return history.writes() < MAX_WRITES && history.openWrites() < MAX_OPEN_WRITES;
    }

    IndexedKey restored(SnapshotTimes times) {
        return new IndexedKey(name, values, history.restored(times));
    }
}
