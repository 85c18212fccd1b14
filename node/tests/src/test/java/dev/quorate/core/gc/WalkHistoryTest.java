package dev.quorate.core.gc;

import static dev.quorate.core.storage.DueTable.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.gc.WalkHistory.WalkPlan;
import dev.quorate.core.gc.WalkHistory.WalkResult;
import dev.quorate.core.gc.WalkHistory.WalkScope;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WalkHistoryTest {
    private final WalkHistory history = new WalkHistory(Duration.ofSeconds(100));

    @Test
    void keysThatWaitForALinkAreNotReadAgainAndStayOverdue() {
        assertThat(walk(WalkScope.HOME, 1000, 900, NEVER)).isZero();
        assertThat(walk(WalkScope.HOME, 2000, NEVER, NEVER)).isEqualTo(1000);
        assertThat(history.oldestLeftSeconds()).isEqualTo(900);

        assertThat(walk(WalkScope.ALL, 2010, NEVER, NEVER)).isZero();
        assertThat(history.oldestLeftSeconds()).isEqualTo(NEVER);
    }

    @Test
    void homeKeysThatMayBeLeftAreRevisitedAPeriodAfterTheLastRevisitHasEnded() {
        walk(WalkScope.HOME, 1000, NEVER, 950);

        assertThat(walk(WalkScope.HOME, 1090, NEVER, 1050)).isEqualTo(1000);
        assertThat(walk(WalkScope.HOME, 1189, NEVER, NEVER)).isEqualTo(1090);
        assertThat(walk(WalkScope.HOME, 1190, NEVER, 950)).isEqualTo(950);
        assertThat(walk(WalkScope.HOME, 1500, NEVER, NEVER)).isEqualTo(1190);
    }

    @Test
    void homeKeysThatEndedWhileAMemberWasAwayAreGatheredAfterwards() {
        walk(WalkScope.HOME, 1000, NEVER, NEVER);
        walk(WalkScope.NONE, 1010, 1005, NEVER);

        assertThat(walk(WalkScope.NONE, 1020, NEVER, NEVER)).isEqualTo(1010);
        assertThat(walk(WalkScope.HOME, 1030, NEVER, NEVER)).isEqualTo(1000);
        assertThat(history.oldestLeftSeconds()).isEqualTo(NEVER);
    }

    @Test
    void walksFollowAClockThatWasSetBack() {
        walk(WalkScope.HOME, 9000, NEVER, NEVER);
        walk(WalkScope.HOME, 1000, NEVER, NEVER);

        assertThat(walk(WalkScope.NONE, 1010, NEVER, NEVER)).isEqualTo(1000);
        assertThat(walk(WalkScope.HOME, 1020, NEVER, NEVER)).isEqualTo(1000);
    }

    @Test
    void aWalkWhoseTimeRanOutIsContinuedUntilOneReachesThePresent() {
        assertThat(walkUpTo(WalkScope.ALL, 1000, 300)).isZero();
        assertThat(walkUpTo(WalkScope.ALL, 1200, 600)).isEqualTo(300);
        history.left(WalkScope.ALL, 450, true);
        assertThat(walkUpTo(WalkScope.ALL, 1400, 900)).isEqualTo(450);
        history.left(WalkScope.ALL, 500, false);
        assertThat(walkUpTo(WalkScope.ALL, 1600, 1600)).isEqualTo(900);
        assertThat(walkUpTo(WalkScope.ALL, 1610, 1610)).isZero();
    }

    @Test
    void aRevisitOfSeveralWalksIsNotBegunAgainBeforeItsEnd() {
        walk(WalkScope.HOME, 1000, NEVER, 10);
        walk(WalkScope.HOME, 1010, NEVER, NEVER);
        WalkPlan revisit = history.next(WalkScope.HOME, 1200);
        history.walked(revisit, new WalkResult(400, true, NEVER, 10, 0));

        assertThat(revisit.fromSeconds()).isEqualTo(10);
        assertThat(walkUpTo(WalkScope.HOME, 1400, 800)).isEqualTo(400);
        assertThat(walkUpTo(WalkScope.HOME, 1600, 1600)).isEqualTo(800);
        assertThat(walkUpTo(WalkScope.HOME, 1800, 1800)).isEqualTo(1600);
        assertThat(walkUpTo(WalkScope.HOME, 1900, 1900)).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource(names = {"HOME", "NONE"})
    void walksThatPassOverOldKeysTakeTurnsWithWalksForRecentOnes(WalkScope scope) {
        walkUpTo(scope, 1000, 300);
        history.passedOver(scope);
        assertThat(walkUpTo(scope, 1010, 990)).isEqualTo(910);
        history.passedOver(scope);
        assertThat(walkUpTo(scope, 1020, 600)).isEqualTo(300);
        history.passedOver(scope);
        assertThat(walkUpTo(scope, 1030, 1030)).isEqualTo(990);
        assertThat(walkUpTo(scope, 1040, 1040)).isEqualTo(600);
    }

    @Test
    void aWalkForRecentKeysDoesNotTryTheLinks() {
        walkUpTo(WalkScope.HOME, 1000, 300);
        history.passedOver(WalkScope.HOME);

        assertThat(history.next(WalkScope.ALL, 1010)).isEqualTo(new WalkPlan(WalkScope.HOME, 910, 910, 1010));
    }

    @Test
    void theOldestWaitingKeyGetsYoungerWhileRunsCatchUp() {
        history.walked(history.next(WalkScope.ALL, 1000), new WalkResult(300, true, 10, 10, 0));
        history.collected(WalkScope.ALL);
        history.walked(history.next(WalkScope.ALL, 1010), new WalkResult(600, true, 310, 310, 0));

        assertThat(history.oldestLeftSeconds()).isEqualTo(310);
    }

    private int walkUpTo(WalkScope scope, int ripeSeconds, int reachedSeconds) {
        WalkPlan plan = history.next(scope, ripeSeconds);
        history.walked(plan, new WalkResult(reachedSeconds, reachedSeconds < ripeSeconds, NEVER, NEVER, 0));
        return plan.fromSeconds();
    }

    /** Returns where the walk began. */
    private int walk(WalkScope scope, int ripeSeconds, int oldestLeft, int oldestOpen) {
        WalkPlan plan = history.next(scope, ripeSeconds);
        history.walked(plan, new WalkResult(ripeSeconds, false, oldestLeft, oldestOpen, 0));
        return plan.fromSeconds();
    }
}
