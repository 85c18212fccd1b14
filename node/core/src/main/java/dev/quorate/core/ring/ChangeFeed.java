package dev.quorate.core.ring;

import dev.quorate.core.model.Check;

/**
 * The change feed of a bucket, as the ring holds it. Seconds count from 2020.
 *
 * @param retentionSeconds 0 if the bucket has no feed
 * @param sinceRing a packed version above that of every ring before the feed was turned on or restarted; cursors are bound to it
 * @param sinceSeconds when it was turned on; 0 if the bucket has had it from its creation
 * @param oldestHorizonSeconds cursors with an earlier horizon had expired when the retention was raised (changes.md X9)
 */
public record ChangeFeed(int retentionSeconds, long sinceRing, int sinceSeconds, int oldestHorizonSeconds) {
    public static final ChangeFeed OFF = new ChangeFeed(0, 0, 0, 0);

    public ChangeFeed {
        Check.argument(
                retentionSeconds >= 0 && retentionSeconds <= Bucket.MAX_LIFE_SECONDS,
                "a retention of %d s is not within 3650 days",
                retentionSeconds);
    }

    /** What an operator asks for. The change of the ring fills in the rest. */
    public static ChangeFeed of(int retentionSeconds) {
        return new ChangeFeed(retentionSeconds, 0, 0, 0);
    }

    public boolean isOn() {
        return retentionSeconds != 0;
    }

    /** The feed in the ring that follows {@code ring}. */
    public ChangeFeed withRetention(int seconds, RingVersion ring, int nowSeconds) {
        if (seconds == 0) {
            return OFF;
        }
        if (!isOn()) {
            return new ChangeFeed(seconds, ring.packed() + 1, nowSeconds, 0);
        }
        return new ChangeFeed(
                seconds,
                sinceRing,
                sinceSeconds,
                seconds > retentionSeconds ? oldestHorizonAt(nowSeconds) : oldestHorizonSeconds);
    }

    /** The feed in the ring that follows {@code ring}, in which all earlier cursors have expired. */
    public ChangeFeed restartedAfter(RingVersion ring) {
        return new ChangeFeed(retentionSeconds, ring.packed() + 1, sinceSeconds, 0);
    }

    /** Cursors with an earlier horizon have expired. */
    public int oldestHorizonAt(int nowSeconds) {
        return Math.max(oldestHorizonSeconds, nowSeconds - retentionSeconds);
    }
}
