package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    private final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
    private VirtualClient client;
    private Readiness readiness;

    @BeforeEach
    void start() {
        client = gateway.client();
        readiness = new Readiness(gateway.store, gateway.services.steps(), gateway.loop, gateway.log::add);
    }

    private void holdProbes() {
        gateway.store.probes = () -> {
            probes.add(new CompletableFuture<>());
            return probes.get(probes.size() - 1);
        };
    }

    @Test
    void anIdleGatewayAsksByItselfAndStaysReady() {
        for (int second = 0; second < 60; second++) {
            gateway.pass(1);
            assertThat(readiness.isReady()).isTrue();
        }
        assertThat(gateway.log).isEmpty();
    }

    @Test
    void itFailsAfterTenSilentSecondsAndPassesWithTheNextAnswer() {
        gateway.store.probes = () -> CompletableFuture.completedFuture(false);
        gateway.pass(9);
        assertThat(readiness.isReady()).isTrue();
        gateway.pass(1);
        assertThat(readiness.isReady()).isFalse();
        gateway.pass(60);
        assertThat(gateway.log).singleElement().asString().contains("no node has answered for 10 seconds");

        gateway.store.probes = () -> CompletableFuture.completedFuture(true);
        gateway.pass(1);
        assertThat(readiness.isReady()).isTrue();
        assertThat(gateway.log).last().asString().contains("a node answers again");
    }

    @Test
    void aGatewayWhoseReadsAreAnsweredSendsNoProbe() {
        holdProbes();
        for (int second = 0; second < 20; second++) {
            client.send("GET k");
            gateway.pass(1);
        }

        assertThat(readiness.isReady()).isTrue();
        assertThat(probes).isEmpty();
    }

    @Test
    void oneProbeRunsAtATimeAndAPauseOfTheGatewayCountsAsOneSecond() {
        holdProbes();
        gateway.loop.spend(Duration.ofMinutes(5));
        gateway.pass(5);
        assertThat(readiness.isReady()).isTrue();
        assertThat(probes).hasSize(1);

        probes.get(0).completeExceptionally(new IllegalStateException());
        gateway.pass(1);
        assertThat(probes).hasSize(2);
    }
}
