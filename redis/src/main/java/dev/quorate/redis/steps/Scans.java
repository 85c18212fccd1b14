package dev.quorate.redis.steps;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Caller;
import dev.quorate.gateway.steps.Loop;
import dev.quorate.gateway.steps.Outcome;
import dev.quorate.gateway.steps.Steps;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.Glob;
import dev.quorate.redis.commands.ScanQuery;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code SCAN}, and the commands that scan a whole database. The gateway keeps nothing between two pages: a cursor is the beginning of a hash, so any gateway
 * can continue it. Confined to the loop, except that pages are read on threads that may block.
 */
public final class Scans {
    /** In the answer to {@code KEYS}. */
    public static final int MOST_KEYS = 100_000;

    private static final int UNUSED_BITS = Long.SIZE - ScanQuery.CURSOR_BITS;
    private static final long BEYOND_ALL = Long.MAX_VALUE;
    private static final int DELETES_AT_ONCE = 64;

    /** @param nextCursor 0 after the last page */
    private record Page(List<Bytes> keys, long nextCursor) {}

    private final Listings listings;
    private final Plans plans;
    private final Loop loop;
    private final Executor readers;

    /** For what all running {@code KEYS} have found so far, which no budget for replies counts yet. */
    private final long mostCollectedBytes;

    private long collectedBytes;

    /**
     * @param readers get at most one task for each connection
     * @param valueBytes the memory for the values of running steps
     */
    public Scans(Listings listings, Plans plans, Loop loop, Executor readers, long valueBytes) {
        this.listings = listings;
        this.plans = plans;
        this.loop = loop;
        this.readers = readers;
        this.mostCollectedBytes = Math.max(Steps.MAX_ANSWER_BYTES, valueBytes / 2);
    }

    public Job scan(int database, ScanQuery query) {
        return new Alone(caller -> read(database, query, caller, page -> {
            Reply keys = new Reply.Array(page.keys().stream().map(Reply::of).toList());
            caller.ended(Outcome.of(new Reply.Array(List.of(Reply.of(Bytes.decimal(page.nextCursor())), keys))));
        }));
    }

    public Job keys(int database, Glob pattern) {
        ScanQuery query = new ScanQuery(0, ScanQuery.LARGEST_COUNT, pattern, null);
        return new Alone(caller -> new Collector(database, caller).readPage(query));
    }

    public Job flush(int firstDatabase, int lastDatabase) {
        return new Alone(caller -> new Flush(firstDatabase, lastDatabase, caller).readPage(0));
    }

    private void read(int database, ScanQuery query, Caller<Reply> caller, Consumer<Page> then) {
        CompletableFuture<Page> page = caller.isGone()
                ? CompletableFuture.failedFuture(Steps.CALLER_GONE)
                : CompletableFuture.supplyAsync(() -> page(database, query), readers);
        loop.when(page, then, refusal -> caller.ended(Outcome.refused(refusal)));
    }

    /**
     * One page of the nodes, however few keys it has, since they may have written many expired ones for it. A cursor cannot tell keys apart whose hashes
     * begin alike. So the keys that share the next cursor are left to the next page, and a page that has not passed its own cursor goes on.
     */
    private Page page(int database, ScanQuery query) {
        // The last key of a full page usually shares the next cursor.
        int pageSize = Math.min(query.count() + 1, ScanQuery.LARGEST_COUNT);
        Supplier<Listings.Listing> pages = listings.scan(
                plans.bucket(database), query.cursor() << UNUSED_BITS, query.prefix(), pageSize, query.type() != null);
        List<Bytes> keys = new ArrayList<>();
        Predicate<Bytes> matcher = query.keyMatcher();
        long nextCursor = query.cursor();
        while (nextCursor == query.cursor()) {
            Listings.Listing listing = pages.get();
            nextCursor = listing.nextHash().isPresent() ? listing.nextHash().getAsLong() >>> UNUSED_BITS : BEYOND_ALL;
            for (Listings.Listed listed : listing.keys()) {
                long cursor = listed.hash() >>> UNUSED_BITS;
                boolean belongsHere = cursor < nextCursor || cursor == query.cursor();
                if (belongsHere && matcher.test(listed.key()) && query.selectsValue(listed.stored())) {
                    keys.add(listed.key());
                }
            }
        }
        return new Page(keys, nextCursor == BEYOND_ALL ? 0 : nextCursor);
    }

