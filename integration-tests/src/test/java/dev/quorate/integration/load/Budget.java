package dev.quorate.integration.load;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the failed calls of sequential clients, whatever their reasons: overload and timeouts are also the symptoms of a broken failover. Each client may
 * have three failures in a phase, and three more each time a fault strikes. It also bounds how long a client waits for one key. Thread-safe.
 */
public final class Budget {
    public static final int FAILURES = 3;

    /** The stall that {@link Repetitions} outlast. A failover takes less than a second, after a call that may have waited two for its deadline. */
    public static final Duration MAX_DELAY = Duration.ofSeconds(7);

    /** {@code -Dbudgets=false} lifts all budgets, for a busy machine. */
    static final boolean ENFORCED = !"false".equals(System.getProperty("budgets"));

    private static final int LONGEST_BACKOFF_SECONDS = 2;

    /** More has failed than a short stall explains. */
    public static final class Exceeded extends AssertionError {
        Exceeded(String what) {
            super(what + "\nIf other programs keep this machine busy, lift the budgets with -Dbudgets=false.");
        }
    }

    private final String name;
    private final boolean enforced;
    private final Map<String, Integer> failuresByClient = new TreeMap<>();
    private String phase = "the start";
    private int allowed = FAILURES;
    private Duration longestDelay = Duration.ZERO;
    private @Nullable Object lastFailure;
    private @Nullable String excess;

    public Budget(String name) {
        this(name, ENFORCED);
    }

    Budget(String name, boolean enforced) {
        this.name = name;
        this.enforced = enforced;
    }

    /** Ends the present phase. What a client has not used of its budget does not carry over. */
    public synchronized void phase(String next) {
        judge();
        phase = next;
        allowed = FAILURES;
        longestDelay = Duration.ZERO;
        lastFailure = null;
        failuresByClient.clear();
    }

    /** Begins a phase in which a fault strikes once. */
    public synchronized void fault(String next) {
        phase(next);
        strike();
    }

    /** Call this before a fault strikes. */
    public synchronized void strike() {
        allowed += FAILURES;
    }

    /** Returns the failures of the client in this phase. It throws nothing, since clients have threads of their own. */
    public synchronized int charge(String client, Object failure) {
        int failures = failuresByClient.merge(client, 1, Integer::sum);
        lastFailure = failure;
        if (enforced && failures > allowed && excess == null) {
            excess = "%s, %s: %d calls of %s have failed, and its budget is %d. The last was %s"
                    .formatted(name, phase, failures, client, allowed, failure);
        }
        return failures;
    }

    /** Also pauses the client from its second failure on. Refusals come quickly, so one short stall could otherwise use up a budget. */
    public void chargeAndBackOff(String client, Object failure) {
        try {
            TimeUnit.SECONDS.sleep(Math.min(LONGEST_BACKOFF_SECONDS, charge(client, failure) - 1));
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Notes that a client has waited so long for a key, whether or not it is served by now. It throws nothing, since clients have threads of their own.
     *
     * @param forWhat names the key in the error
     */
    public synchronized void waited(Duration delay, String forWhat) {
        longestDelay = delay.compareTo(longestDelay) > 0 ? delay : longestDelay;
        if (enforced && delay.compareTo(MAX_DELAY) > 0 && excess == null) {
            excess = "%s, %s: a client has waited %d ms, and its budget is %d ms. It waited for %s"
                    .formatted(name, phase, delay.toMillis(), MAX_DELAY.toMillis(), forWhat);
        }
    }

    public synchronized boolean isExceeded() {
        return excess != null;
    }

    public synchronized void check() {
        if (excess != null) {
            throw new Exceeded(excess);
        }
    }

    /** Prints how much of the present phase's budget is used, and checks it. */
    public synchronized void judge() {
        int most = failuresByClient.values().stream().reduce(0, Math::max);
        String details = most == 0 ? "" : " " + failuresByClient + ", the last: " + lastFailure;
        print(name + ", " + phase + details, most, allowed);
        if (!longestDelay.isZero()) {
            System.out.printf(
                    "delay: %d of %d ms used: %s, %s%n", longestDelay.toMillis(), MAX_DELAY.toMillis(), name, phase);
        }
        check();
    }

    /** For calls that do not wait for each other, such as those at a fixed rate: 1% of them may fail, or three if that is more. */
    public static void judgeShare(String what, long failures, long calls) {
        judgeCount(what + ", failures of " + calls + " calls", failures, shareOf(calls));
    }

    static long shareOf(long calls) {
        return Math.max(FAILURES, calls / 100);
    }

    /** Caps anything else that a stall may excuse. */
    public static void judgeCount(String what, long count, long allowed) {
        print(what, count, allowed);
        if (ENFORCED && count > allowed) {
            throw new Exceeded("%s: %d, and the budget is %d".formatted(what, count, allowed));
        }
    }

    static void print(String what, long used, long allowed) {
        System.out.println("budget: " + used + " of " + allowed + " used: " + what);
    }
}
