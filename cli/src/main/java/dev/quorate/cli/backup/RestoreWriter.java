package dev.quorate.cli.backup;

import com.google.protobuf.ByteString;
import dev.quorate.cli.backup.BackupChain.Piece;
import dev.quorate.cli.bulk.BulkTarget;
import dev.quorate.cli.bulk.BulkWriter;
import dev.quorate.cli.bulk.CopyTally;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import dev.quorate.proto.backup.v1.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Writes the pieces of a chain into their buckets: first all that were scanned, side by side, and then those with changes, one after another.
 *
 * @param targets by the name in the backup
 * @param empty the buckets that had no keys when this run began
 */
record RestoreWriter(
        Map<String, BulkTarget> targets,
        Set<String> empty,
        BulkWriter writer,
        Supplier<RotatingConnection> connections,
        Pace pace,
        CopyTally total) {
    private static final int PAGE_KEYS = 500;
    private static final int PAGE_BYTES = 1 << 20;

    void write(List<Piece> pieces, Workers workers, RestoreJournal journal, Supplier<String> progress)
            throws IOException, InterruptedException {
        workers.run(pieces.stream().filter(piece -> !piece.holdsChanges()).toList(), progress, piece -> {
            if (write(piece, entry -> piece.buckets().contains(entry.getBucket()))) {
                journal.done(piece);
            }
        });
        // Each key belongs to one thread, which keeps its changes in order.
        List<Integer> shares = IntStream.range(0, workers.threads()).boxed().toList();
        for (Piece piece : pieces.stream().filter(Piece::holdsChanges).toList()) {
            workers.run(
                    shares,
                    progress,
                    share -> write(piece, entry -> Math.floorMod(entry.getKey().hashCode(), shares.size()) == share));
            // A run that repeats an earlier piece must repeat all changes after it.
            if (total.isComplete()) {
                journal.done(piece);
            }
        }
    }

    /** @return whether all wanted keys are there now */
    private boolean write(Piece piece, Predicate<Entry> wanted) throws IOException, InterruptedException {
        boolean complete = true;
        try (PartReader reader = new PartReader(piece.backup().folder(), piece.part());
                RotatingConnection cluster = connections.get()) {
            for (List<Entry> page = nextPage(reader, wanted); !page.isEmpty(); page = nextPage(reader, wanted)) {
                for (String bucket : piece.buckets()) {
                    complete &= write(lastRows(page, bucket), bucket, piece.holdsChanges(), cluster);
                }
                pace.spend(page.stream().mapToLong(Entry::getSerializedSize).sum());
            }
        }
        return complete;
    }

    private static List<Entry> nextPage(PartReader reader, Predicate<Entry> wanted) throws IOException {
        List<Entry> page = new ArrayList<>();
        for (int bytes = 0; bytes < PAGE_BYTES && page.size() < PAGE_KEYS; ) {
            Entry entry = reader.next();
            if (entry == null) {
                break;
            }
            if (wanted.test(entry)) {
                page.add(entry);
                bytes += entry.getSerializedSize();
            }
        }
        return page;
    }

    /** One for each key, because the writes of a page take effect in any order. */
    private static List<Row> lastRows(List<Entry> page, String bucket) {
        Row.Origin origin = new Row.Origin(bucket, 0);
        Map<ByteString, Row> last = new LinkedHashMap<>();
        for (Entry entry : page) {
            if (entry.getBucket().equals(bucket)) {
                last.put(entry.getKey(), new Row(origin, bucket, null, entry.getKey(), entry.getSiblingsList()));
            }
        }
        return List.copyOf(last.values());
    }

    private boolean write(List<Row> rows, String bucket, boolean areChanges, RotatingConnection cluster)
            throws InterruptedException {
        BulkTarget target = Objects.requireNonNull(targets.get(bucket));
        CopyTally tally = total.newPart();
        try {
            if (empty.contains(bucket) && !areChanges) {
                writer.storeAbsent(cluster, target, rows, tally);
            } else {
                writer.store(cluster, target, rows, tally);
            }
        } finally {
            total.add(tally);
        }
        return tally.isComplete();
    }
}
