package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import java.util.List;

/**
 * The change feed of a bucket, as the ring holds it. It is on while the bucket's settings ask for it, or a backup holds it. Seconds count from 2020.
 *
 * @param retentionSeconds of the settings; 0 if they have no feed
 * @param sinceRing a packed version above that of every ring before the feed was turned on or restarted; cursors are bound to it
 * @param sinceSeconds when it was turned on; 0 if the bucket has had it from its creation
 * @param oldestHorizonSeconds cursors with an earlier horizon had expired when the retention was raised (changes.md X9)
 */
public record ChangeFeed(
        int retentionSeconds, long sinceRing, int sinceSeconds, int oldestHorizonSeconds, List<FeedHold> holds) {
    public static final ChangeFeed OFF = new ChangeFeed(0, 0, 0, 0);

    public static final int MAX_HOLDS = 16;

    /** One backup needs all changes from its first second on, unless it has not renewed that by the second one (changes.md X17). */
    public record FeedHold(long backup, int sinceSeconds, int untilSeconds) {}

    public ChangeFeed {
        Check.argument(
                retentionSeconds >= 0 && retentionSeconds <= Bucket.MAX_LIFE_SECONDS,
                "a retention of %d s is not within 3650 days",
                retentionSeconds);
        holds = List.copyOf(holds);
    }

    /** Without holds. */
    public ChangeFeed(int retentionSeconds, long sinceRing, int sinceSeconds, int oldestHorizonSeconds) {
        this(retentionSeconds, sinceRing, sinceSeconds, oldestHorizonSeconds, List.of());
    }

    /** What an operator asks for. The change of the ring fills in the rest. */
    public static ChangeFeed of(int retentionSeconds) {
        return new ChangeFeed(retentionSeconds, 0, 0, 0);
    }

    /** Whether nodes log the changes. */
    public boolean isOn() {
        return isSet() || !holds.isEmpty();
    }

    /** Whether the settings ask for it. Only then do consumers see it. */
    public boolean isSet() {
        return retentionSeconds != 0;
    }

    /** How far it reaches back: by its retention, and to the start of each hold. */
    public int reachSeconds() {
        int reach = retentionSeconds;
        for (int i = 0; i < holds.size(); i++) {
            reach = Math.max(reach, holds.get(i).untilSeconds - holds.get(i).sinceSeconds);
        }
        return reach;
    }

    /** The feed in the ring that follows {@code ring}. One that was only held begins anew, since it has not looked back (changes.md X10). */
    public ChangeFeed withRetention(int seconds, RingVersion ring, int nowSeconds) {
        return changed(seconds, holds, seconds != 0 && !isSet(), ring, nowSeconds);
    }

    /** The feed in the ring that follows {@code ring}. */
    public ChangeFeed withHolds(List<FeedHold> next, RingVersion ring, int nowSeconds) {
        return changed(retentionSeconds, next, !isOn(), ring, nowSeconds);
    }

    private ChangeFeed changed(int retention, List<FeedHold> next, boolean begins, RingVersion ring, int nowSeconds) {
        ChangeFeed same = new ChangeFeed(retention, sinceRing, sinceSeconds, oldestHorizonSeconds, next);
        if (!same.isOn()) {
            return OFF;
        }
        if (begins) {
            return new ChangeFeed(retention, ring.packed() + 1, nowSeconds, 0, next);
        }
        return same.reachSeconds() > reachSeconds()
                ? new ChangeFeed(retention, sinceRing, sinceSeconds, oldestHorizonAt(nowSeconds), next)
                : same;
    }

    /** The feed in the ring that follows {@code ring}, in which all earlier cursors have expired. */
    public ChangeFeed restartedAfter(RingVersion ring) {
        return new ChangeFeed(retentionSeconds, ring.packed() + 1, sinceSeconds, 0, holds);
    }

    /** Cursors with an earlier horizon have expired. */
    public int oldestHorizonAt(int nowSeconds) {
        return Math.max(oldestHorizonSeconds, nowSeconds - reachSeconds());
    }
}
