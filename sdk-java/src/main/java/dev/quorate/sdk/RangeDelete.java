package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.QuorateException.Reason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Deletes the keys that a query finds, in batches. Each delete has the context of its entry, because a delete without one may leave siblings, or be refused
 * by the bucket's policy for blind writes. The values are never decoded, so neither a conflict nor the codec can fail it.
 */
final class RangeDelete {
    private static final int BATCH_KEYS = 256;

    /** Calls with futures do not wait for room in the client, so they take little of it. */
    private static final int ASYNC_BATCH_KEYS = 64;

    /** A read shows at least one more sibling, so only a key that keeps getting large ones needs more. */
    private static final int MAX_READS_OF_KEY = 100;

    /** An entry without its values. The context of a partial one covers only some of the key's siblings. */
    private record Found(ByteString key, Context context, boolean partial) {}

    private final Engine engine;
    private final Waiting waiting;
    private final ValueShape<byte[]> shape;
    private final KeyCalls<byte[]> calls;
    private final WriteOptions writing;
    private final Predicate<ScanEntry<?>> chosen;

    RangeDelete(Engine engine, ValueShape<?> shape, WriteOptions writing) {
        this(engine, shape, writing, entry -> true);
    }

    RangeDelete(Engine engine, ValueShape<?> shape, WriteOptions writing, Predicate<ScanEntry<?>> chosen) {
        this.chosen = chosen;
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.shape = new ValueShape<>(shape.bucket(), Codec.bytes(), null, shape.demand());
        this.calls = new KeyCalls<>(engine, waiting, this.shape);
        this.writing = writing;
    }

    /** Returns the number of deleted keys, or throws after the first batch with a failure. */
    long run(ByteString prefix, QueryOptions range) {
        Iterator<ScanEntry<byte[]>> entries =
                query(prefix, range).stream().filter(chosen).iterator();
        long deleted = 0;
        while (entries.hasNext()) {
            List<Found> batch = new ArrayList<>();
            while (batch.size() < BATCH_KEYS && entries.hasNext()) {
                ScanEntry<byte[]> entry = entries.next();
                Versioned<byte[]> seen = entry.versioned();
                batch.add(new Found(ByteString.copyFrom(entry.keyBytes()), seen.context(), seen.isPartial()));
            }
            deleted += delete(batch);
        }
        return deleted;
    }

    /** As {@link #run}, with each page as a batch. */
    CompletableFuture<Long> runAsync(ByteString prefix, QueryOptions range) {
        AtomicLong deleted = new AtomicLong();
        return query(prefix, range.withPageSize(ASYNC_BATCH_KEYS))
                .forEachPage(
                        entries -> CompletableFuture.allOf(entries.stream()
                                .filter(chosen)
                                .map(entry -> deleteAsync(entry).thenAccept(deleted::addAndGet))
                                .toArray(CompletableFuture<?>[]::new)),
                        deleted::get);
    }

    private Query<byte[]> query(ByteString prefix, QueryOptions range) {
        if (writing.ifAbsent() || writing.ifCurrent()) {
            throw QuorateException.local(
                    Reason.REQUEST_INVALID,
                    "deleting a range uses the contexts of its query; nothing was deleted; omit ifAbsent and ifCurrent",
                    null);
        }
        // A query of keys only would give no contexts.
        return new Query<>(engine, shape, prefix, range.withKeysOnly(false));
    }

    /** Gives 1, or 0 if the key of a linearizable bucket has changed since the query. */
    private CompletableFuture<Integer> deleteAsync(ScanEntry<byte[]> entry) {
        return deleteSiblingsAsync(entry.keyBytes(), entry.versioned(), 0)
                .exceptionallyCompose(failure -> CallFuture.unwrapped(failure) instanceof QuorateException known
                                && known.reason() == Reason.PRECONDITION_FAILED
                        ? CompletableFuture.completedFuture(0)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Integer> deleteSiblingsAsync(byte[] key, Versioned<byte[]> seen, int reads) {
        if (reads > 0 && seen.stored().isEmpty()) {
            return CompletableFuture.completedFuture(1);
        }
        return calls.write(key, null, seen.context(), writing, false).thenCompose(written -> {
            if (!seen.isPartial()) {
                return CompletableFuture.completedFuture(1);
            }
            if (reads == MAX_READS_OF_KEY) {
                throw tooManySiblings(ByteString.copyFrom(key));
            }
            return calls.read(key, reading(), false).thenCompose(rest -> deleteSiblingsAsync(key, rest, reads + 1));
        });
    }

    private ReadOptions reading() {
        return Options.readingLike(writing).withTimeout(writing.timeout());
    }

    private int delete(List<Found> batch) {
        Map<Found, Outcome<byte[]>> outcomes = new ManyKeys<>(engine, waiting, calls)
                .outcomes(
                        batch.stream()
                                .map(found -> Map.entry(found, found.key().toByteArray()))
                                .toList(),
                        (found, key, wait) -> calls.write(key, null, found.context(), writing, wait),
                        writing.timeout(),
                        true);
        int deleted = 0;
        for (Map.Entry<Found, Outcome<byte[]>> each : outcomes.entrySet()) {
            // In a linearizable bucket the delete is a compare-and-set, which fails if the key has changed since.
            if (each.getValue() instanceof Outcome.Failed<?> failed) {
                if (failed.failure().reason() != Reason.PRECONDITION_FAILED) {
                    throw failed.failure();
                }
                continue;
            }
            if (each.getKey().partial()) {
                deleteOtherSiblings(each.getKey().key());
            }
            deleted++;
        }
        return deleted;
    }

    private void deleteOtherSiblings(ByteString key) {
        byte[] bytes = key.toByteArray();
        for (int reads = 0; reads < MAX_READS_OF_KEY; reads++) {
            Versioned<byte[]> seen = waiting.await(calls.read(bytes, reading(), true), writing.timeout(), false);
            if (!seen.stored().isEmpty()) {
                waiting.await(calls.write(bytes, null, seen.context(), writing, true), writing.timeout(), true);
            }
            if (!seen.isPartial()) {
                return;
            }
        }
        throw tooManySiblings(key);
    }

    private static QuorateException tooManySiblings(ByteString key) {
        return QuorateException.local(
                Reason.TOO_MANY_SIBLINGS,
                "the key '" + key.toStringUtf8() + "' still has more siblings than one answer can carry after "
                        + MAX_READS_OF_KEY + " deletes; stop its writers, and call deleteRange again",
                null);
    }
}
