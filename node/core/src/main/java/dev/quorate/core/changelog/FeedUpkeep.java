package dev.quorate.core.changelog;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.ChangeLog;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.ChangeTable;
import dev.quorate.core.storage.ShardEntries;
import java.time.Duration;

/** Runs the background work of one shard's change feeds. On a disk that never served a feed, nothing runs here. Confined to the event loop. */
public final class FeedUpkeep {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final NodeContext node;
    private final ChangeLog log;
    private final ChangeTrim trim;
    private final ExpiryWalk expiries;
    private final FeedBackfill backfill;
    private final ClockRewind rewind;
    private boolean ticking;

    public FeedUpkeep(LocalReplica local, BackgroundThrottle throttle) {
        this.node = local.node();
        this.log = local.changes();
        this.trim = new ChangeTrim(local);
        this.expiries = new ExpiryWalk(local, throttle);
        this.backfill = new FeedBackfill(local, throttle);
        this.rewind = new ClockRewind(local, trim, throttle);
    }

    public static void divide(ShardEntries entries) {
        ChangeTable.divide(entries);
        FeedBackfill.divide(entries);
    }

    public void start() {
        node.ring().onChange((before, now) -> beginIfNeeded());
        rewind.start();
        beginIfNeeded();
    }

    /** Winds the hybrid clock back if it is far ahead. That is done here, also without a feed, because the change log depends on its order. */
    public void checkClock() {
        rewind.check();
    }

    /** Whether the log has lately been too small for the retention of its feeds. */
    public boolean isAtLimit() {
        return trim.evicts();
    }

    private void beginIfNeeded() {
        if (!ticking && (log.hasFeeds() || log.table().wasUsed())) {
            ticking = true;
            backfill.load();
            node.timers().after(Duration.ZERO, this::tick);
        }
    }

    private void tick() {
        node.timers().after(INTERVAL, this::tick);
        if (node.time().isKnown()) {
            rewind.check();
            // Whatever is removed or logged by this time needs a repair if the time goes back.
            var unused = log.nowSeconds();
            trim.tick();
            expiries.tick();
            backfill.tick();
        }
    }
}
