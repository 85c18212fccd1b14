package dev.quorate.cli.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class EndingTest {
    private final Ending ending = new Ending(Duration.ofSeconds(60), Duration.ofSeconds(10));

    /** The clock overflows during each test. */
    private static long at(long seconds) {
        return Long.MAX_VALUE - 5 + Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void aSignalGivesTheWholeGraceOnce() {
        ending.asked(Signal.TERM, at(0));
        ending.asked(Signal.INT, at(30));

        assertThat(ending.timeLeft(Duration.ofSeconds(20), at(30))).isFalse();
        assertThat(ending.isKillDue(at(59))).isFalse();
        assertThat(ending.isKillDue(at(60))).isTrue();
        assertThat(ending.exitCode(137, at(60))).isEqualTo(143);
    }

    @Test
    void aCommandThatEndsWithinTheGraceKeepsItsExitCode() {
        ending.asked(Signal.TERM, at(0));

        assertThat(ending.exited(0, at(5))).as("a second SIGTERM").isFalse();
        assertThat(ending.exitCode(0, at(5))).isZero();
        assertThat(ending.exitCode(137, at(5))).isEqualTo(137);
    }

    @Test
    void timeThatRunsOutShortensTheGrace() {
        ending.asked(Signal.TERM, at(0));

        assertThat(ending.timeLeft(Duration.ofSeconds(10), at(20)))
                .as("a second SIGTERM")
                .isFalse();
        assertThat(ending.isOutOfTime()).isTrue();
        assertThat(ending.isKillDue(at(29))).isFalse();
        assertThat(ending.isKillDue(at(30))).isTrue();
    }

    @Test
    void aLateRenewalDoesNotCallOffTheEnd() {
        assertThat(ending.deadlineNanos(Duration.ofSeconds(25), at(0))).isEqualTo(at(25));
        assertThat(ending.timeLeft(Duration.ofSeconds(10), at(15))).isTrue();
        assertThat(ending.timeLeft(Duration.ofSeconds(30), at(16))).isFalse();

        assertThat(ending.deadlineNanos(Duration.ofSeconds(30), at(16))).isEqualTo(at(25));
        assertThat(ending.isKillDue(at(25))).isTrue();
    }

    @Test
    void childrenAreEndedOnlyIfTheCommandDidNotEndByItself() {
        assertThat(ending.exited(1, at(0))).isFalse();
        assertThat(ending.hasBegun()).isFalse();

        ending.asked(Signal.INT, at(0));
        assertThat(ending.exited(1, at(1))).isTrue();
        assertThat(ending.exited(1, at(2))).isFalse();

        assertThat(new Ending(Duration.ZERO, Duration.ZERO).exited(138, at(0))).isTrue();
    }
}
