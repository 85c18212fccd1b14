package dev.quorate.sdk.attempts;

import java.util.concurrent.TimeUnit;

/**
 * What follows a failed attempt. Knows neither nodes nor time, so that the whole matrix can be tested: reads go anywhere; a write goes to
 * another node only while nothing of it can have been applied, and afterwards only back to the same boot of the same coordinator, which
 * remembers its request id. At any other coordinator the retry could bring a value back that another client has meanwhile read and
 * replaced.
 */
public final class RetryPolicy {
    /** Unless the program sets another number. */
    public static final int MAX_ATTEMPTS = 5;

    private static final long BASE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Where the next attempt goes. */
    enum Next {
        /** The call ends. */
        FAIL,
        /** A node not tried yet, if there is one. */
        OTHER_NODE,
        /** The coordinator that may have applied the write, at the boot that got it. */
        SAME_BOOT
    }

    /**
     * @param delayNanos to wait before
     * @param costsBudget false when the attempt put no load on any node
     */
    record Decision(Next next, long delayNanos, boolean costsBudget) {
        static final Decision FAIL = new Decision(Next.FAIL, 0, false);
        static final Decision REDIRECT = new Decision(Next.OTHER_NODE, 0, false);
    }

    /**
     * What is known of the call so far, this failure included.
     *
     * @param maxAttempts the number of answered attempts that ends it
     */
    record Situation(
            boolean write, boolean allowDuplicates, boolean possiblyApplied, int answeredAttempts, int maxAttempts) {}

    private RetryPolicy() {}

    /** Whether a write that failed so may have taken effect. */
    static boolean possiblyApplied(Failure failure) {
        return switch (failure.kind()) {
            case NOT_CONNECTED, WRONG_CLUSTER -> false;
            case LOST, SILENT -> true;
            case ANSWERED -> !nothingWritten(failure.publishedReason());
        };
    }

    static Decision decide(Situation situation, Failure failure) {
        boolean pinned = situation.write() && situation.possiblyApplied() && !situation.allowDuplicates();
        return switch (failure.kind()) {
            case NOT_CONNECTED, WRONG_CLUSTER ->
                // Once a write may have been applied, its coordinator is the only one to ask, and it cannot be asked.
                pinned || isDenial(failure) ? Decision.FAIL : Decision.REDIRECT;
            case LOST -> new Decision(pinned ? Next.SAME_BOOT : Next.OTHER_NODE, 0, true);
            case SILENT -> pinned ? Decision.FAIL : new Decision(Next.OTHER_NODE, 0, true);
            case ANSWERED -> answered(situation, pinned, failure);
        };
    }

    /**
     * Whether a node has refused the call because it stops, starts or is cut off from its peers. That says nothing about the load of the others, so an untried
     * owner is asked at once and for free. Otherwise one such node would fail all calls that exceed the budget.
     */
    static boolean isRedirect(Failure failure) {
        return failure.is("NODE_DRAINING") || failure.is("NODE_STARTING") || failure.is("NOT_ENOUGH_REPLICAS_ALIVE");
    }

    /**
     * Whether the owners have left a repeated linearizable write unapplied, because the key has another version and they cannot tell whether an earlier attempt
     * made it. For a hedge the client finds that out itself, from the answer to the other attempt. Any other unknown outcome may hide a write of this attempt.
     */
    static boolean isUnappliedRepetition(Failure failure) {
        return failure.is("OUTCOME_UNKNOWN") && "true".equals(failure.details().get("only_earlier_attempts"));
    }

    /** Whether a node has refused the client's credentials. All nodes have the same users, so no other one is asked. */
    static boolean isDenial(Failure failure) {
        String reason = failure.publishedReason();
        return reason.equals("TOKEN_UNKNOWN") || reason.equals("RIGHT_MISSING");
    }

    private static Decision answered(Situation situation, boolean pinned, Failure failure) {
        String reason = failure.publishedReason();
        boolean enough = situation.answeredAttempts() >= situation.maxAttempts();
        if (!mayPass(reason) || enough) {
            return Decision.FAIL;
        }
        long delayNanos = Math.max(failure.retryAfterNanos(), backoffNanos(situation.answeredAttempts()));
        return new Decision(pinned ? Next.SAME_BOOT : Next.OTHER_NODE, delayNanos, true);
    }

    public static long backoffNanos(int attempts) {
        return Math.min(LONGEST_DELAY_NANOS, BASE_DELAY_NANOS << Math.min(10, Math.max(0, attempts - 1)));
    }

    /** Whether another attempt may fare better. */
    public static boolean mayPass(String reason) {
        return switch (reason) {
            case "QUORUM_NOT_MET",
                    "NOT_ENOUGH_REPLICAS_ALIVE",
                    "NODE_DRAINING",
                    "NODE_STARTING",
                    "OVERLOADED",
                    "DEADLINE",
                    "RECORD_CORRUPT",
                    "CONNECT_FAILED",
                    "CONNECTION_LOST" -> true;
            default -> false;
        };
    }

    /** The answers by which a node vouches that it has written nothing. */
    private static boolean nothingWritten(String reason) {
        return switch (reason) {
            case "NOT_ENOUGH_REPLICAS_ALIVE",
                    "NODE_DRAINING",
                    "NODE_STARTING",
                    "OVERLOADED",
                    "BUCKET_NOT_FOUND",
                    "KEY_EMPTY",
                    "KEY_TOO_LARGE",
                    "VALUE_TOO_LARGE",
                    "TOO_MANY_SIBLINGS",
                    "CONTEXT_INVALID",
                    "PRECONDITION_FAILED",
                    "QUORUM_INVALID",
                    "REQUEST_INVALID",
                    "STORAGE_FULL",
                    "CLUSTER_MISMATCH",
                    "RECORD_CORRUPT",
                    "CONTEXT_REQUIRED",
                    "NOT_BUILT",
                    "NODE_NOT_FOUND",
                    "WRONG_BUCKET_TYPE",
                    "CURSOR_EXPIRED",
                    "CHANGES_OFF",
                    "INDEX_NOT_FOUND",
                    "INDEX_NOT_READY",
                    "TOKEN_UNKNOWN",
                    "RIGHT_MISSING" -> true;
            default -> false;
        };
    }
}
