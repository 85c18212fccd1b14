package dev.quorate.gateway.refusals;

import dev.quorate.sdk.QuorateException;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Turns the failures of the SDK into refusals. Clients resend a request after a temporary one, so those are only for what was certainly not applied. */
public final class Refusals {
    private Refusals() {}

    /** Any other exception is a defect of the gateway. */
    public static Refusal of(Throwable thrown) {
        Throwable failure = unwrapped(thrown);
        if (failure instanceof Refusal refusal) {
            return refusal;
        }
        if (failure instanceof QuorateException known) {
            return of(kindOf(known), known);
        }
        StackTraceElement[] frames = failure.getStackTrace();
        String defect = failure.getClass().getName() + (frames.length == 0 ? "" : " at " + frames[0]);
        return new Refusal(Refusal.Kind.FAILED, defect, "a defect of the gateway: " + defect);
    }

    /** As {@link #of}, for a call on several keys. The nodes may have lower {@link Limits}, or no transactions at all. */
    public static Refusal ofTransaction(Throwable thrown) {
        if (unwrapped(thrown) instanceof QuorateException known && !known.outcomeUnknown()) {
            boolean tooLarge = known.reason() == QuorateException.Reason.REQUEST_INVALID
                    && List.of("items", "actions").contains(known.details().getOrDefault("field", ""));
            if (tooLarge || known.reason() == QuorateException.Reason.NOT_BUILT) {
                return of(Refusal.Kind.NO_TRANSACTION, known);
            }
        }
        return of(thrown);
    }

    /** The log gets only the reason, since a message may quote a key. */
    private static Refusal of(Refusal.Kind kind, QuorateException failure) {
        // The SDK advises a new client, which here is the gateway.
        String message = failure.reason() == QuorateException.Reason.CLUSTER_MISMATCH
                ? "the gateway has met a node of another cluster than at its start; if the cluster was replaced or restored, restart the gateway"
                : failure.getMessage();
        return new Refusal(kind, failure.reason().name(), message + " [" + failure.reason() + "]", failure);
    }

    /** False for the failures that the SDK reports by itself, and for those of a node that serves no key at all. */
    public static boolean isFromRunningNode(Throwable thrown) {
        if (!(unwrapped(thrown) instanceof QuorateException failure)) {
            return false;
        }
        return switch (failure.reason()) {
            case CONNECT_FAILED,
                    CONNECTION_LOST,
                    DEADLINE,
                    CLIENT_CLOSED,
                    CLUSTER_MISMATCH,
                    NODE_STARTING,
                    NODE_DRAINING -> false;
            default -> !"client".equals(failure.details().get("where"));
        };
    }

    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static Refusal.Kind kindOf(QuorateException failure) {
        if (failure.outcomeUnknown()) {
            return Refusal.Kind.OUTCOME_UNKNOWN;
        }
        return switch (failure.reason()) {
            case STORAGE_FULL -> Refusal.Kind.DISK_FULL;
            case RIGHT_MISSING, TOKEN_UNKNOWN -> Refusal.Kind.DENIED;
            case KEY_TOO_LARGE, VALUE_TOO_LARGE -> Refusal.Kind.TOO_LARGE;
            case BUCKET_NOT_FOUND -> Refusal.Kind.NO_BUCKET;
            default -> failure.retryable() ? Refusal.Kind.UNAVAILABLE : Refusal.Kind.FAILED;
        };
    }
}
