package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Starvation;
import dev.quorate.sdk.QuorateException.Attempt;
import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which unknown outcomes {@link Starvation} excuses. Only this package can make a failure with attempts. */
final class UnknownOutcomesTest {
    private static final String CANNOT_TELL = "the owners cannot tell";

    @Test
    void aBusyMachineExplainsOneThatFollowsTimeouts() {
        assertThat(Starvation.explains(after("no answer within 500 ms", CANNOT_TELL)))
                .isTrue();
        assertThat(Starvation.explains(after("Quorum not met: needed 2 replicas, got 1", CANNOT_TELL)))
                .isTrue();
    }

    @Test
    void itExplainsNoneOfAFirstAttemptOrAfterALostConnection() {
        assertThat(Starvation.explains(after(CANNOT_TELL))).isFalse();
        assertThat(Starvation.explains(after("no answer within 500 ms", "connection lost", CANNOT_TELL)))
                .isFalse();
    }

    private static QuorateException after(String... causes) {
        List<Attempt> attempts = Stream.of(causes)
                .map(cause -> new Attempt("n1", "a:1", cause, true))
                .toList();
        return new QuorateException(Reason.OUTCOME_UNKNOWN, CANNOT_TELL, false, true, attempts, Map.of(), null);
    }
}
