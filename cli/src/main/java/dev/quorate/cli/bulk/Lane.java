package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.rows.Row;
import java.util.LinkedHashMap;
import java.util.Map;

/** The bounded queue of one writing thread. It holds one row for each key, the latest, because the writes of a batch take effect in any order. */
final class Lane {
    private static final int MOST_ROWS = 500;
    private static final int MOST_BYTES = 1 << 20;

    private Map<BulkTarget, Map<ByteString, Row>> waiting = new LinkedHashMap<>();
    private int rows;
    private long bytes;
    private boolean ended;

    /** Waits for room, unless the lane has ended. Returns whether the row took the place of an earlier one. */
    synchronized boolean add(BulkTarget target, Row row) throws InterruptedException {
        while (!ended && (rows >= MOST_ROWS || bytes >= MOST_BYTES)) {
            wait();
        }
        Row earlier =
                waiting.computeIfAbsent(target, unused -> new LinkedHashMap<>()).put(row.key(), row);
        rows += earlier == null ? 1 : 0;
        bytes += row.heapBytes() - (earlier == null ? 0 : earlier.heapBytes());
        notifyAll();
        return earlier != null;
    }

    /** Waits for rows, and takes all. Empty after the end. */
    synchronized Map<BulkTarget, Map<ByteString, Row>> take() throws InterruptedException {
        while (!ended && rows == 0) {
            wait();
        }
        Map<BulkTarget, Map<ByteString, Row>> taken = waiting;
        waiting = new LinkedHashMap<>();
        rows = 0;
        bytes = 0;
        notifyAll();
        return taken;
    }

    synchronized void end() {
        ended = true;
        notifyAll();
    }
}
