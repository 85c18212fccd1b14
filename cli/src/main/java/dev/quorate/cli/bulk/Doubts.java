package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.TypeName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The last row of each key for which a write had an unknown outcome. That write may lie on the disk of a node that crashed, and appear beside the later ones
 * when the node returns (import.md I3). Safe for several threads.
 */
final class Doubts {
    private static final long MOST_BYTES = 32 << 20;

    /** @param written the values of that row, and of the key's rows since the first doubt */
    private record Doubt(Row row, KnownValues written) {
        long heapBytes() {
            return row.heapBytes() + written.heapBytes();
        }
    }

    private final Map<BulkTarget, Map<ByteString, Doubt>> rows = new LinkedHashMap<>();
    private long bytes;
    private long forgotten;

    synchronized void note(BulkTarget target, RowBatch batch) {
        // There, the write that succeeded has voided or outdated the earlier attempts.
        TypeName type = target.bucket().type();
        if (type == TypeName.linearizable || (target.storesWritesOnce() && type != TypeName.siblings)) {
            return;
        }
        Map<ByteString, Doubt> kept = rows.computeIfAbsent(target, unused -> new HashMap<>());
        batch.forEachStored((row, doubtful) -> {
            Doubt earlier = kept.remove(row.key());
            if (earlier != null) {
                bytes -= earlier.heapBytes();
            } else if (!doubtful) {
                return;
            }
            Doubt doubt = new Doubt(row, earlier == null ? new KnownValues() : earlier.written());
            doubt.written().add(row.values());
            if (bytes + doubt.heapBytes() > MOST_BYTES) {
                forgotten++;
            } else {
                bytes += doubt.heapBytes();
                kept.put(row.key(), doubt);
            }
        });
    }

    /**
     * Reads these keys from all their owners, and stores the last row again where an earlier attempt has appeared.
     *
     * @return the number of keys that are still in doubt
     */
    synchronized long settle(RotatingConnection cluster) throws InterruptedException {
        AtomicLong left = new AtomicLong(forgotten);
        for (Map.Entry<BulkTarget, Map<ByteString, Doubt>> kept : rows.entrySet()) {
            RowBatch batch = new RowBatch(
                    kept.getKey(),
                    kept.getValue().values().stream().map(Doubt::row).toList(),
                    ReadBack.ALL_OWNERS,
                    new Tally(message -> {}));
            if (kept.getKey().storesWritesOnce()) {
                batch.removeOnlyCopies(row ->
                        Objects.requireNonNull(kept.getValue().get(row.key())).written());
            }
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
