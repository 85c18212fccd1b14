package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import java.util.List;
import java.util.Map;

/** What becomes of a call at its deadline. Confined to the client's loop. */
final class CallExpiry {
    private final Cluster cluster;
    private final List<String> seeds;

    CallExpiry(Cluster cluster, List<String> seeds) {
        this.cluster = cluster;
        this.seeds = seeds;
    }

    /** Takes the call from where it waits, and returns its failure. */
    QuorateException expire(Call<?> call, long nowNanos) {
        boolean unknown = call.mayHaveBeenApplied() || (call.group != null && call.group.mayStillApply(nowNanos));
        String where = where(call);
        call.attempts.expired(nowNanos);
        if (call.stage == Call.Stage.TOPOLOGY) {
            noteSeeds(call);
        }
        Failure told = call.history().decisiveFailure();
        boolean leavesMoreOpen = unknown && !call.history().isUncertain();
        if (told != null && told.kind() == Failure.Kind.ANSWERED && !leavesMoreOpen) {
            // What a node said about the call tells more than that the time ran out over trying again.
            return call.failure();
        }
        return new QuorateException(
                QuorateException.Reason.DEADLINE,
                "no result within %s ms%s".formatted((nowNanos - call.startNanos) / 1_000_000, where),
                true,
                unknown,
                call.failedAttempts(),
                Map.of(),
                null);
    }

    private void noteSeeds(Call<?> call) {
        cluster.seedFailures().forEach(call::addFailure);
        for (String seed : seeds) {
            if (call.failedAttempts().stream()
                    .noneMatch(attempt -> attempt.address().equals(seed))) {
                call.addAttempt(new QuorateException.Attempt("", seed, "no answer", false));
            }
        }
    }

    private static String where(Call<?> call) {
        return switch (call.stage) {
            case GROUP -> "";
            case LANE -> ", spent waiting for earlier writes of this key";
            case TOPOLOGY -> ", and no seed has returned the topology yet";
            case EXPIRY -> ", spent reading the expiry to keep";
            case REFRESH -> ", spent waiting for the present topology";
            case ATTEMPTS ->
                switch (call.attempts.state()) {
                    case HELD -> ", spent waiting for a node to answer a ping";
                    case RECONNECT -> ", spent waiting for the coordinator to come back";
                    case DELAY -> ", spent waiting to try again";
                    case ROUTING, OPEN, HEDGE_ONLY, DONE -> "";
                };
            case NEW, DONE -> throw new IllegalStateException("a call in stage " + call.stage + " has no deadline");
        };
    }
}
