package dev.quorate.gateway.refusals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.QuorateException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalsTest {
    /** If a lost majority made gateways unready, a balancer would drop all of them, though other keys work. */
    @ParameterizedTest
    @CsvSource({
        "NOT_ENOUGH_REPLICAS_ALIVE, true",
        "RIGHT_MISSING, true",
        "OVERLOADED, true",
        "CONNECT_FAILED, false",
        "CONNECTION_LOST, false",
        "DEADLINE, false",
        "NODE_STARTING, false"
    })
    void aRefusalByARunningNodeCountsAsItsAnswer(QuorateException.Reason reason, boolean counts) {
        assertThat(Refusals.isFromRunningNode(new CompletionException(QuorateException.of(reason, "why", false))))
                .isEqualTo(counts);
    }

    @Test
    void anotherClusterAsksForARestartOfTheGateway() {
        assertThat(Refusals.of(
                        QuorateException.of(QuorateException.Reason.CLUSTER_MISMATCH, "make a new client", false)))
                .hasMessageContaining("restart the gateway")
                .hasMessageNotContaining("new client");
    }
}
