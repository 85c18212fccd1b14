package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.routing.KeySlots;
import dev.quorate.sdk.routing.Ring;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a bucket, in the order of their hashes. A key that a strict read would have found before the scan began, and ever since, is
 * given exactly once, also while nodes join and leave; other keys may be given or not. It is no snapshot.
 *
 * <p>A scan is a cursor for one thread: all its iterators share one position. It holds one page, and {@code hasNext()} blocks while it
 * reads the next, from any node, with the retries of a get. If that throws a {@link QuorateException}, the position stays: iterate again,
 * or keep {@link #token()} for later. Nodes keep no state for a scan, so there is nothing to close.
 */
public final class Scan<T> implements Iterable<ScanEntry<T>> {
    /** How the keys of the bucket are hashed. */
    private record KeyOrder(KeySlots slots, Ring.BucketPlacement bucket) {
        ScanToken.LastKey placeOf(ByteString key) {
            long[] hash = slots.hash(bucket.id(), bucket.separator(), key.toByteArray());
            return new ScanToken.LastKey(bucket.id(), hash[0], hash[1]);
        }

        byte[] hashOf(ByteString key) {
            ScanToken.LastKey place = placeOf(key);
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(place.hashHigh())
                    .putLong(place.hashLow())
                    .array();
        }
    }

    private final Engine engine;
    private final Waiting waiting;
    private final ValueShape<T> shape;

    /** Before the first page, a hash range takes the place of their key to continue after. */
    private ScanOptions options;

    /** Null before the first page. */
    private @Nullable KeyOrder order;

    private List<ScanResponse.Entry> page = List.of();
    private int nextIndex;

    /** With which {@link #page} was read. */
    private ByteString pageToken = ByteString.EMPTY;

    /** Null after the last page. */
    private @Nullable ByteString nextPageToken;

    private @Nullable ByteString lastGiven;

    /** Whether a loop has reached the end. */
    private boolean ended;

    Scan(Engine engine, ValueShape<T> shape, ScanOptions options) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.shape = shape;
        this.options = options;
        this.nextPageToken = options.start().isEnd() ? null : options.start().pageToken();
    }

    /** Continues at the position of this scan. After its end, the iterator is empty, and the client logs one warning. */
    @Override
    public Iterator<ScanEntry<T>> iterator() {
        if (ended) {
            engine.warnOnce("this scan has ended, so another loop over it is empty; call scan again to begin anew");
        }
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return advance();
            }

            @Override
            public ScanEntry<T> next() {
                if (!advance()) {
                    throw new NoSuchElementException("the scan of bucket '" + shape.bucket() + "' is complete");
                }
                return give(page.get(nextIndex++));
            }
        };
    }

    /** As {@link #iterator()}; lazy and sequential. */
    public Stream<ScanEntry<T>> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    /**
     * The position after the last entry that {@code next()} has returned. A scan with {@link ScanOptions#withResumeAfter} continues there,
     * in any client of the cluster, and neither repeats nor misses a key.
     */
    public ScanToken token() {
        ByteString from = nextIndex < page.size() ? pageToken : nextPageToken;
        if (from == null) {
            return ScanToken.END;
        }
        return ScanToken.at(
                from, order == null || lastGiven == null ? options.start().lastKey() : order.placeOf(lastGiven));
    }

    /**
     * The hash of the last entry that {@code next()} has returned, in the form that {@link ScanOptions#withHashRange} takes.
     *
     * @throws IllegalStateException before the first entry
     */
    public byte[] lastHash() {
        if (order == null || lastGiven == null) {
            throw new IllegalStateException("the scan of bucket '" + shape.bucket() + "' has returned no entry yet");
        }
        return order.hashOf(lastGiven);
    }

    /**
     * Reads one page, unless entries of the last one are left. {@code hasNext()} reads as many as it takes to find an entry, so use this to bound
     * the work of one step where few keys match.
     *
     * @return how many entries {@code next()} can give without a further page. That may be 0 before the end, which {@link #nextHash()} shows
     */
    public int readPage() {
        if (needsPage()) {
            waiting.refuseLoopThread();
            long deadlineNanos = engine.deadlineNanos(engine.nanos(), options.timeout());
            if (options.afterKey() != null) {
                passAfterKey(waiting.await(presentRing(deadlineNanos, true), options.timeout(), false));
            }
            if (needsPage()) {
                turnTo(waiting.await(read(options, deadlineNanos, true), options.timeout(), false));
            }
        }
        return page.size() - nextIndex;
    }

    /**
     * The entries of one more page, without blocking. They may be none before the end, which {@link #isComplete()} shows. Do not use the scan until the future
     * is done. If it fails, the position stays.
     *
     * @param keys replaces the page size, as the timeout replaces that of the options
     */
    public CompletableFuture<List<ScanEntry<T>>> nextPageAsync(int keys, @Nullable Duration timeout) {
        Options.checkPageSize(keys);
        Options.checkTimeout(timeout);
        long deadlineNanos = engine.deadlineNanos(engine.nanos(), timeout);
        if (!needsPage() || options.afterKey() == null) {
            return restOfPage(keys, deadlineNanos);
        }
        return CallFuture.composed(
                presentRing(deadlineNanos, false),
                ring -> {
                    passAfterKey(ring);
                    return restOfPage(keys, deadlineNanos);
                },
                engine);
    }

    /** Whether all entries have been given. */
    public boolean isComplete() {
        return nextIndex == page.size() && nextPageToken == null;
    }

    /**
     * How far the scan has come, even if its last page was empty: all keys that it has yet to give have this hash or a higher one. It has the form
     * that {@link ScanOptions#withHashRange} takes, and is empty once the scan is complete.
     *
     * @throws IllegalStateException before the first page
     */
    public Optional<byte[]> nextHash() {
        if (isComplete()) {
            return Optional.empty();
        }
        if (order == null) {
            throw new IllegalStateException("the scan of bucket '" + shape.bucket() + "' has read no page yet");
        }
        return Optional.of(
                nextIndex < page.size()
                        ? order.hashOf(page.get(nextIndex).getKey())
                        : ScanToken.firstHashOf(requireNonNull(nextPageToken)));
    }

    /** Reads pages until one has an entry to give; false at the end. */
    private boolean advance() {
        while (readPage() == 0) {
            if (nextPageToken == null) {
                ended = true;
                return false;
            }
        }
        return true;
    }

    private boolean needsPage() {
        return nextIndex == page.size() && nextPageToken != null;
    }

    private CompletableFuture<List<ScanEntry<T>>> restOfPage(int keys, long deadlineNanos) {
        if (!needsPage()) {
            return CompletableFuture.completedFuture(giveRest());
        }
        return CallFuture.composed(
                read(options.withPageSize(keys), deadlineNanos, false),
                response -> {
                    turnTo(response);
                    return CompletableFuture.completedFuture(giveRest());
                },
                engine);
    }

    private List<ScanEntry<T>> giveRest() {
        List<ScanEntry<T>> rest =
                page.subList(nextIndex, page.size()).stream().map(this::give).toList();
        page = List.of();
        nextIndex = 0;
        return rest;
    }

    private CompletableFuture<Ring> presentRing(long deadlineNanos, boolean mayBlock) {
        PlacementCall call = new PlacementCall(engine, shape.bucket(), engine.nanos(), deadlineNanos);
        engine.submit(call, 0, mayBlock);
        return call.result;
    }

    private void passAfterKey(Ring ring) {
        KeyOrder known = keyOrder(ring);
        ScanOptions rest = options.behind(known.hashOf(requireNonNull(options.afterKey())));
        order = known;
        if (rest == null) {
            nextPageToken = null;
        } else {
            options = rest;
        }
    }

    private CompletableFuture<ScanResponse> read(ScanOptions ofPage, long deadlineNanos, boolean mayBlock) {
        ScanRequest request = ofPage.request(shape.bucket(), requireNonNull(nextPageToken));
        ScanCall call = new ScanCall(engine, request, order == null, engine.nanos(), deadlineNanos);
        engine.submit(call, request.getSerializedSize(), mayBlock);
        return call.result;
    }

    private void turnTo(ScanResponse response) {
        if (order == null) {
            order = keyOrder(engine.ring());
        }
        nextIndex = givenEarlier(response.getEntriesList(), order);
        page = response.getEntriesList();
        pageToken = requireNonNull(nextPageToken);
        nextPageToken = response.getNextPageToken().isEmpty() ? null : response.getNextPageToken();
    }

    /** @param ring of a topology that this scan has refreshed */
    private KeyOrder keyOrder(@Nullable Ring ring) {
        Ring.BucketPlacement bucket = EntryKey.placementIn(ring, shape.bucket());
        if (ring == null || bucket == null) {
            throw new QuorateException(
                    QuorateException.Reason.BUCKET_NOT_FOUND,
                    "the bucket '" + shape.bucket() + "' was created or dropped while its scan began; try again",
                    true,
                    false,
                    List.of(),
                    Map.of(),
                    null);
        }
        ScanToken.LastKey resumed = options.start().lastKey();
        if (resumed != null && resumed.bucketId() != bucket.id()) {
            throw QuorateException.local(
                    QuorateException.Reason.REQUEST_INVALID,
                    "the scan token is for the bucket with id %s, and '%s' has id %s; scan without the token"
                            .formatted(resumed.bucketId(), shape.bucket(), bucket.id()),
                    null);
        }
        return new KeyOrder(ring.keySlots(), bucket);
    }

    /** How many of these entries, from the first on, the scan that this one resumes has given or passed. */
    private int givenEarlier(List<ScanResponse.Entry> entries, KeyOrder known) {
        ScanToken.LastKey resumed = options.start().lastKey();
        int count = 0;
        while (resumed != null
                && count < entries.size()
                && !resumed.isBefore(known.placeOf(entries.get(count).getKey()))) {
            count++;
        }
        return count;
    }

    private ScanEntry<T> give(ScanResponse.Entry entry) {
        lastGiven = entry.getKey();
        return ScanEntry.listed(shape, entry, requireNonNull(order).bucket().separator(), options.keysOnly());
    }
}
