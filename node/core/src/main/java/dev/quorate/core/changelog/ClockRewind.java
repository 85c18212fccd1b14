package dev.quorate.core.changelog;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.ChangeLog;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.HybridClockMark;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * Brings a shard's hybrid clock and its change feeds back when they are far ahead of the agreed time (clocks.md Z4). That happens after a majority of
 * the clocks was wrong, in this process or in a former one. Confined to the event loop.
 */
final class ClockRewind {
    private final LocalReplica local;
    private final NodeContext node;
    private final HybridClockMark mark;
    private final ChangeLog log;
    private final ChangeTrim trim;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter rewinds;
    private @Nullable FeedRewind repair;

    ClockRewind(LocalReplica local, ChangeTrim trim, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.mark = local.clockMark();
        this.log = local.changes();
        this.trim = trim;
        this.throttle = throttle;
        this.rewinds = node.metrics()
                .counter("clock_rewinds_total", "Times that an event loop took its stamps back to the cluster's time");
    }

    /** Continues a repair that a former process has not completed. */
    void start() {
        if (mark.rewoundSeconds() != 0) {
            repairFeeds();
        }
        check();
    }

    void check() {
        if (!node.time().isAgreed()
                || !(mark.isFarAhead() || log.isAhead())
                || node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) != null) {
            return;
        }

        rewinds.increment();
        boolean hasLog = log.hasFeeds() || log.table().wasUsed();
        if (log.isAhead() || hasLog && local.hybridClock().isPinnedFarAhead()) {
            mark.windBackFeeds(local.nowSeconds());
            repairFeeds();
        }
        WriteBatch batch = new WriteBatch();
        mark.windBackIn(batch);
        node.commitWithoutWaiting(batch);
    }

    private void repairFeeds() {
        if (repair != null) {
            repair.supersede();
        }
        repair = new FeedRewind(local, throttle);
        repair.begin(trim);
    }
}
