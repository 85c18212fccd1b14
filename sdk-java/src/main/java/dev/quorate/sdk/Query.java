package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one partition key, in the order of their sort keys as unsigned bytes. A key that a strict get would find throughout the query
 * is given exactly once. A query is no snapshot: it may show a later write and lack an earlier one, if both happen while it runs.
 *
 * <p>A query is a cursor for one thread: all its iterators share one position. It holds one page, and {@code hasNext()} blocks while it
 * reads the next from an owner, with the retries of a get. If that throws a {@link QuorateException}, the position stays, so you can iterate
 * again. Any client continues a query by passing its last key to {@link QueryOptions#withAfter}. Nodes keep no state for a query, so there
 * is nothing to close.
 */
public final class Query<T> implements Iterable<ScanEntry<T>> {
    /** Makes the call for one page, or throws a {@link QuorateException}. */
    interface PageCalls {
        Call<QueryResponse> behind(ByteString after, long wanted, long startNanos, long deadlineNanos);
    }

    private final Engine engine;
    private final Waiting waiting;
    private final ValueShape<T> shape;
    private final QueryOptions options;
    private final PageCalls calls;

    private Iterator<ScanResponse.Entry> page = Collections.emptyIterator();
    private int separator;

    /** How many keys the limit leaves to later pages. */
    private long wanted;

    /** The key or the token behind which the next page begins; empty for the start of the range, and null after the last page. */
    private @Nullable ByteString after;

    private ByteString rest = ByteString.EMPTY;

    /** Whether a loop has reached the end. */
    private boolean ended;

    Query(Engine engine, ValueShape<T> shape, ByteString prefix, QueryOptions options) {
        this(
                engine,
                shape,
                options,
                (after, wanted, startNanos, deadlineNanos) -> new QueryCall(
                        engine, options.request(shape.bucket(), prefix, after, wanted), startNanos, deadlineNanos));
    }

    Query(Engine engine, ValueShape<T> shape, QueryOptions options, PageCalls calls) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.shape = shape;
        this.calls = calls;
        this.options = options;
        this.wanted = options.limit();
        this.after = options.after();
    }

    /** Continues at the position of this query. After its end, the iterator is empty, and the client logs one warning. */
    @Override
    public Iterator<ScanEntry<T>> iterator() {
        if (ended) {
            engine.warnOnce("this query has ended, so another loop over it is empty; call query again to begin anew");
        }
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return advance();
            }

            @Override
            public ScanEntry<T> next() {
                if (!advance()) {
                    throw new NoSuchElementException("the query of bucket '" + shape.bucket() + "' is complete");
                }
                return give(page.next());
            }
        };
    }

    @Override
    public Spliterator<ScanEntry<T>> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.NONNULL);
    }

    /** As {@link #iterator()}; lazy and sequential. */
    public Stream<ScanEntry<T>> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    /**
     * The entries of one more request, without blocking. They may be none before the end, which {@link #isComplete()} shows. Do not use the query until the future
     * is done. If it fails, the position stays.
     *
     * @param keys lowers the page size
     * @param timeout replaces that of the options; null for the client's
     */
    public CompletableFuture<List<ScanEntry<T>>> nextPageAsync(int keys, @Nullable Duration timeout) {
        Options.checkPageSize(keys);
        Options.checkTimeout(timeout);
        if (after == null || page.hasNext()) {
            return CompletableFuture.completedFuture(giveRest());
        }
        return CallFuture.mapped(
                read(after, Math.min(wanted, keys), timeout, false),
                response -> {
                    turnTo(response);
                    return giveRest();
                },
                engine);
    }

    /** Whether all entries have been given. */
    public boolean isComplete() {
        return after == null && !page.hasNext();
    }

    static void requireLimit(long limit) {
        if (limit == QueryOptions.NO_LIMIT) {
            throw new IllegalArgumentException(
                    "options has no limit, but queryAsync holds all entries in memory; use withLimit, or iterate over query");
        }
    }

    CompletableFuture<List<ScanEntry<T>>> collect() {
        return collect(Function.identity());
    }

    <A> CompletableFuture<A> collect(Function<List<ScanEntry<T>>, A> answer) {
        requireLimit(wanted);
        List<ScanEntry<T>> entries = new ArrayList<>();
        return forEachEntry(entries::add, () -> answer.apply(Collections.unmodifiableList(entries)));
    }

    /** Where the range goes on behind the last page, also if the limit is reached; empty at its end. */
    ByteString rest() {
        return rest;
    }

    /** For {@link QueryOptions#counting}. */
    long count() {
        while (advance()) {
            page = Collections.emptyIterator();
        }
        return counted();
    }

    CompletableFuture<Long> countAsync() {
        return forEachEntry(entry -> {}, this::counted);
    }

    /** The last count of a node may go beyond the limit. */
    private long counted() {
        return options.limit() - Math.max(0, wanted);
    }

    <A> CompletableFuture<A> forEachEntry(Consumer<ScanEntry<T>> action, Supplier<A> answer) {
        return forEachPage(
                entries -> {
                    entries.forEach(action);
                    return CompletableFuture.completedFuture(true);
                },
                answer);
    }

    /** Reads all pages without blocking, each when the work on the one before has ended. From here on, the query belongs to the client's loop. */
    <A> CompletableFuture<A> forEachPage(Function<List<ScanEntry<T>>, CompletableFuture<?>> work, Supplier<A> answer) {
        CallFuture<A> result = new CallFuture<>(engine);
        nextPage(work, answer, result);
        return result;
    }

    private <A> void nextPage(
            Function<List<ScanEntry<T>>, CompletableFuture<?>> work, Supplier<A> answer, CompletableFuture<A> result) {
        if (after == null || result.isDone()) { // The program may have cancelled it.
            result.complete(answer.get());
            return;
        }
        var unused = read(after, wanted, options.timeout(), false)
                .thenCompose(response -> {
                    turnTo(response);
                    return work.apply(giveRest());
                })
                .thenRun(() -> nextPage(work, answer, result))
                .whenComplete((none, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(CallFuture.unwrapped(failure));
                    }
                });
    }

    /** Reads pages until one has an entry; false at the end. A page that covers only deleted keys is empty, and is not the end. */
    private boolean advance() {
        while (!page.hasNext()) {
            if (after == null) {
                ended = true;
                return false;
            }
            waiting.refuseLoopThread();
            turnTo(waiting.await(read(after, wanted, options.timeout(), true), options.timeout(), false));
        }
        return true;
    }

    private CompletableFuture<QueryResponse> read(
            ByteString behind, long keys, @Nullable Duration timeout, boolean mayBlock) {
        long nowNanos = engine.nanos();
        Call<QueryResponse> call;
        try {
            call = calls.behind(behind, keys, nowNanos, engine.deadlineNanos(nowNanos, timeout));
        } catch (QuorateException tooLarge) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        call.demand = shape.demand();
        engine.submit(call, call.requestBytes(), mayBlock);
        return call.result;
    }

    private void turnTo(QueryResponse response) {
        separator = EntryKey.separatorIn(engine.ring(), shape.bucket());
        page = response.getEntriesList().iterator();
        wanted -= response.getCount() + response.getEntriesCount();
        rest = response.getResumeAfter();
        after = wanted <= 0 || rest.isEmpty() ? null : rest;
    }

    private List<ScanEntry<T>> giveRest() {
        List<ScanEntry<T>> entries = new ArrayList<>();
        page.forEachRemaining(entry -> entries.add(give(entry)));
        page = Collections.emptyIterator();
        return Collections.unmodifiableList(entries);
    }

    private ScanEntry<T> give(ScanResponse.Entry entry) {
        return ScanEntry.listed(shape, entry, separator, options.keysOnly());
    }
}
