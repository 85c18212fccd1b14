package dev.quorate.redis.steps;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.sdk.QuorateException;
import java.util.concurrent.CompletionException;

/** Turns the failures of the SDK into replies. Clients resend a command after TRYAGAIN, so that is only for what was certainly not applied. */
final class Refusals {
    private Refusals() {}

    static Refusal of(Throwable thrown) {
        Throwable failure = unwrapped(thrown);
        if (failure instanceof Refusal refusal) {
            return refusal;
        }
        if (failure instanceof QuorateException known) {
            // The message has one character for each byte, as all replies. The log gets only the reason, since a
            // message may quote a key.
            String text =
                    Bytes.utf8(known.getMessage() + " [" + known.reason() + "]").toString();
            return new Refusal(kindOf(known), known.reason().name(), text);
        }
        StackTraceElement[] frames = failure.getStackTrace();
        String defect = failure.getClass().getName() + (frames.length == 0 ? "" : " at " + frames[0]);
        return new Refusal(Refusal.Kind.FAILED, defect, "a defect of the gateway: " + defect);
    }

    /** False for the failures that the SDK reports by itself, and for those of a node that serves no key at all. */
    static boolean isFromRunningNode(Throwable thrown) {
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

    static Throwable unwrapped(Throwable failure) {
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
            default -> failure.retryable() ? Refusal.Kind.UNAVAILABLE : Refusal.Kind.FAILED;
        };
    }
}
