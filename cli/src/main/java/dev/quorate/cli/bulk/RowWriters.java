package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores rows on several threads. All rows of a key go to one thread, which completes a batch with its retries before it begins the next (rules.md I1). */
final class RowWriters implements AutoCloseable {
    static final int DEFAULT_THREADS = 4;
    static final int MOST_THREADS = 16;

    private final List<Lane> lanes = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Supplier<RotatingConnection> connections;
    private final BulkWriter writer;
    private final Tally tally;

    RowWriters(int count, Supplier<RotatingConnection> connections, BulkWriter writer, Tally tally) {
        this.connections = connections;
        this.writer = writer;
        this.tally = tally;
        for (int i = 0; i < count; i++) {
            Lane lane = new Lane();
            lanes.add(lane);
            threads.add(new Thread(() -> serve(lane), "writer-" + i));
        }
        threads.forEach(Thread::start);
    }

    /** Waits for room. Throws the failure of any thread. */
    void add(BulkTarget target, Row row) throws InterruptedException {
        // The low bits of the hash alone follow patterns in the keys.
        int mixed = row.key().hashCode() * 0x9e3779b9 >>> 16;
        if (lanes.get(mixed % lanes.size()).add(target, row)) {
            tally.count(Tally.Outcome.SUPERSEDED);
        }
        throwFailure();
    }

    /** Waits until all rows are counted. */
    void finish() throws InterruptedException {
        lanes.forEach(Lane::end);
        for (Thread thread : threads) {
            thread.join();
        }
        throwFailure();
    }

    private void serve(Lane lane) {
        try (RotatingConnection cluster = connections.get()) {
            for (var taken = lane.take(); !taken.isEmpty() && failure.get() == null; taken = lane.take()) {
                for (Map.Entry<BulkTarget, Map<ByteString, Row>> rows : taken.entrySet()) {
                    writer.store(
                            cluster, rows.getKey(), List.copyOf(rows.getValue().values()), tally);
                }
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            failure.compareAndSet(null, e);
            lanes.forEach(Lane::end);
        }
    }

    private void throwFailure() {
        Throwable first = failure.get();
        if (first instanceof CommandFailure expected) {
            throw new CommandFailure(
                    expected.exitCode(),
                    expected.text(),
                    expected.nextStepBefore("run the same command again, which is safe"),
                    expected);
        }
        if (first != null) {
            throw new IllegalStateException(first);
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
