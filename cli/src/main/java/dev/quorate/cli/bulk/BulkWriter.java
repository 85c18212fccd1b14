package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import java.time.Duration;
import java.util.List;

/**
 * The writer of one run of an import, a copy, a restore or a delete of many keys. Threads may share it, but the batches of one key must follow each other. A
 * row that it reports as written or equal is on a majority of its owners, and on W of them.
 */
public final class BulkWriter {
    /** Few, because a node that is down may stay down. */
    private static final int RETRIES_OF_DOUBTS = 2;

    private final ReadBack reads;
    private final Doubts doubts = new Doubts();

    public BulkWriter(ReadBack reads) {
        this.reads = reads;
    }

    /**
     * Returns when the listener has heard of every row.
     *
     * @param rows of different keys
     */
    public void store(RotatingConnection cluster, BulkTarget target, List<Row> rows, RowListener listener)
            throws InterruptedException {
        doubts.note(target, cluster.patiently(new RowBatch(target, rows, reads, listener)::attempt));
    }

    /** As {@link #store}, but faster if most keys are absent. */
    public void storeAbsent(RotatingConnection cluster, BulkTarget target, List<Row> rows, RowListener listener)
            throws InterruptedException {
        RowBatch batch = new RowBatch(target, rows, reads, listener);
        batch.expectAbsence();
        doubts.note(target, cluster.patiently(batch::attempt));
    }

    /**
     * Follows the last batch. It asks all owners for the keys that had a write with an unknown outcome, and removes what that has left.
     *
     * @return the number of keys for which that was not possible
     */
    public long settle(List<Endpoint> endpoints, Duration timeout) throws InterruptedException {
        try (RotatingConnection cluster =
                new RotatingConnection(endpoints, timeout, Pace.retrying(RETRIES_OF_DOUBTS))) {
            return doubts.settle(cluster);
        }
    }

    /** @param options with which the command removes what {@link #settle} could not */
    public static String warning(long unconfirmed, String options) {
        return "warning: the writes of " + Progress.count(unconfirmed, "key")
                + " were repeated after a node failed, and not all owners could be asked since. A first attempt may appear as a sibling when that node returns. To remove those, run the command again then, with "
                + options;
    }
}
