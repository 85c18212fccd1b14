package dev.quorate.cli.backup;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The change feeds that one backup keeps on (changes.md X17). It renews them while it is open. Closing it leaves them to lapse, so that an interrupted
 * backup can go on without another scan.
 */
final class HeldFeeds implements AutoCloseable {
    /** A hold lapses after an hour. */
    private static final long RENEWAL_MINUTES = 10;

    private final long backup;
    private final UnfinishedBackup unfinished;
    private final Supplier<RotatingConnection> connect;
    private final Consumer<String> messages;
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private final SortedSet<String> buckets;

    HeldFeeds(
            long backup, UnfinishedBackup unfinished, Supplier<RotatingConnection> connect, Consumer<String> messages) {
        this.backup = backup;
        this.unfinished = unfinished;
        this.connect = connect;
        this.messages = messages;
        this.buckets = new TreeSet<>(unfinished.heldFeeds());
        var unused = renewals.scheduleWithFixedDelay(
                this::renew, buckets.isEmpty() ? RENEWAL_MINUTES : 0, RENEWAL_MINUTES, TimeUnit.MINUTES);
    }

    /** Also renews the others. */
    synchronized void add(Collection<String> more) throws IOException, InterruptedException {
        SortedSet<String> all = new TreeSet<>(buckets);
        all.addAll(more);
        send(all);
        buckets.addAll(more);
        unfinished.noteHeld(buckets);
    }

    private synchronized void renew() {
        try {
            if (!buckets.isEmpty()) {
                send(buckets);
            }
        } catch (CommandFailure failure) {
            messages.accept("warning: cannot renew the change feeds of " + String.join(", ", buckets)
                    + "; after an hour without that, these buckets are scanned again: " + failure.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Call when the backup is finished, which a failure here does not change. */
    synchronized void release() throws InterruptedException {
        try {
            if (!buckets.isEmpty()) {
                buckets.clear();
                send(List.of());
            }
        } catch (CommandFailure failure) {
            messages.accept("warning: the change feeds of this backup stay on for up to an hour: " + failure.text());
        }
    }

    private void send(Collection<String> names) throws InterruptedException {
        HoldChangesRequest request = HoldChangesRequest.newBuilder()
                .setBackupId(backup)
                .addAllBuckets(names)
                .build();
        try (RotatingConnection cluster = connect.get()) {
            cluster.patiently(connection ->
                    connection.call(Effect.READS, stubs -> stubs.kv().holdChanges(request)));
        }
    }

    @Override
    public void close() {
        renewals.shutdownNow();
    }
}
