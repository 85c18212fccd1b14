package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A passing trial has hardly any failures, so it would not show that the check accepts too many. */
final class PhaseTest {
    private static final List<Phase> PHASES = List.of(
            new Phase("quiet", false, 0, 10), new Phase("killed", true, 10, 20), new Phase("back", false, 20, 30));

    private static Load.Failed failed(Reason reason, long beganNanos, long endedNanos) {
        return new Load.Failed(beganNanos, endedNanos, "a", "put", QuorateException.of(reason, "failed", false));
    }

    @Test
    void outsideOfFaultsOnlyOverloadAndTimeoutsAreExplained() {
        List<Load.Failed> wrong = List.of(failed(Reason.CONNECTION_LOST, 1, 9), failed(Reason.NODE_DRAINING, 21, 22));
        List<Load.Failed> starved = List.of(failed(Reason.OVERLOADED, 1, 2), failed(Reason.DEADLINE, 21, 29));

        assertThat(Phase.unexplained(wrong, PHASES)).isEqualTo(wrong);
        assertThat(Phase.unexplained(starved, PHASES)).isEmpty();
    }

    @Test
    void aFaultExplainsTheRequestsThatWereInFlightWhileItLasted() {
        List<Load.Failed> failures =
                List.of(failed(Reason.CONNECTION_LOST, 9, 11), failed(Reason.CONNECTION_LOST, 19, 25));

        assertThat(Phase.unexplained(failures, PHASES)).isEmpty();
    }
}
