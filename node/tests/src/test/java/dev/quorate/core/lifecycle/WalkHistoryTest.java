package dev.quorate.core.lifecycle;

import static dev.quorate.core.storage.DueTable.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.lifecycle.WalkHistory.WalkPlan;
import dev.quorate.core.lifecycle.WalkHistory.WalkResult;
import dev.quorate.core.lifecycle.WalkHistory.WalkScope;
import java.time.Duration;
import org.junit.jupiter.api.Test;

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

    /** Returns where the walk began. */
    private int walk(WalkScope scope, int ripeSeconds, int oldestLeft, int oldestOpen) {
        WalkPlan plan = history.next(scope, ripeSeconds);
        history.walked(plan, new WalkResult(ripeSeconds, oldestLeft, oldestOpen, 0));
        return plan.fromSeconds();
    }
}
