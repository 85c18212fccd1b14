package dev.quorate.sdk;

import dev.quorate.sdk.transport.Exchange;
import dev.quorate.sdk.transport.Failure;
import java.util.List;
import java.util.Map;

/** What becomes of a call at its deadline. Confined to the client's loop. */
final class CallExpiry {
    private final Cluster cluster;
    private final List<String> seeds;
    private final CallObserver observer;

    CallExpiry(Cluster cluster, List<String> seeds, CallObserver observer) {
        this.cluster = cluster;
        this.seeds = seeds;
        this.observer = observer;
    }

    /** Takes the call from where it waits, and returns its failure. */
    QuorateException expire(Call<?> call, long nowNanos) {
        boolean unknown = call.mayHaveBeenApplied() || (call.group != null && call.group.mayStillApply(nowNanos));
        Hedge hedge = call.hedge;
        if (call.stage == Call.Stage.NODE && call.node != null) {
            leave(call, call, call.node, call.attemptStartNanos, nowNanos);
        }
        if (hedge != null) {
            leave(call, hedge, hedge.node, hedge.startNanos, nowNanos);
        }
        switch (call.stage) {
            case TOPOLOGY -> noteSeeds(call);
            case RECONNECT -> {
                if (call.pinnedNode != null) {
                    call.pinnedNode.awaitingReturn.remove(call);
                }
            }
            default -> {}
        }
        Failure told = call.decisiveFailure();
        boolean leavesMoreOpen = unknown && call.uncertain == null;
        if (told != null && told.kind() == Failure.Kind.ANSWERED && !leavesMoreOpen) {
            // What a node said about the call tells more than that the time ran out over trying again.
            return call.failure();
        }
        return new QuorateException(
                QuorateException.Reason.DEADLINE,
                "no result within %s ms%s".formatted((nowNanos - call.startNanos) / 1_000_000, where(call.stage)),
                true,
                unknown,
                call.attempts,
                Map.of(),
                null);
    }

    private void leave(Call<?> call, Exchange attempt, Node node, long sinceNanos, long nowNanos) {
        boolean sent = attempt.wasSent();
        node.connection.forget(attempt);
        String text = (sent ? "no answer after %s ms" : "no connection after %s ms")
                .formatted((nowNanos - sinceNanos) / 1_000_000);
        observer.attemptFailed(
                call,
                new QuorateException.Attempt(
                        node.idOrGreeted(), node.connection.address(), text, sent && call.isWrite()));
    }

    private void noteSeeds(Call<?> call) {
        cluster.seedFailures().forEach(call::addFailure);
        for (String seed : seeds) {
            if (call.attempts.stream().noneMatch(attempt -> attempt.address().equals(seed))) {
                call.addAttempt(new QuorateException.Attempt("", seed, "no answer", false));
            }
        }
    }

    private static String where(Call.Stage stage) {
        return switch (stage) {
            case NODE, HEDGE, GROUP -> "";
            case LANE -> ", spent waiting for earlier writes of this key";
            case TOPOLOGY -> ", and no seed has returned the topology yet";
            case EXPIRY -> ", spent reading the expiry to keep";
            case REFRESH -> ", spent waiting for the present topology";
            case RECONNECT -> ", spent waiting for the coordinator to come back";
            case DELAY -> ", spent waiting to try again";
            case NEW, DONE -> throw new IllegalStateException("a call in stage " + stage + " has no deadline");
        };
    }
}
