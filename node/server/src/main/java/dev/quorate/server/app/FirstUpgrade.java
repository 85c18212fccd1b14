package dev.quorate.server.app;

import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.topology.Topology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Does what {@code kvctl cluster upgrade} does, for a cluster whose founding files have {@code cluster.startLevel: latest}. The first ring of founding files
 * has level 1 in every release. A cluster above that level is left alone, so later releases can be rolled back. Confined to the first event loop.
 */
final class FirstUpgrade {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMillis(500);

    private final Topology topology;
    private final EventLoop loop;
    private final CompletableFuture<Void> tried = new CompletableFuture<>();

    FirstUpgrade(Topology topology, EventLoop loop) {
        this.topology = topology;
        this.loop = loop;
    }

    /** The stage completes after the first attempt. Further ones follow until all members have been reachable at once. */
    CompletionStage<Void> begin() {
        attempt();
        return tried;
    }

    private void attempt() {
        if (topology.state().level() > Feature.FIRST_LEVEL) {
            tried.complete(null);
        } else if (topology.objectionToUpgrade() == null) {
            topology.upgrade(TIMEOUT, outcome -> lookAgain());
        } else {
            lookAgain();
        }
    }

    private void lookAgain() {
        tried.complete(null);
        loop.after(RETRY, this::attempt);
    }
}
