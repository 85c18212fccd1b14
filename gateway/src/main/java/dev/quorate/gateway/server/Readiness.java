package dev.quorate.gateway.server;

import dev.quorate.gateway.steps.Loop;
import dev.quorate.gateway.steps.Steps;
import dev.quorate.gateway.store.Store;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out whether the gateway reaches the cluster, so that a load balancer can prefer another one. The reads of steps show that; without them, it asks a
 * node itself. It counts the seconds with a timer, so a pause of the gateway counts as one. Confined to the loop.
 */
final class Readiness {
    static final int MOST_SILENT_SECONDS = 10;

    private static final int IDLE_SECONDS = 2;

    /** Several probes fit into the ten seconds, so one that is lost does not matter. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final Store store;
    private final Steps<?> steps;
    private final Loop loop;
    private final Consumer<String> log;
    private long answeredReads;
    private int silentSeconds;
    private boolean probing;

    /** It begins as ready, because a gateway starts only once a node has answered. */
    Readiness(Store store, Steps<?> steps, Loop loop, Consumer<String> log) {
        this.store = store;
        this.steps = steps;
        this.loop = loop;
        this.log = log;
        loop.after(TimeUnit.SECONDS.toNanos(1), this::secondPassed);
    }

    boolean isReady() {
        return silentSeconds < MOST_SILENT_SECONDS;
    }

    private void secondPassed() {
        loop.after(TimeUnit.SECONDS.toNanos(1), this::secondPassed);
        if (steps.counts().answeredReads() != answeredReads) {
            answeredReads = steps.counts().answeredReads();
            nodeAnswered();
        } else if (isReady() && ++silentSeconds == MOST_SILENT_SECONDS) {
            log.accept("warning: no node has answered for " + MOST_SILENT_SECONDS
                    + " seconds, so /readyz fails; check the nodes and the network to them");
        }
        if (silentSeconds >= IDLE_SECONDS && !probing) {
            probing = true;
            loop.when(store.probe(PROBE_TIMEOUT), this::probeEnded, defect -> probeEnded(false));
        }
    }

    private void probeEnded(boolean answered) {
        probing = false;
        if (answered) {
            nodeAnswered();
        }
    }

    private void nodeAnswered() {
        if (!isReady()) {
            log.accept("a node answers again, so /readyz passes");
        }
        silentSeconds = 0;
    }
}