    private record Alone(Consumer<Caller<Reply>> work) implements Job {
        @Override
        public int tasks() {
            return 1;
        }

        @Override
        public void start(int task, Caller<Reply> caller) {
            work.accept(caller);
        }

        @Override
        public Reply answer(List<Outcome<Reply>> outcomes) {
            return outcomes.get(0).answerOrThrow();
        }
    }

    /** Gathers the answer to one {@code KEYS}. It is the caller of the pages. */
    private final class Collector implements Caller<Reply> {
        private final int database;
        private final Caller<Reply> caller;
        private final List<Reply> found = new ArrayList<>();
        private long weightBytes;

        Collector(int database, Caller<Reply> caller) {
            this.database = database;
            this.caller = caller;
        }

        void readPage(ScanQuery query) {
            read(database, query, this, page -> {
                page.keys().stream().map(Reply::of).forEach(this::add);
                Refusal refusal = exceededLimit();
                if (refusal != null) {
                    ended(Outcome.refused(refusal));
                } else if (page.nextCursor() == 0) {
                    ended(Outcome.of(new Reply.Array(found)));
                } else {
                    readPage(query.from(page.nextCursor()));
                }
            });
        }

        @Override
        public boolean isGone() {
            return caller.isGone();
        }

        @Override
        public void ended(Outcome<Reply> outcome) {
            collectedBytes -= weightBytes;
            caller.ended(outcome);
        }

        private void add(Reply key) {
            found.add(key);
            weightBytes += key.weightBytes();
            collectedBytes += key.weightBytes();
        }

        private @Nullable Refusal exceededLimit() {
            if (found.size() > MOST_KEYS || weightBytes > Steps.MAX_ANSWER_BYTES) {
                return new Refusal(
                        Refusal.Kind.LIMIT,
                        "the answer to KEYS",
                        "KEYS has found at least " + found.size() + " keys of " + weightBytes
                                + " bytes, and its limits are " + MOST_KEYS + " keys and " + Steps.MAX_ANSWER_BYTES
                                + " bytes; use SCAN");
            }
            if (collectedBytes > mostCollectedBytes) {
                return new Refusal(
                        Refusal.Kind.BUSY,
                        "memory for the answers to KEYS",
                        "all running KEYS together have found " + collectedBytes + " bytes, more than the limit of "
                                + mostCollectedBytes + "; use SCAN");
            }
            return null;
        }
    }

    /** Deletes the keys of one page after the other, each by a unit of its own. It is the caller of these units and of the pages. */
    private final class Flush implements Caller<Reply> {
        private final int lastDatabase;
        private final Caller<Reply> caller;
        private final Deque<Bytes> keys = new ArrayDeque<>();
        private int database;
        private long nextCursor;
        private int awaited;
        private boolean changed;
        private @Nullable Refusal refusal;

        Flush(int database, int lastDatabase, Caller<Reply> caller) {
            this.database = database;
            this.lastDatabase = lastDatabase;
            this.caller = caller;
        }

        void readPage(long cursor) {
            awaited++;
            read(database, new ScanQuery(cursor, ScanQuery.LARGEST_COUNT, null, null), this, page -> {
                awaited--;
                keys.addAll(page.keys());
                nextCursor = page.nextCursor();
                proceed();
            });
        }

        @Override
        public boolean isGone() {
            return caller.isGone();
        }

        @Override
        public void ended(Outcome<Reply> outcome) {
            awaited--;
            changed |= outcome.changed();
            Refusal refused = outcome.refusal();
            if (refused != null && (refusal == null || refused.kind() == Refusal.Kind.OUTCOME_UNKNOWN)) {
                refusal = refused;
            }
            proceed();
        }

        private void proceed() {
            while (refusal == null && awaited < DELETES_AT_ONCE && !keys.isEmpty()) {
                Bytes key = keys.remove();
                awaited++;
                plans.jobOf(database, Command.DEL.plan(List.of(Bytes.EMPTY, key)), null)
                        .start(0, this);
            }
            if (awaited > 0) {
                return;
            }
            if (refusal != null) {
                caller.ended(Outcome.refused(changed ? DividedJob.partly(refusal) : refusal));
            } else if (nextCursor != 0) {
                readPage(nextCursor);
            } else if (database < lastDatabase) {
                database++;
                readPage(0);
            } else {
                caller.ended(Outcome.of(Reply.OK));
            }
        }
    }
}
