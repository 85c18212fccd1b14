package dev.quorate.server.store;

import dev.quorate.core.runtime.Metrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A node's way to its store, with the rate and the counts that all its jobs share. It connects at the first use. Any thread may call. */
public final class NodeStore implements AutoCloseable {
    /** A transfer may make up for so much time in which it was below its rate. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Opens the store that the settings name. */
    interface Connector {
        ObjectStore connect(StoreSettings settings) throws StoreException;
    }

    final AtomicLong sentBytes = new AtomicLong();
    final AtomicLong readBytes = new AtomicLong();
    final AtomicLong repeated = new AtomicLong();
    final StoreRetries retries;

    /** Until the store has answered once, a failure is more likely a wrong setting than an outage. */
    volatile boolean hasAnswered;

    private final AtomicLong paidUntilNanos = new AtomicLong(System.nanoTime());
    private final Optional<StoreSettings> settings;
    private final Connector connector;
    private final long bytesPerSecond;
    private volatile @Nullable ObjectStore connected;

    /** @param rate selects one of the settings */
    public NodeStore(Optional<StoreSettings> settings, ToLongFunction<StoreSettings> rate) {
        this(settings, rate, NodeStore::connect);
    }

    NodeStore(Optional<StoreSettings> settings, ToLongFunction<StoreSettings> rate, Connector connector) {
        this.settings = settings;
        this.connector = connector;
        this.bytesPerSecond = settings.map(rate::applyAsLong).orElse(Long.MAX_VALUE);
        this.retries = new StoreRetries(settings.map(StoreSettings::timeout).orElse(Duration.ofMinutes(1)));
    }

    private static ObjectStore connect(StoreSettings settings) throws StoreException {
        return settings.isS3()
                ? S3Store.connect(settings, System.getenv())
                : new FolderStore(Path.of(settings.location()));
    }

    public void publish(Metrics metrics) {
        metrics.gauge("snapshot_store_configured", "1 if snapshots.store is set", () -> isConfigured() ? 1 : 0);
        metrics.total("snapshot_store_sent_bytes_total", "Bytes sent to the snapshot store", sentBytes::get);
        metrics.total("snapshot_store_read_bytes_total", "Bytes read from the snapshot store", readBytes::get);
        metrics.total(
                "snapshot_store_retries_total", "Requests to the snapshot store that were repeated", repeated::get);
    }

    public boolean isConfigured() {
        return settings.isPresent();
    }

    /** Does not block. */
    public StoreSession session() {
        return new StoreSession(this);
    }

    String location() {
        return settings.map(StoreSettings::location).orElse("");
    }

    synchronized ObjectStore objects() throws StoreException {
        ObjectStore store = connected;
        if (store == null) {
            StoreSettings given = settings.orElseThrow(() -> StoreException.unavailable(
                    "it has no snapshot store",
                    "set snapshots.store in the configuration of each node, and restart it"));
            store = connector.connect(given);
            connected = store;
        }
        return store;
    }

    /** Returns the {@link System#nanoTime} from which the rate allows these bytes. */
    long book(long bytes) {
        long earliestNanos = System.nanoTime() - CREDIT_NANOS;
        return paidUntilNanos.updateAndGet(paid -> (paid - earliestNanos > 0 ? paid : earliestNanos) + nanosFor(bytes));
    }

    /** For bytes that were booked and not transferred. */
    void refund(long bytes) {
        paidUntilNanos.addAndGet(-nanosFor(bytes));
    }

    private long nanosFor(long bytes) {
        return (long) (1e9 * bytes / bytesPerSecond);
    }

    @Override
    public void close() {
        ObjectStore store = connected;
        if (store != null) {
            store.close();
        }
    }
}
