package dev.quorate.core.gc;

import static dev.quorate.core.storage.DueTable.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.gc.ScanSchedule.ScanPlan;
import dev.quorate.core.gc.ScanSchedule.ScanResult;
import dev.quorate.core.gc.ScanSchedule.ScanScope;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScanScheduleTest {
    private final ScanSchedule schedule = new ScanSchedule(Duration.ofSeconds(100));

    @Test
    void keysThatWaitForALinkAreNotReadAgainAndStayOverdue() {
        assertThat(scan(ScanScope.LOCAL, 1000, 900, NEVER)).isZero();
        assertThat(scan(ScanScope.LOCAL, 2000, NEVER, NEVER)).isEqualTo(1000);
        assertThat(schedule.oldestLeftSeconds()).isEqualTo(900);

        assertThat(scan(ScanScope.ALL, 2010, NEVER, NEVER)).isZero();
        assertThat(schedule.oldestLeftSeconds()).isEqualTo(NEVER);
    }

    @Test
    void localKeysThatMayBeLeftAreRevisitedAPeriodAfterTheLastRevisitHasEnded() {
        scan(ScanScope.LOCAL, 1000, NEVER, 950);

        assertThat(scan(ScanScope.LOCAL, 1090, NEVER, 1050)).isEqualTo(1000);
        assertThat(scan(ScanScope.LOCAL, 1189, NEVER, NEVER)).isEqualTo(1090);
        assertThat(scan(ScanScope.LOCAL, 1190, NEVER, 950)).isEqualTo(950);
        assertThat(scan(ScanScope.LOCAL, 1500, NEVER, NEVER)).isEqualTo(1190);
    }

    @Test
    void localKeysThatEndedWhileAMemberWasAwayAreGatheredAfterwards() {
        scan(ScanScope.LOCAL, 1000, NEVER, NEVER);
        scan(ScanScope.NONE, 1010, 1005, NEVER);

        assertThat(scan(ScanScope.NONE, 1020, NEVER, NEVER)).isEqualTo(1010);
        assertThat(scan(ScanScope.LOCAL, 1030, NEVER, NEVER)).isEqualTo(1000);
        assertThat(schedule.oldestLeftSeconds()).isEqualTo(NEVER);
    }

    @Test
    void scansFollowAClockThatWasSetBack() {
        scan(ScanScope.LOCAL, 9000, NEVER, NEVER);
        scan(ScanScope.LOCAL, 1000, NEVER, NEVER);

        assertThat(scan(ScanScope.NONE, 1010, NEVER, NEVER)).isEqualTo(1000);
        assertThat(scan(ScanScope.LOCAL, 1020, NEVER, NEVER)).isEqualTo(1000);
    }

    @Test
    void aScanWhoseTimeRanOutIsContinuedUntilOneReachesThePresent() {
        assertThat(scanUpTo(ScanScope.ALL, 1000, 300)).isZero();
        assertThat(scanUpTo(ScanScope.ALL, 1200, 600)).isEqualTo(300);
        schedule.rewindFor(ScanScope.ALL, 450, true);
        assertThat(scanUpTo(ScanScope.ALL, 1400, 900)).isEqualTo(450);
        schedule.rewindFor(ScanScope.ALL, 500, false);
        assertThat(scanUpTo(ScanScope.ALL, 1600, 1600)).isEqualTo(900);
        assertThat(scanUpTo(ScanScope.ALL, 1610, 1610)).isZero();
    }

    @Test
    void aRevisitOfSeveralScansIsNotBegunAgainBeforeItsEnd() {
        scan(ScanScope.LOCAL, 1000, NEVER, 10);
        scan(ScanScope.LOCAL, 1010, NEVER, NEVER);
        ScanPlan revisit = schedule.next(ScanScope.LOCAL, 1200);
        schedule.scanned(revisit, new ScanResult(400, true, NEVER, 10, 0));

        assertThat(revisit.fromSeconds()).isEqualTo(10);
        assertThat(scanUpTo(ScanScope.LOCAL, 1400, 800)).isEqualTo(400);
        assertThat(scanUpTo(ScanScope.LOCAL, 1600, 1600)).isEqualTo(800);
        assertThat(scanUpTo(ScanScope.LOCAL, 1800, 1800)).isEqualTo(1600);
        assertThat(scanUpTo(ScanScope.LOCAL, 1900, 1900)).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "NONE"})
    void scansThatPassOverOldKeysTakeTurnsWithScansForRecentOnes(ScanScope scope) {
        scanUpTo(scope, 1000, 300);
        schedule.passedOver(scope);
        assertThat(scanUpTo(scope, 1010, 990)).isEqualTo(910);
        schedule.passedOver(scope);
        assertThat(scanUpTo(scope, 1020, 600)).isEqualTo(300);
        schedule.passedOver(scope);
        assertThat(scanUpTo(scope, 1030, 1030)).isEqualTo(990);
        assertThat(scanUpTo(scope, 1040, 1040)).isEqualTo(600);
    }

    @Test
    void aScanForRecentKeysDoesNotTryTheLinks() {
        scanUpTo(ScanScope.LOCAL, 1000, 300);
        schedule.passedOver(ScanScope.LOCAL);

        assertThat(schedule.next(ScanScope.ALL, 1010)).isEqualTo(new ScanPlan(ScanScope.LOCAL, 910, 910, 1010));
    }

    @Test
    void theOldestWaitingKeyGetsYoungerWhileRunsCatchUp() {
        schedule.scanned(schedule.next(ScanScope.ALL, 1000), new ScanResult(300, true, 10, 10, 0));
        schedule.collected(ScanScope.ALL);
        schedule.scanned(schedule.next(ScanScope.ALL, 1010), new ScanResult(600, true, 310, 310, 0));

        assertThat(schedule.oldestLeftSeconds()).isEqualTo(310);
    }

    private int scanUpTo(ScanScope scope, int eligibleBeforeSeconds, int reachedSeconds) {
        ScanPlan plan = schedule.next(scope, eligibleBeforeSeconds);
        schedule.scanned(plan, new ScanResult(reachedSeconds, reachedSeconds < eligibleBeforeSeconds, NEVER, NEVER, 0));
        return plan.fromSeconds();
    }

    /** Returns where the scan began. */
    private int scan(ScanScope scope, int eligibleBeforeSeconds, int oldestLeft, int oldestOpen) {
        ScanPlan plan = schedule.next(scope, eligibleBeforeSeconds);
        schedule.scanned(plan, new ScanResult(eligibleBeforeSeconds, false, oldestLeft, oldestOpen, 0));
        return plan.fromSeconds();
    }
}
