package dev.quorate.sdk.attempts;

/**
 * Lets retries and hedges be a tenth of the requests, with a small reserve. Without it, clients
 * multiply the load of a cluster exactly when it has too much. Confined to the client's loop.
 */
public final class RetryBudget {
    private static final double PER_REQUEST = 0.1;

    private final double capacity;
    private double tokens;
    private long refused;

    public RetryBudget(int reserve) {
        capacity = reserve;
        tokens = reserve;
    }

    public void requestStarted() {
        tokens = Math.min(capacity, tokens + PER_REQUEST);
    }

    boolean tryRetry() {
        return counted(take(0));
    }

    /** A lost connection may overdraw a second reserve, since hedges may have spent the first just before a node dies. */
    boolean tryRetryAfter(Failure.Kind failure) {
        return counted(take(failure == Failure.Kind.LOST ? capacity : 0));
    }

    /** A refusal is not counted, since the call loses nothing and asks again at each sweep. */
    boolean tryHedge() {
        return take(0);
    }

    /** Retries that were not made for lack of budget. */
    public long refused() {
        return refused;
    }

    private boolean take(double overdraft) {
        if (tokens + overdraft < 1) {
            return false;
        }
        tokens--;
        return true;
    }

    private boolean counted(boolean granted) {
        refused += granted ? 0 : 1;
        return granted;
    }
}
