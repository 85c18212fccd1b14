package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.transport.FeedPosition;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a bucket, as an endless series of pages. After a key changes, its state from then or later is delivered at least once. The watch
 * begins when its first page is read. While nothing changes, an empty page arrives every two seconds.
 *
 * <p>A watch is for one thread, and all its iterators share one position. Any node can serve a page. If none does within the timeout, the read throws
 * a {@link QuorateException} and the position stays, so you can read again. After {@code CURSOR_EXPIRED}, changes are missing: discard your copy, and
 * begin again with {@link WatchOptions#withExisting}. Nodes keep no state for a watch, so there is nothing to close.
 *
 * <p>A loop shows that it has handled a page by asking for the next one. If it is left by an exception or by {@code break}, the next loop begins with the
 * same page again. A page from {@link #next()} is never repeated.
 */
public final class Watch<T> implements Iterable<WatchPage<T>> {
    /** A node waits so long for a change. That is short, so that the first complete page comes soon. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Applies after a call that has waited in vain, and is added to the timeout. */
    private static final Duration IDLE_WAIT = Duration.ofSeconds(2);

    private final Engine engine;
    private final Waiting waiting;
    private final ChangesRequest filters;
    private final @Nullable Duration timeout;
    private final Function<ScanResponse.Entry, Versioned<T>> reader;
    private FeedPosition position;

    /** Whether the last call has waited in vain. The client's thread sets it before it completes the page. */
    private volatile boolean idle;

    /** A loop has got this page, and has not come back. */
    private @Nullable WatchPage<T> unhandled;

    Watch(Engine engine, String bucket, WatchOptions options, Function<ScanResponse.Entry, Versioned<T>> reader) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.filters = options.filters(bucket);
        this.timeout = options.timeout();
        this.reader = reader;
        this.position = options.start();
    }

    /** Waits for the next page. */
    public WatchPage<T> next() {
        waiting.refuseLoopThread();
        WatchPage<T> left = unhandled;
        unhandled = null;
        if (left != null && !left.entries().isEmpty()) {
            // It is not complete, because the watch may have fallen behind since.
            return new WatchPage<>(left.entries(), left.cursor(), false, left.missingNodes());
        }
        long giveUpAtNanos = waiting.giveUpAtNanos(timeout) + IDLE_WAIT.toNanos();
        CompletableFuture<WatchPage<T>> reading = read(true);
        try {
            WatchPage<T> page = waiting.await(reading, giveUpAtNanos, false);
            position = FeedPosition.parse(page.cursor());
            return page;
        } finally {
            reading.cancel(false); // after an interruption, it is still open
        }
    }

    /** Continues at the position of this watch, and never ends. */
    @Override
    public Iterator<WatchPage<T>> iterator() {
        return new Iterator<>() {
            private boolean hasPage;

            @Override
            public boolean hasNext() {
                return true;
            }

            @Override
            public WatchPage<T> next() {
                if (hasPage) {
                    unhandled = null;
                }
                WatchPage<T> page = Watch.this.next();
                unhandled = page;
                hasPage = true;
                return page;
            }
        };
    }

    /** Reads the page at the position, and leaves the position as it is. */
    CompletableFuture<WatchPage<T>> read(boolean mayBlock) {
        FeedPosition from = position;
        long nowNanos = engine.nanos();
        long deadlineNanos = engine.deadlineNanos(nowNanos, timeout);
        // Entries need the separator, and the bucket may be newer than the client's topology.
        boolean refresh = from.feed().isEmpty() || EntryKey.placementIn(engine.ring(), filters.getBucket()) == null;
        ByteString token = from.dueScan();
        if (token != null) {
            ScanRequest scan = ScanRequest.newBuilder()
                    .setBucket(filters.getBucket())
                    .setPrefix(filters.getPrefix())
                    .setFirstHash(filters.getFirstHash())
                    .setLastHash(filters.getLastHash())
                    .setOptions(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_QUORUM))
                    .setPageToken(token)
                    .setKnowsGroups(true)
                    .build();
            ScanCall call = new ScanCall(engine, scan, refresh, nowNanos, deadlineNanos);
            engine.submit(call, scan.getSerializedSize(), mayBlock);
            return call.result.thenApply(page -> new WatchPage<>(
                    entries(page.getEntriesList()),
                    from.afterScan(page.getNextPageToken()).text(),
                    false,
                    List.of()));
        }
        ChangesRequest.Builder next = filters.toBuilder().setCursor(from.feed());
        if (idle) {
            // A caller that gives up sooner gets the next page after the short wait.
            idle = false;
            next.getWaitBuilder().setSeconds(IDLE_WAIT.toSeconds());
            deadlineNanos += IDLE_WAIT.toNanos();
        } else if (!from.feed().isEmpty()) {
            next.getWaitBuilder().setNanos((int) Math.min(WAIT_NANOS, (deadlineNanos - nowNanos) / 4));
        }
        ChangesRequest request = next.build();
        ChangesCall call = new ChangesCall(engine, request, refresh, nowNanos, deadlineNanos);
        engine.submit(call, request.getSerializedSize(), mayBlock);
        CompletableFuture<WatchPage<T>> reading = call.result.thenApply(page -> {
            idle = request.hasWait() && page.getCaughtUp() && page.getEntriesCount() == 0;
            return new WatchPage<>(
                    entries(page.getEntriesList()),
                    from.afterChanges(page.getCursor()).text(),
                    page.getComplete() && !from.awaitsExistingKeys(),
                    page.getMissingNodesList());
        });
        var unused = reading.whenComplete((page, failure) -> {
            if (!call.result.isDone()) {
                engine.cancel(call);
            }
        });
        return reading;
    }

    private List<WatchEntry<T>> entries(List<ScanResponse.Entry> sent) {
        int separator = EntryKey.separatorIn(engine.ring(), filters.getBucket());
        return sent.stream()
                .map(entry -> new WatchEntry<>(
                        new EntryKey(entry.getKey(), separator),
                        entry.getSiblingsCount() > 0,
                        () -> reader.apply(entry)))
                .toList();
    }
}
