package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.HybridClock;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/**
 * Stores a mark ahead of every hybrid time issued. So the next process starts after all of them without reading any
 * record (rules.md A15), even if the wall clock is wrong by then. Confined to the event loop.
 *
 * <p>A disk with change feeds stores two seconds behind the mark, by which it notices that the time has gone back.
 */
public final class HybridClockMark {
    private static final Bytes KEY = Bytes.utf8("hybrid-clock-mark");
    private static final long AHEAD_OF_WALL = HybridClock.ofMillis(20_000);
    /** While the clock is ahead of the wall clock, it only counts issued times, 65 536 a millisecond. */
    private static final long AHEAD_OF_CLOCK = HybridClock.ofMillis(1_000);

    /**
     * @param feedSeconds the latest second by which a change feed has judged expiry; 0 if none has
     * @param rewoundSeconds to which the time has gone back, until the feeds are repaired; otherwise 0
     */
    private record StoredMark(long hybridTime, int feedSeconds, int rewoundSeconds) {
        static StoredMark decode(Bytes stored) {
            ByteBuffer in = ByteBuffer.wrap(stored.unsafeArray());
            long hybridTime = in.getLong();
            return in.hasRemaining()
                    ? new StoredMark(hybridTime, in.getInt(), in.getInt())
                    : new StoredMark(hybridTime, 0, 0);
        }

        Bytes encode() {
            boolean hasFeeds = feedSeconds != 0 || rewoundSeconds != 0;
            ByteBuffer out = ByteBuffer.allocate(Long.BYTES + (hasFeeds ? 2 * Integer.BYTES : 0))
                    .putLong(hybridTime);
            return Bytes.owning((hasFeeds ? out.putInt(feedSeconds).putInt(rewoundSeconds) : out).array());
        }

        StoredMark plus(StoredMark other) {
            return new StoredMark(
                    Math.max(hybridTime, other.hybridTime),
                    Math.max(feedSeconds, other.feedSeconds),
                    earlierRewind(rewoundSeconds, other.rewoundSeconds));
        }
    }

    private final HybridClock clock;
    private final Storage storage;
    private long mark;
    // The latest mark in the commit log, synced or not.
    private long committed;
    private boolean renewing;
    private int feedSeconds;
    private int committedFeedSeconds;
    private int rewoundSeconds;

    public HybridClockMark(HybridClock clock, Storage storage) {
        this.clock = clock;
        this.storage = storage;
    }

    /** Every new shard starts after the latest mark of the former ones. */
    public static void divide(ShardEntries entries) {
        entries.take(KEY).stream()
                .map(StoredMark::decode)
                .reduce(StoredMark::plus)
                .ifPresent(latest -> entries.ranges().forEach(range -> entries.put(range, KEY, latest.encode())));
    }

    private static int earlierRewind(int seconds, int otherSeconds) {
        return seconds == 0 || otherSeconds == 0 ? seconds + otherSeconds : Math.min(seconds, otherSeconds);
    }

    /** Starts the clock at the mark of the former process. */
    public CompletionStage<Void> load() {
        return storage.get(Table.META, KEY).thenAccept(bytes -> {
            if (bytes != null) {
                StoredMark stored = StoredMark.decode(bytes);
                clock.startAt(stored.hybridTime());
                feedSeconds = stored.feedSeconds();
                committedFeedSeconds = feedSeconds;
                rewoundSeconds = stored.rewoundSeconds();
            }
        });
    }

    /**
     * The full distance, or a part of it. Measured from the clock, not from a mark: otherwise each restart of a process
     * that crashes repeatedly would add one.
     */
    private long aheadBy(int part) {
        return Math.max(clock.wall() + AHEAD_OF_WALL / part, clock.last() + AHEAD_OF_CLOCK / part);
    }

    /** Call before times are issued. Writes a new mark about every ten seconds of use. */
    public void keepAhead() {
        if (renewing || mark > aheadBy(2) || storage.refusal(Storage.WriteKind.REPLICA_MERGE) != null) {
            return;
        }
        renewing = true;
        WriteBatch batch = new WriteBatch();
        long next = renewIn(batch);
        storage.commit(batch).whenComplete((durable, failure) -> {
            renewing = false;
            if (failure == null) {

                // The clock may have been wound back meanwhile.
                mark = Math.min(next, committed);
            }
        });
    }

    /** Once this batch and those before it are durable, no later process issues a time up to the present one (changes.md X2). */
    public void coverIn(WriteBatch batch) {
        if (committed < clock.last()) {
            renewIn(batch);
        }
    }

    /** The latest second by which a change feed has judged expiry, also in a former process. */
    public int feedSeconds() {
        return feedSeconds;
    }

    /** A change feed judges expiry now. Returns the second to judge by, which never goes back unless the clock is wound back. */
    public int advanceFeeds(int nowSeconds) {
        feedSeconds = Math.max(feedSeconds, nowSeconds);
        return feedSeconds;
    }

    /** Adds {@link #feedSeconds} to the batch, if the stored one is more than so many seconds behind. */
    public void coverFeedsIn(WriteBatch batch, int laxSeconds) {
        if (feedSeconds - committedFeedSeconds > laxSeconds) {
            renewIn(batch);
        }
    }

    /** Whether the clock, or the mark at which the next process would start, is far ahead of the wall clock. */
    public boolean isFarAhead() {
        return clock.isFarAhead() || clock.isFarAhead(Math.max(0, committed - AHEAD_OF_WALL));
    }

    /** Brings the clock back if it is far ahead. The batch must be committed before any time is issued. */
    public void windBackIn(WriteBatch batch) {
        if (clock.isFarAhead()) {
            clock.windBack();
        }
        mark = 0;
        committed = 0;
        renewIn(batch);
    }

    /** The feeds go on from this earlier second, and need a repair. The next mark stores that. */
    public void windBackFeeds(int nowSeconds) {
        feedSeconds = nowSeconds;
        rewoundSeconds = earlierRewind(rewoundSeconds, Math.max(1, nowSeconds));
    }

    /** The earliest second to which the time has gone back since the feeds were last repaired; 0 if they need no repair. */
    public int rewoundSeconds() {
        return rewoundSeconds;
    }

    public void feedsRepairedIn(WriteBatch batch) {
        rewoundSeconds = 0;
        renewIn(batch);
    }

    private long renewIn(WriteBatch batch) {
        committed = Math.max(committed, aheadBy(1));
        committedFeedSeconds = feedSeconds;
        batch.andPut(Table.META, KEY, new StoredMark(committed, feedSeconds, rewoundSeconds).encode());
        return committed;
    }
}
