package dev.quorate.core.coordination.feed;

import dev.quorate.core.version.ChangeCursor;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** When a consumer may make its next round. Its cursor carries the pace from call to call (changes.md X20). */
final class FeedPace {
    /** Between two rounds that reach the end of the logs. A write that is on its way during a round is listed by the next one too, so closer rounds would repeat many keys. */
    static final Duration INTERVAL = Duration.ofMillis(100);

    /** A consumer that is woken saves up to so many rounds, so that lone changes never wait. */
    private static final int ROUNDS_IN_A_ROW = 20;

    /** A round asks every member, so an idle feed that polls waits this long for each of them, and costs about as much in a cluster of any size. */
    private static final Duration IDLE_POLL_PER_MEMBER = Duration.ofMillis(10);

    private static final Duration MAX_IDLE_POLL = Duration.ofSeconds(1);

    private FeedPace() {}

    /** What is left of the interval since the cursor's last round, and no more than is left of the call's wait. */
    static Duration pause(ChangeCursor cursor, int members, long wallMillis, Duration waitLeft) {
        Duration interval = intervalAfter(cursor.idleMillis(), members);
        Duration rest = interval.minusMillis(wallMillis - cursor.caughtUpMillis());
        if (rest.isNegative()) {
            return Duration.ZERO;
        }
        Duration due = Collections.min(List.of(rest, interval));
        // The end of the wait has a round anyway, which also serves for an idle one that is due just before it.
        Duration slack = interval.minus(INTERVAL).dividedBy(10);
        return due.plus(slack).compareTo(waitLeft) >= 0 ? waitLeft : due;
    }

    /** The interval is at most half of the idle time, so that a short gap between two changes does not hold up a busy consumer. */
    private static Duration intervalAfter(int idleMillis, int members) {
        Duration forMembers = IDLE_POLL_PER_MEMBER.multipliedBy(members);
        Duration idle = Collections.min(List.of(Duration.ofMillis(idleMillis / 2), forMembers, MAX_IDLE_POLL));
        return Collections.max(List.of(INTERVAL, idle));
    }

    /**
     * The cursor after a round that has caught up and need not poll.
     *
     * @param paceMillis of the cursor before the round
     * @param after as the round has made it, with the time of its beginning
     * @param free whether the round takes none of the saved ones
     */
    static ChangeCursor withSavedRounds(long paceMillis, ChangeCursor after, boolean free) {
        long beganMillis = after.caughtUpMillis();
        long earliestMillis = beganMillis - (free ? ROUNDS_IN_A_ROW : ROUNDS_IN_A_ROW - 1) * INTERVAL.toMillis();
        long nextMillis = paceMillis + (free ? 0 : INTERVAL.toMillis());
        return after.pacedFrom(Math.min(beganMillis, Math.max(earliestMillis, nextMillis)));
    }
}
