package dev.quorate.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.core.runtime.ClusterClock.TimeSetting;
import dev.quorate.core.runtime.ClusterClock.Trust;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The right origin is 0 throughout. */
class ClockPollTest {
    private static final long YEAR = 365 * 86_400_000L;
    private static final TimeSetting STARTING = TimeSetting.AT_START;
    private static final TimeSetting RUNNING = new TimeSetting(Trust.AGREED, 0, 0, ClusterClock.TOLERANCE_MILLIS, 0);

    /** The peers that answer do so at once, and do not know the cluster's time. */
    private static ClockPoll poll(int members, long own, long... answers) {
        ClockPoll poll = new ClockPoll(own, true, members - 1);
        for (long answer : answers) {
            poll.answered(new ClockReading(answer, answer, false), 0, 0);
        }
        return poll;
    }

    @Test
    void aMinorityOfWrongClocksNeverTakesTheTimeOutsideTheRangeOfTheRightOnes() {
        Seeds.forEachSeed(2_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            int members = random.nextInt(1, 10);
            long[] clocks = random.longs(members, -400, 401).toArray();
            for (int wrong = 0; wrong < (members - 1) / 2; wrong++) {
                clocks[random.nextInt(members)] = random.nextBoolean() ? YEAR : random.nextLong(-YEAR, YEAR);
            }
            ClockPoll poll = poll(members, clocks[0]);
            for (int peer = 1; peer < members; peer++) {
                if (random.nextInt(4) != 0) {
                    poll.answered(
                            new ClockReading(clocks[peer], 0, false), -random.nextLong(250), random.nextLong(250));
                }
            }

            assertThat(poll.conclude(RUNNING, false).originMillis()).isBetween(-400L, 400L);
        });
    }

    @Test
    void theTimeFollowsAMajorityInBothDirections() {
        assertThat(poll(3, 0, YEAR, YEAR).conclude(RUNNING, false).originMillis())
                .isEqualTo(YEAR);
        assertThat(poll(3, -YEAR, -YEAR).conclude(RUNNING, false).originMillis())
                .isEqualTo(-YEAR);
        assertThat(poll(1, YEAR).conclude(RUNNING, false).originMillis()).isEqualTo(YEAR);
    }

    @Test
    void aTimeIsNewUnlessTheNodeOrAPeerHasHadIt() {
        assertThat(poll(3, 0, 4_000, YEAR).findsNewTime(RUNNING, 0)).isTrue();
        assertThat(poll(3, 0, 4_000, YEAR).findsNewTime(STARTING, 0)).isTrue();
        assertThat(poll(3, 0, 400, YEAR).findsNewTime(RUNNING, 0)).isFalse();
        assertThat(poll(3, 0, 400, YEAR).findsNewTime(STARTING, 0)).isFalse();

        ClockPoll afterPause = poll(3, 0, YEAR);
        afterPause.answered(new ClockReading(YEAR, YEAR, true), 0, 0);
        assertThat(afterPause.findsNewTime(RUNNING, 0)).isFalse();

        ClockPoll againstPeer = poll(3, 4_000, YEAR);
        againstPeer.answered(new ClockReading(0, 0, true), 0, 0);
        assertThat(againstPeer.findsNewTime(STARTING, 4_000)).isTrue();
    }

    @Test
    void ofTwoNodesBothMustMove() {
        ClockPoll one = poll(2, YEAR, 0);

        assertThat(one.conclude(RUNNING, false).originMillis()).isZero();
        assertThat(one.disagreementMillis()).isEqualTo(YEAR);
        assertThat(poll(2, YEAR, YEAR).conclude(RUNNING, false).originMillis()).isEqualTo(YEAR);
    }

    @Test
    void aStartingNodeTakesTheTimeOfOnePeerThatKnowsIt() {
        ClockPoll poll = poll(5, YEAR);
        poll.answered(new ClockReading(-YEAR, 0, true), -20, 20);

        assertThat(poll.conclude(STARTING, false))
                .extracting(TimeSetting::trust, TimeSetting::originMillis)
                .containsExactly(Trust.AGREED, 0L);
    }

    @Test
    void startingNodesThatDisagreeWaitForTheOthersAndThenDoubtTheLaterClock() {
        assertThat(poll(3, YEAR, 0).conclude(STARTING, false).trust()).isEqualTo(Trust.UNKNOWN);
        assertThat(poll(3, YEAR, 0).conclude(STARTING, true))
                .extracting(TimeSetting::trust, TimeSetting::originMillis, TimeSetting::doubtMillis)
                .containsExactly(Trust.ASSUMED, YEAR, YEAR);
        assertThat(poll(3, 0, YEAR).conclude(STARTING, true).doubtMillis()).isZero();
        assertThat(poll(3, 0).conclude(STARTING, true).doubtMillis()).isEqualTo(ClusterClock.ANY_DOUBT);
    }

    @Test
    void twoStartingNodesWithoutAThirdTakeTheEarlierTime() {
        assertThat(poll(2, YEAR, 0).conclude(STARTING, false))
                .extracting(TimeSetting::trust, TimeSetting::originMillis)
                .containsExactly(Trust.AGREED, 0L);
    }

    @Test
    void aClockThatWasSetAsideMustComeCloserThanOneInUse() {
        TimeSetting aside = poll(3, 1_001, 0, 0).conclude(RUNNING, false);

        assertThat(poll(3, 999, 0, 0).conclude(RUNNING, false).slackMillis()).isGreaterThan(999);
        assertThat(poll(3, 999, 0, 0).conclude(aside, false).slackMillis()).isLessThan(999);
        assertThat(poll(3, 400, 0, 0).conclude(aside, false).slackMillis()).isEqualTo(ClusterClock.TOLERANCE_MILLIS);
    }
}
