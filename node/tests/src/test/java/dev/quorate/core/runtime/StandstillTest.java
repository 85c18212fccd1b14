package dev.quorate.core.runtime;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An idle loop that stands still begins no write whose caller has given up, and serves all else as before. */
class StandstillTest {
    private static final Duration TIMEOUT = ofSeconds(2);
    private static final Duration PAUSE = ofSeconds(5);

    private final BusyLoop loop = new BusyLoop();
    private final QueuedClient client = new QueuedClient(loop, "shop");

    StandstillTest() {
        loop.turns.standstill().watch();
        loop.run(ofMillis(1_050));
        client.writes = true;
        client.timeout = TIMEOUT;
    }

    private void sendAndStandStill(int operations, Duration pause) {
        client.send(operations);
        loop.work(pause);
        loop.run(ofSeconds(2));
    }

    @Test
    void aWriteThatIsReadBeforeTheTimersRunIsRefused() {
        sendAndStandStill(1, PAUSE);

        assertThat(client.refused).as("refused").isOne();
    }

    @Test
    void aWriteThatIsReadAfterTheTimersHaveRunIsRefused() {
        loop.execute(() -> loop.work(PAUSE));
        loop.run(ofMillis(1));
        loop.run(ofMillis(1));
        client.sendAfter(Standstill.LOOK_INTERVAL.multipliedBy(Standstill.LOOKS - 1));
        loop.run(ofSeconds(1));

        assertThat(client.refused).as("refused").isOne();
    }

    @Test
    void aPongWaitsUntilWritesAreTakenAgain() {
        Standstill standstill = loop.turns.standstill();
        List<Boolean> refusedAtPong = new ArrayList<>();
        Runnable pong = () -> refusedAtPong.add(standstill.refusesWrite(TIMEOUT));
        standstill.whenPongIsDue(pong);
        assertThat(refusedAtPong).containsExactly(false);

        loop.work(PAUSE);
        standstill.whenPongIsDue(pong);
        loop.run(ofMillis(70));

        assertThat(refusedAtPong).containsExactly(false, false);
    }

    @Test
    void aShorterStandstillDoesNotHideTheLongOneBeforeIt() {
        loop.work(PAUSE);
        loop.run(ofMillis(1));
        loop.work(ofMillis(300));
        loop.run(ofMillis(1));
        sendAndStandStill(1, Duration.ZERO);

        assertThat(client.refused).isOne();
    }

    @Test
    void theWaitInTheQueueAddsToTheStandstill() {
        client.startCost = ofMillis(1);
        sendAndStandStill(500, ofMillis(1_750));

        assertThat(client.started()).isBetween(150, 250);
        assertThat(client.started() + client.refused).isEqualTo(500);
    }

    @Test
    void theRetryOfARefusedWriteIsServed() {
        client.afterOutcome = () -> client.send(client.started() == 0 ? 1 : 0);
        sendAndStandStill(1, PAUSE);

        assertThat(client.refused).isOne();
        assertThat(client.timeoutsAtStart).containsExactly(TIMEOUT);
    }

    @Test
    void aWriteWhoseCallerStillWaitsKeepsItsTimeout() {
        sendAndStandStill(1, TIMEOUT.minus(Standstill.TICK));

        assertThat(client.timeoutsAtStart).containsExactly(TIMEOUT);
    }

    @Test
    void readsAndWritesWithoutATimeoutAreServed() {
        loop.work(PAUSE);
        client.timeout = null;
        client.read(0);
        client.timeout = TIMEOUT;
        client.writes = false;
        client.read(0);

        assertThat(client.timeoutsAtStart).containsExactly(null, TIMEOUT);
    }

    @Test
    void aLoopThatIsLateAgainAndAgainRefusesNothing() {
        for (int pass = 0; pass < 50; pass++) {
            loop.work(ofMillis(900));
            assertThat(loop.turns.standstill().refusesWrite(ofMillis(1_100))).isFalse();
            loop.run(ofMillis(1));
        }
    }

    @Test
    void aLoopThatWaitsForItsTimerHasNotStoodStill() {
        for (int millis = 0; millis < 300; millis++) {
            loop.run(ofMillis(1));
            assertThat(loop.turns.standstill().refusesWrite(ofMillis(1))).isFalse();
        }
    }

    @Test
    @WithMistakes
    void waitingForTheTickIsCaught() {
        assertThatThrownBy(() ->
                        Planted.during("K10_ONLY_A_TICK_NOTICES", this::aWriteThatIsReadBeforeTheTimersRunIsRefused))
                .hasMessageContaining("refused");
    }

    @Test
    @WithMistakes
    void forgettingTheStandstillAfterOneLookIsCaught() {
        assertThatThrownBy(() ->
                        Planted.during("K10_ONE_LOOK_IS_ENOUGH", this::aWriteThatIsReadAfterTheTimersHaveRunIsRefused))
                .hasMessageContaining("refused");
    }
}
