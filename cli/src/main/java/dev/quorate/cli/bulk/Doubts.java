package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.TypeName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The last row of each key for which a write had an unknown outcome. That write may lie on the disk of a node that crashed, and appear beside the later ones
 * when the node returns (import.md I3). Safe for several threads.
 */
final class Doubts {
    private static final long MOST_BYTES = 32 << 20;

    private final Map<BulkTarget, Map<ByteString, Row>> rows = new LinkedHashMap<>();
    private long bytes;
    private long forgotten;

    synchronized void note(BulkTarget target, RowBatch batch) {
        // There, the write that succeeded has voided the earlier attempts.
        if (target.bucket().type() == TypeName.linearizable) {
            return;
        }
        Map<ByteString, Row> kept = rows.computeIfAbsent(target, unused -> new HashMap<>());
        batch.forEachStored((row, doubtful) -> {
            Row earlier = kept.remove(row.key());
            if (earlier != null) {
                bytes -= earlier.heapBytes();
            } else if (!doubtful) {
                return;
            }
            if (bytes + row.heapBytes() > MOST_BYTES) {
                forgotten++;
            } else {
                bytes += row.heapBytes();
                kept.put(row.key(), row);
            }
        });
    }

    /**
     * Reads these keys from all their owners, and stores the last row again where they differ from it.
     *
     * @return the number of keys that are still in doubt
     */
    synchronized long settle(RotatingConnection cluster) throws InterruptedException {
        AtomicLong left = new AtomicLong(forgotten);
        for (Map.Entry<BulkTarget, Map<ByteString, Row>> kept : rows.entrySet()) {
            RowBatch batch = new RowBatch(
                    kept.getKey(),
                    List.copyOf(kept.getValue().values()),
                    ReadBack.ALL_OWNERS,
                    new Tally(message -> {}));
            try {
                cluster.patiently(batch::attempt);
            } catch (CommandFailure ownerAway) {
                // The rows are stored. The caller reports how many could not be confirmed.
            }
            left.addAndGet(kept.getValue().size());
            batch.forEachStored((row, doubtful) -> left.addAndGet(doubtful ? 0 : -1));
        }
        return left.get();
    }
}
