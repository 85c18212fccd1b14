package dev.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.Request;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.Waiter;
import dev.quorate.gateway.steps.Steps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryStore store = new MemoryStore(loop::wallMillis);
    private final Steps<Request.Cell> steps =
            new Steps<>(store, Request.Cell::of, loop, loop, new SplittableRandom(1), Duration.ofSeconds(2), 1 << 20);
    private final List<String> log = new ArrayList<>();
    private final Readiness readiness = new Readiness(store, steps, loop, log::add);
    private final List<CompletableFuture<Boolean>> probes = new ArrayList<>();

    private void pass(int seconds) {
        loop.runFor(Duration.ofSeconds(seconds));
    }

    private void holdProbes() {
        store.probes = () -> {
            probes.add(new CompletableFuture<>());
            return probes.get(probes.size() - 1);
        };
    }

    @Test
    void anIdleGatewayAsksByItselfAndStaysReady() {
        for (int second = 0; second < 60; second++) {
            pass(1);
            assertThat(readiness.isReady()).isTrue();
        }
        assertThat(log).isEmpty();
    }

    @Test
    void itFailsAfterTenSilentSecondsAndPassesWithTheNextAnswer() {
        store.probes = () -> CompletableFuture.completedFuture(false);
        pass(9);
        assertThat(readiness.isReady()).isTrue();
        pass(1);
        assertThat(readiness.isReady()).isFalse();
        pass(60);
        assertThat(log).singleElement().asString().contains("no node has answered for 10 seconds");

        store.probes = () -> CompletableFuture.completedFuture(true);
        pass(1);
        assertThat(readiness.isReady()).isTrue();
        assertThat(log).last().asString().contains("a node answers again");
    }

    @Test
    void aGatewayWhoseReadsAreAnsweredSendsNoProbe() {
        holdProbes();
        for (int second = 0; second < 20; second++) {
            steps.submit(Request.of("get k", false), new Waiter<>(outcome -> {}));
            pass(1);
        }

        assertThat(readiness.isReady()).isTrue();
        assertThat(probes).isEmpty();
    }

    @Test
    void oneProbeRunsAtATimeAndAPauseOfTheGatewayCountsAsOneSecond() {
        holdProbes();
        loop.spend(Duration.ofMinutes(5));
        pass(5);
        assertThat(readiness.isReady()).isTrue();
        assertThat(probes).hasSize(1);

        probes.get(0).completeExceptionally(new IllegalStateException());
        pass(1);
        assertThat(probes).hasSize(2);
    }
}
