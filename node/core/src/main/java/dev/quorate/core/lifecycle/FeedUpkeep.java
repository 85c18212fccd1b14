package dev.quorate.core.lifecycle;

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
    private boolean ticking;

    public FeedUpkeep(LocalReplica local, BackgroundThrottle throttle) {
        this.node = local.node();
        this.log = local.changes();
        this.trim = new ChangeTrim(local);
        this.expiries = new ExpiryWalk(local, throttle);
        this.backfill = new FeedBackfill(local, throttle);
    }

    public static void divide(ShardEntries entries) {
        ChangeTable.divide(entries);
        FeedBackfill.divide(entries);
    }

    public void start() {
        node.ring().onChange((before, now) -> beginIfNeeded());
        beginIfNeeded();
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
        trim.tick();
        expiries.tick();
        backfill.tick();
    }
}
