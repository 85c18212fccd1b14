package dev.quorate.core.gc;

import dev.quorate.core.replica.SweepPace;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.runtime.Strain;
import java.time.Duration;

/**
 * How fast one shard collects. A few keys go at a gentle rate. Many get a share of the time instead, because any fixed rate would be one above which the
 * disk fills. Confined to the event loop.
 */
final class CollectionPace {
    /** Lets a flush catch up before storage refuses the writes of clients. It is bounded, since those may keep storage busy for ever. */
    private static final Duration STORAGE_PAUSE = Duration.ofMillis(50);

    /** How many keys are eligible. */
    enum Volume {
        /** Less than a chunk. */
        LOW(1, 2048),
        HIGH(0.5, 2048),
        /** More than the latest scan could reach. The clients that keep the node busy are those whose keys end, so they have to yield. */
        BEHIND(0.8, 8192);

        private final double timeShare;
        private final int keysAtOnce;

        Volume(double timeShare, int keysAtOnce) {
            this.timeShare = timeShare;
            this.keysAtOnce = keysAtOnce;
        }
    }

    private final BackgroundThrottle throttle;
    private final RateRange gentle;
    private final RateRange highest;
    private Volume volume = Volume.LOW;

    CollectionPace(BackgroundThrottle throttle, ScanRates rates, ShardRange range) {
        int keys = range.share(rates.sweepKeysPerSecond());
        this.throttle = throttle;
        this.gentle = SweepPace.upTo(keys);
        this.highest = rates.limitsCollection() ? RateRange.fixed(keys) : RateRange.UNLIMITED;
        follow(Volume.LOW);
    }

    void follow(Volume next) {
        volume = next;
        throttle.limit(BackgroundActivity.COLLECTION, next == Volume.LOW ? gentle : highest, RateRange.UNLIMITED);
        throttle.shareTime(BackgroundActivity.COLLECTION, next.timeShare, 1);
    }

    /** The scan under way has turned out to be a long one. */
    void hurry() {
        if (volume == Volume.LOW) {
            follow(Volume.HIGH);
        }
    }

    boolean isBehind() {
        return volume == Volume.BEHIND;
    }

    /** More keys in one round trip make up for distant members, but hold up the requests of clients for longer. */
    int keysAtOnce() {
        return volume.keysAtOnce;
    }

    /** Runs the next step once the one that began at that time is paid for. */
    void after(int keys, long beganNanos, Runnable next) {
        // It rests without clients of its own too, since the other members and the linked clusters may have many.
        Strain strain = new Strain(0, 100, throttle.strainSince(beganNanos).workMicros());
        throttle.afterPage(BackgroundActivity.COLLECTION, keys, 0, strain, next);
    }

    void beforeWriting(Runnable step) {
        if (throttle.isStorageBusy()) {
            throttle.delay(BackgroundActivity.COLLECTION, STORAGE_PAUSE, step);
        } else {
            step.run();
        }
    }
}
