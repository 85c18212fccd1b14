package dev.quorate.sdk.attempts;

import dev.quorate.sdk.attempts.Allowances.Once;
import dev.quorate.sdk.attempts.RetryPolicy.Decision;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state machine for the attempts of one call. Its inputs are the methods below, which bring the time along, and its outputs are those of {@link Driver}.
 * Not thread-safe.
 *
 * <pre>
 * State       Input    Condition                                    Output         Next state
 * ROUTING     send     the call needs a sign of life from the node  hold, ping     HELD
 * ROUTING     send     otherwise                                    send           OPEN
 * HELD        heard    the node has answered, or is connected anew  send           OPEN
 * OPEN        tick     unsent, and it needs a sign of life by now   hold, ping     HELD
 * HELD, OPEN  tick     unsent, and a better node exists             as for send    HELD, OPEN
 * OPEN        tick     stuck, and a hedge is safe                   send a hedge   OPEN
 * OPEN        tick     stuck and overdue, and safe to give up       as for send    HELD, OPEN
 * OPEN        failed   the hedge has failed                                        OPEN
 * OPEN        failed   the hedge is unanswered                                     HEDGE_ONLY
 * HEDGE_ONLY  tick     the hedge is stuck, and a better node exists as for send    HELD, OPEN
 * OPEN,       failed   none is open, and {@link RetryPolicy} says:
 * HEDGE_ONLY             any node                                   dispatch       ROUTING
 *                        the same process                           awaitGreeting  RECONNECT
 *                        one of these after a pause                                DELAY
 *                        no retry, or no time or budget for it      finish         DONE
 * DELAY       tick     the pause is over                            as above       ROUTING, RECONNECT
 * RECONNECT   greeted  by the same process                          send           OPEN
 * RECONNECT   greeted  by another process, or didNotReturn          finish         DONE
 * any         answered, cancelled, expired                          withdraw       DONE
 * </pre>
 *
 * <p>Lag alone repeats no call, since it may be the client's own queue on a slow line. A sent attempt is stuck only if its connection brings no byte, its node
 * asks for no keys, or it is overdue at a node that answers pings at once.
 *
 * @param <N> a node
 */
public final class Attempts<N extends Target> {
    /** A call that has waited so long, with nothing from its node for as long, causes a ping. */
    public static final long PING_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A connection that has brought nothing for so long, not even a pong, is silent and not merely late. */
    public static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For so long, an answer shows that a node is alive, or that it is overloaded. */
    public static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_GATEWAY_RECONNECTS = 2;

    /** What the call waits for. */
    public enum State {
        /** The driver's choice of a node. */
        ROUTING,
        /** A sign of life from the chosen node. The attempt is unsent. */
        HELD,
        /** A node's answer, or the connection to it. A hedge may be open too. */
        OPEN,
        /** The answer to the hedge, after the other attempt has failed. */
        HEDGE_ONLY,
        /** The coordinator's return, to see whether it is still at the same boot. */
        RECONNECT,
        /** The end of the pause before another attempt. */
        DELAY,
        DONE
    }

    /**
     * What all calls of a client share.
     *
     * @param attemptNanos the silence after which an attempt is given up, and the time after which it is overdue
     * @param maxAttempts the number of answered attempts that ends a call
     */
    public record Limits(RetryBudget budget, long attemptNanos, int maxAttempts) {}

    private final Driver<N> driver;
    private final Limits limits;
    private final long deadlineNanos;
    private final AttemptHistory<N> history = new AttemptHistory<>();
    private final Stalls<N> stalls;
    private final Hedge<N> hedge = new Hedge<>();
    private final Allowances allowances = new Allowances();

    private State state = State.ROUTING;

    /** The newest attempt that is no hedge, also after its end. */
    private @Nullable Attempt<N> main;

    private @Nullable AttemptWindows windows;

    /** In HEDGE_ONLY, the failure of the main attempt. */
    private @Nullable Failure undecided;

    /** The last node whose established connection has broken under the call. */
    private @Nullable N lostAt;

    /** When the pause ends, or the attempt is overdue. */
    private long dueNanos;

    /** A node may wait so long for a change before it answers. */
    private long waitNanos;

    /** When an attempt has left, or the call has last checked that its node is alive. */
    private long checkedAtNanos;

    private int answers;
    private int gatewayReconnects;
    private boolean persistent;
    private boolean boundToBoot;

    public Attempts(Driver<N> driver, Limits limits, long deadlineNanos) {
        this.driver = driver;
        this.stalls = new Stalls<>(driver, history);
        this.limits = limits;
        this.deadlineNanos = deadlineNanos;
    }

    // ---- Before the first attempt ----

    /** The call is one step of a longer work, and is tried until its deadline, not only a few times. */
    public void persist() {
        persistent = true;
    }

    /** The request lets its node wait so long for a change. An attempt is overdue that much later, and pings reveal a frozen node meanwhile. */
    public void allowWait(long nanos) {
        waitNanos = nanos;
    }

    /** Pauses as long between attempts as an earlier call for the same purpose has come to. */
    public void continueFrom(Attempts<N> earlier) {
        answers = earlier.answers;
    }

    public void pauseUntil(long resumeNanos) {
        state = State.DELAY;
        dueNanos = resumeNanos;
    }

    // ---- Questions ----

    public State state() {
        return state;
    }

    public AttemptHistory<N> history() {
        return history;
    }

    /** For a request that is leaving: how many other attempts may have been applied, or still may be. */
    public int othersInDoubt() {
        return history.possiblyApplied() + (isUnanswered(main) && isUnanswered(hedge.open()) ? 1 : 0);
    }

    /** For a request that is leaving: the time since the first of {@link #othersInDoubt} was sent, rounded up. It is 0 only if there is none. */
    public int callAgeMillis(long nowNanos) {
        if (othersInDoubt() == 0) {
            return 0;
        }
        long openNanos = Math.max(unansweredNanos(main, nowNanos), unansweredNanos(hedge.open(), nowNanos));
        return CallAge.millisOf(Math.max(history.doubtNanos(nowNanos), openNanos));
    }

    private static long unansweredNanos(@Nullable Attempt<?> attempt, long nowNanos) {
        return attempt != null && attempt.isUnanswered() ? nowNanos - attempt.sentAtNanos : 0;
    }

    /** Whether the outcome would be unknown if the call ended now. */
    public boolean mayHaveBeenApplied() {
        return history.isUncertain() || (driver.kind().isWrite() && (isUnanswered(main) || isUnanswered(hedge.open())));
    }

    private static boolean isUnanswered(@Nullable Attempt<?> attempt) {
        return attempt != null && attempt.isUnanswered();
    }

    // ---- Sending ----

    /** Null if no node is left. A broken connection is opened again once, since a NAT gateway may have forgotten that of a healthy node. */
    public @Nullable N chooseNode(long nowNanos) {
        N best = driver.best(null, nowNanos);
        if (lostAt == null || !allowances.useIf(best == null, Once.RECONNECT)) {
            return best;
        }
        history.stopAvoiding(lostAt);
        return driver.best(null, nowNanos);
    }

    /** Makes the next attempt. */
    public void send(N node, long nowNanos) {
        if (main != null) {
            driver.retried();
        }
        if (windows != null) {
            windows.close();
        }
        history.began(node);
        open(node, nowNanos);
        checkInvariants();
    }

    private void open(N node, long nowNanos) {
        Attempt<N> attempt = new Attempt<>(node, false, nowNanos);
        main = attempt;
        hedge.mainAttemptBegins();
        // An address that drops packets must not use up a short deadline.
        dueNanos = nowNanos
                + (attempt.beganConnected
                        ? patienceNanos()
                        : Math.min(patienceNanos(), (deadlineNanos - nowNanos) / 2));
        if (!holds(attempt, nowNanos)) {
            state = State.OPEN;
            driver.send(attempt);
        }
    }

    private boolean holds(Attempt<N> attempt, long nowNanos) {
        if (!needsSignOfLife() || !driver.isQuiet(attempt.node, nowNanos)) {
            return false;
        }
        state = State.HELD;
        driver.hold(attempt);
        driver.ping(attempt.node, nowNanos);
        return true;
    }

    // A quiet node may have frozen, or its connection may be forgotten (limping.md K11). A repetition that is bound
    // to a boot has no other node, and must not slip onto a connection to a later process.
    private boolean needsSignOfLife() {
        return !boundToBoot && (!allowances.has(Once.FREE_MOVE) || driver.kind().suffersFromSilence());
    }

    /** The node of a held attempt has sent something, or its connection has changed. */
    public void heard(long nowNanos) {
        if (state != State.HELD || main == null) {
            return;
        }
        if (driver.isQuiet(main.node, nowNanos)) {
            driver.ping(main.node, nowNanos);
        } else {
            state = State.OPEN;
            driver.send(main);
        }
        checkInvariants();
    }

    /** The attempt is leaving the client. */
    public void sent(Attempt<N> attempt, long nowNanos) {
        attempt.sent = true;
        attempt.sentAtNanos = nowNanos;
        checkedAtNanos = nowNanos;
        dueNanos = nowNanos + patienceNanos() + waitNanos;
    }

    /** For a write of a latest value or a set that is leaving; see {@link AttemptWindows#next}. */
    public AttemptWindows.Window nextWindow(long nodeMillis, long delayMillis) {
        windows = windows == null ? new AttemptWindows() : windows;
        return windows.next(nodeMillis, delayMillis);
    }

    private void sendHedge(N node, long nowNanos) {
        driver.retried();
        history.hedged(node);
        dueNanos = nowNanos + patienceNanos();
        Attempt<N> attempt = new Attempt<>(node, true, nowNanos);
        hedge.sent(attempt);
        driver.send(attempt);
    }

    /** The node has turned out to be wrong for this call, so the attempts that are still unsent leave it. */
    public void ruledOut(N node) {
        Attempt<N> second = hedge.open();
        if (second != null && second.node == node && !second.sent) {
            withdraw(second, false);
        }
        if (main != null && main.open && main.node == node && !main.sent) {
            withdraw(main, false);
            dispatch();
        }
        checkInvariants();
    }

    private void dispatch() {
        state = State.ROUTING;
        driver.dispatch();
    }

    /** A node works on a page for 200 ms or more. */
    private long patienceNanos() {
        return driver.kind() == CallKind.LONG_READ ? 2 * limits.attemptNanos : limits.attemptNanos;
    }

    // ---- Ending ----

    /** Returns whether this success ends the call. That of an abandoned attempt does not, since a later attempt could still undo the caller's next write. */
    public boolean answered(Attempt<N> attempt) {
        boolean counts = close(attempt);
        if (counts) {
            cancelled();
        }
        return counts;
    }

    /** The call has ended, whatever its attempts do. */
    public void cancelled() {
        state = State.DONE;
        withdraw(main, false);
        withdraw(hedge.open(), false);
        checkInvariants();
    }

    /** As {@link #cancelled}, at the deadline: the open attempts are reported as failed. */
    public void expired(long nowNanos) {
        reportIfOpen(main, nowNanos);
        reportIfOpen(hedge.open(), nowNanos);
        cancelled();
    }

    private void reportIfOpen(@Nullable Attempt<N> attempt, long nowNanos) {
        if (attempt != null && attempt.open) {
            driver.attemptFailed(
                    silence(attempt, "after", nowNanos),
                    attempt.sent && driver.kind().isWrite());
        }
    }

    private Failure silence(Attempt<N> attempt, String preposition, long nowNanos) {
        String unsent = state == State.HELD && attempt == main
                ? "not sent: no answer to a ping"
                : attempt.node.isBackedUp() ? "not sent: behind earlier calls" : "no connection";
        return attempt.node.failure(
                Failure.Kind.SILENT,
                (attempt.sent ? "no answer" : unsent) + " " + preposition + " "
                        + (nowNanos - attempt.startNanos) / 1_000_000 + " ms");
    }

    private void finish() {
        cancelled();
        driver.finish();
    }

    private void withdraw(@Nullable Attempt<N> attempt, boolean tooSlow) {
        if (attempt != null && close(attempt)) {
            driver.withdraw(attempt, tooSlow);
        }
    }

    /** Returns whether it was open. */
    private boolean close(Attempt<N> attempt) {
        boolean wasOpen = attempt.open;
        attempt.open = false;
        if (attempt == hedge.open()) {
            hedge.closed();
        }
        return wasOpen;
    }

    // ---- Failures ----

    /** A failure outside of the attempts, such as that of a request for the ring. The call avoids the node, if there is one. */
    public void hindered(@Nullable N node, boolean wasConnected, Failure failure) {
        lostAt = wasConnected ? node : lostAt;
        history.remember(failure);
        if (node != null) {
            history.avoid(node);
        }
    }

    public void failed(Attempt<N> attempt, Failure failure, long nowNanos) {
        if (!close(attempt)) {
            return;
        }
        if (driver.kind().isRefusedForGoodBy(failure)) {
            note(attempt, failure);
            history.dispelDoubt();
            finish();
        } else if (attempt.isHedge) {
            hedgeFailed(attempt, failure, nowNanos);
        } else {
            mainFailed(attempt, failure, nowNanos);
        }
        checkInvariants();
    }

    private void mainFailed(Attempt<N> attempt, Failure failure, long nowNanos) {
        if (lostToItsHedge(failure)) {
            driver.attemptFailed(failure, false);
        } else {
            note(attempt, failure);
        }
        if (isUnanswered(hedge.open())) {
            // The failure may be the hedge's doing: a compare-and-set is refused if its twin was applied.
            state = State.HEDGE_ONLY;
            undecided = failure;
        } else {
            withdraw(hedge.open(), false);
            goOnAfter(attempt, failure, nowNanos);
        }
    }

    private void hedgeFailed(Attempt<N> attempt, Failure failure, long nowNanos) {
        if (RetryPolicy.isRedirect(failure) && !driver.isGateway(attempt.node)) {
            hedge.redirected();
        }
        boolean possiblyApplied = false;
        if (RetryPolicy.isUnappliedRepetition(failure)) {
            hedge.unapplied();
            driver.attemptFailed(failure, false);
        } else {
            possiblyApplied = note(attempt, failure);
        }
        if (state == State.HEDGE_ONLY) {
            Failure deciding = possiblyApplied ? failure : Objects.requireNonNull(undecided);
            history.remember(deciding);
            goOnAfter(possiblyApplied ? attempt : Objects.requireNonNull(main), deciding, nowNanos);
        }
    }

    /** A coordinator that has seen the hedge takes the first attempt for a repetition too, and leaves it unapplied in the same way. */
    private boolean lostToItsHedge(Failure failure) {
        return hedge.wasMade()
                && !history.isUncertain()
                && allowances.has(Once.NEW_REQUEST_ID)
                && RetryPolicy.isUnappliedRepetition(failure);
    }

    /** Records a failed attempt, and returns whether it may have been applied. */
    private boolean note(Attempt<N> attempt, Failure failure) {
        N node = attempt.node;
        history.remember(failure);
        boolean possiblyApplied = driver.kind().isWrite() && RetryPolicy.possiblyApplied(failure);
        if (possiblyApplied) {
            // Any other node than an owner has passed the write on to a coordinator that the client does not know.
            history.doubt(attempt, failure, driver.isOwner(node) ? node : null);
        }
        driver.attemptFailed(failure, possiblyApplied);
        if (failure.kind() == Failure.Kind.ANSWERED) {
            return possiblyApplied;
        }
        if (!driver.isGateway(node)) {
            history.avoid(node);
            lostAt = attempt.beganConnected && failure.kind() != Failure.Kind.SILENT ? node : lostAt;
        } else if (++gatewayReconnects > MAX_GATEWAY_RECONNECTS) {
            history.avoid(node); // until then, a new connection may lead to another node
        }
        return possiblyApplied;
    }

    /** No attempt is open any more, and the failure of this one decides what follows. */
    private void goOnAfter(Attempt<N> attempt, Failure failure, long nowNanos) {
        if (driver.isLinearizable()
                && !hedge.wasMade()
                && history.possiblyApplied() == 1
                && failure.is("PRECONDITION_FAILED")) {
            // A node refuses a retry only if it has refused an earlier attempt. Of several, another may have succeeded.
            history.dispelDoubt();
        }
        if (lostToItsHedge(failure)) {
            // Neither attempt was applied. Only a first attempt gets a clear answer to its condition.
            allowances.use(Once.NEW_REQUEST_ID);
            driver.renewRequestId();
            history.forgetRefusals();
            dispatch();
            return;
        }
        boolean missedWindow = windows != null
                && windows.failed(
                        RetryPolicy.possiblyApplied(failure), failure.details(), nowNanos - attempt.startNanos);
        if (missedWindow || takesRedirect(failure, nowNanos)) {
            carryOut(Decision.REDIRECT, attempt, failure, nowNanos);
            return;
        }
        if (failure.kind() == Failure.Kind.ANSWERED) {
            answers++;
            if (driver.hasTriedAll()) {
                history.avoidNone(); // the next round asks all nodes again, after the delay
            }
        }
        // A remembered context can outlive what it names, for example when a node came back with older data.
        if (failure.is("CONTEXT_INVALID") && !history.isUncertain() && driver.dropCarriedContext()) {
            dispatch();
            return;
        }
        CallKind kind = driver.kind();
        RetryPolicy.Situation situation = new RetryPolicy.Situation(
                kind.isWrite(),
                kind.repeatsAnywhere(),
                history.isUncertain(),
                answers,
                persistent ? Integer.MAX_VALUE : limits.maxAttempts);
        carryOut(RetryPolicy.decide(situation, failure), attempt, failure, nowNanos);
    }

    /** Whether the next attempt is immediate and free. That is bounded: once for each owner, or else once in the call. */
    private boolean takesRedirect(Failure failure, long nowNanos) {
        boolean mayMove = !history.isUncertain() || driver.kind().repeatsAnywhere();
        N next = mayMove && RetryPolicy.isRedirect(failure) ? driver.best(null, nowNanos) : null;
        boolean first = allowances.has(Once.REDIRECT);
        boolean takes = next != null
                && (driver.isGateway(next) ? first : history.attemptsAt(next) == 0 && (first || driver.isOwner(next)));
        allowances.useIf(takes, Once.REDIRECT);
        return takes;
    }

    private void carryOut(Decision decision, Attempt<N> attempt, Failure failure, long nowNanos) {
        long delayNanos = decision.delayNanos();
        if (failure.kind() == Failure.Kind.ANSWERED && driver.isGateway(attempt.node)) {
            // The next attempt may meet the node that has just refused this one.
            delayNanos = Math.max(delayNanos, RetryPolicy.backoffNanos(answers));
        }
        boundToBoot = decision.next() == RetryPolicy.Next.SAME_BOOT;
        if (decision.next() == RetryPolicy.Next.FAIL
                || nowNanos + delayNanos - deadlineNanos >= 0
                || (decision.costsBudget() && !paysForRetry(failure, nowNanos))) {
            finish();
            return;
        }
        // At random, so that a refused batch does not return all at once.
        long spareNanos = (deadlineNanos - nowNanos - delayNanos) / 2;
        long extraNanos = delayNanos == 0 ? 0 : (long) (driver.random() * Math.min(delayNanos, spareNanos));
        long pauseNanos = Math.max(delayNanos + extraNanos, Math.min(excessNanos(attempt, nowNanos), spareNanos));
        if (pauseNanos > 0) {
            pauseUntil(nowNanos + pauseNanos);
        } else {
            resume();
        }
    }

    /** A node waits only a second for the next window. After a longer one, an earlier repetition would get a time from the future. */
    private long excessNanos(Attempt<N> attempt, long nowNanos) {
        return windows == null || !attempt.sent ? 0 : windows.excessNanos(nowNanos - attempt.sentAtNanos);
    }

    private void resume() {
        N coordinator = history.coordinator();
        if (!boundToBoot) {
            dispatch();
        } else if (coordinator == null) {
            finish();
        } else {
            state = State.RECONNECT;
            driver.awaitGreeting(coordinator);
        }
    }

    /** The process with this id and boot answers at the address of the awaited coordinator. */
    public void greeted(N node, String id, long boot, long nowNanos) {
        if (state != State.RECONNECT) {
            return;
        }
        Failure.Target first = Objects.requireNonNull(history.decisiveFailure()).target();
        if (!first.node().equals(id)) {
            didNotReturn(
                    node.failure(Failure.Kind.NOT_CONNECTED, id + " answers there now, and does not know the request"));
        } else if (first.boot() != boot) {
            didNotReturn(node.failure(Failure.Kind.NOT_CONNECTED, "restarted since, and no longer knows the request"));
        } else {
            send(node, nowNanos);
        }
    }

    public void didNotReturn(Failure failure) {
        if (state == State.RECONNECT) {
            driver.attemptFailed(failure, false);
            finish();
        }
    }

    // ---- The budget ----

    private boolean paysForRetry(Failure failure, long nowNanos) {
        return (failure.kind() == Failure.Kind.LOST
                        && takesFreeMove(boundToBoot ? history.coordinator() : chooseNode(nowNanos), nowNanos))
                || limits.budget.tryRetryAfter(failure.kind());
    }

    private boolean paysForHedge(Attempt<N> from, N to, long nowNanos) {
        if (stalls.isSilent(from, nowNanos)) {
            if (driver.isQuiet(to, nowNanos)) {
                driver.ping(to, nowNanos); // a later tick finds it answering
            } else if (takesFreeMove(to, nowNanos)) {
                return true;
            }
        }
        return limits.budget.tryHedge();
    }

    /**
     * Leaving a lost or silent connection adds no load, so a whole batch may do so (limping.md K6). Leaving a late node costs, since busy nodes are late in
     * turn. A target that is quiet or unconnected gets the attempt only after it has answered.
     */
    private boolean takesFreeMove(@Nullable N to, long nowNanos) {
        boolean fit = to != null && !to.isOverloaded(nowNanos) && !(to.isConnected() && to.isInTrouble(nowNanos));
        return allowances.useIf(fit, Once.FREE_MOVE);
    }

    // ---- Time ----

    /** Call every few milliseconds until the deadline. */
    public void tick(long nowNanos) {
        if (state == State.OPEN && main != null && !main.sent && holds(main, nowNanos)) {
            return; // its node has fallen quiet while it waited in the client
        }
        heard(nowNanos);
        boolean due = nowNanos - dueNanos >= 0 || waitsAtSilentNode(nowNanos);
        switch (state) {
            case DELAY -> {
                if (due) {
                    resume();
                }
            }
            case HELD, OPEN, HEDGE_ONLY -> {
                if (main != null && (due || nowNanos - main.startNanos >= PING_AFTER_NANOS)) {
                    lookAt(main, due, nowNanos);
                }
            }
            case ROUTING, RECONNECT, DONE -> {}
        }
        checkInvariants();
    }

    private boolean waitsAtSilentNode(long nowNanos) {
        return waitNanos > 0 && main != null && main.isUnanswered() && stalls.isSilent(main, nowNanos);
    }

    /** A node that may wait for a change gets one ping in each timeout of an attempt. */
    private boolean checksNode(Attempt<N> attempt, long nowNanos) {
        boolean checks = waitNanos > 0 && attempt.sent && nowNanos - checkedAtNanos >= limits.attemptNanos;
        if (checks) {
            checkedAtNanos = nowNanos;
        }
        return checks;
    }

    private void lookAt(Attempt<N> attempt, boolean due, long nowNanos) {
        // Otherwise the watch of a quiet bucket would ping for ever.
        if (due || driver.kind() != CallKind.LONG_READ || checksNode(attempt, nowNanos)) {
            waitsIfOpen(hedge.open(), nowNanos);
            waitsIfOpen(attempt, nowNanos);
        }
        // Looking after a connection may end it, and its attempts with it.
        boolean unchanged = attempt == main && (attempt.open || state == State.HEDGE_ONLY);
        if (!unchanged || replacesStuckAttempt(attempt, nowNanos)) {
            return;
        }
        Attempt<N> second = hedge.open();
        if (attempt.isUnanswered()) {
            lookAtSent(attempt, due, nowNanos);
        } else if (attempt.open) {
            lookAtUnsent(attempt, due, nowNanos);
        } else if (second != null
                && due
                && (second.node.isInTrouble(nowNanos) || stalls.isStranded(second, nowNanos))) {
            withdraw(second, true);
            hedgeFailed(second, silence(second, "within", nowNanos), nowNanos);
        }
    }

    private void waitsIfOpen(@Nullable Attempt<N> attempt, long nowNanos) {
        if (attempt != null && attempt.open) {
            driver.waits(attempt, nowNanos);
        }
    }

    /** With five owners, the newest attempt of a hedged call can meet a second unfit node while a majority is fit. */
    private boolean replacesStuckAttempt(Attempt<N> attempt, long nowNanos) {
        Attempt<N> newest = attempt.open && hedge.precedesMain() ? attempt : hedge.open();
        // After a final failure of the main attempt, the call only waits to learn its outcome.
        boolean concluded = !attempt.open && undecided != null && !RetryPolicy.mayPass(undecided.publishedReason());
        if (newest == null || concluded || (newest == attempt && !attempt.sent)) {
            return false;
        }
        long waitedNanos = nowNanos - (newest.isHedge ? newest.startNanos : newest.sentAtNanos);
        N better = waitedNanos >= limits.attemptNanos ? stalls.betterThanStalled(newest, nowNanos) : null;
        if (better == null || history.attemptsAt(better) > 0 || !paysForHedge(newest, better, nowNanos)) {
            return false;
        }
        giveUp(newest, nowNanos);
        if (attempt.open) {
            sendHedge(better, nowNanos);
        } else {
            send(better, nowNanos);
        }
        return true;
    }

    /** No node has seen the attempt, so it moves for free. */
    private void lookAtUnsent(Attempt<N> attempt, boolean due, long nowNanos) {
        if (boundToBoot) {
            return;
        }
        N better = driver.betterThan(attempt, nowNanos);
        // If both nodes are merely busy, the call would only lose its place in the queue.
        if (better != null && (!better.isBackedUp() || stalls.isStalled(attempt, better, nowNanos))) {
            withdraw(attempt, false);
            history.moved(better);
            open(better, nowNanos);
        } else if (due && (!attempt.node.isConnected() || attempt.node.isInTrouble(nowNanos))) {
            N other = stalls.otherThan(attempt, patienceNanos(), nowNanos);
            if (other != null) {
                giveUp(attempt, nowNanos);
                send(other, nowNanos);
            }
        }
    }

    private void lookAtSent(Attempt<N> attempt, boolean due, long nowNanos) {
        boolean mayHedge = driver.kind().mayBeHedged() && hedge.isAvailable();
        boolean mayRepeat = due && !mustStay() && isRepeatable(attempt, nowNanos);
        N other = mayHedge || mayRepeat ? stalls.betterThanStalled(attempt, nowNanos) : null;
        if (mayHedge && other != null && paysForHedge(attempt, other, nowNanos)) {
            sendHedge(other, nowNanos);
            return;
        }
        if (repeatsStrandedAttempt(attempt, nowNanos) || !mayRepeat) {
            return;
        }
        boolean silent = driver.silenceNanos(attempt, nowNanos) >= limits.attemptNanos;
        if (other == null) {
            other = silent ? stalls.otherThan(attempt, patienceNanos(), nowNanos) : secondOpinion(attempt, nowNanos);
        }
        if (other == null || !paysForHedge(attempt, other, nowNanos)) {
            return;
        }
        allowances.use(Once.SECOND_OPINION);
        if (mayHedge && !silent) {
            sendHedge(other, nowNanos);
        } else {
            giveUp(attempt, nowNanos);
            send(other, nowNanos);
        }
    }

    /** The event loop of the key, or a replica, may hang while the node's stream answers. A prompt pong shows that the line is not the cause. */
    private @Nullable N secondOpinion(Attempt<N> attempt, long nowNanos) {
        long overdueNanos = attempt.sentAtNanos
                + patienceNanos()
                + waitNanos
                + attempt.extraNanos
                + Math.max(attempt.node.roundTripNanos(), windows == null ? 0 : windows.waitNanos());
        // Any other node would forward a linearizable write to the same coordinator.
        if ((driver.kind().writesOneKey() && driver.isLinearizable())
                || !hedge.isAvailable()
                || !allowances.has(Once.SECOND_OPINION)
                || nowNanos - overdueNanos < 0
                || !driver.isPromptAt(attempt, overdueNanos, nowNanos)) {
            return null;
        }
        N other = driver.best(attempt.node, nowNanos);
        boolean fit =
                other != null && history.attemptsAt(other) == 0 && !other.isInTrouble(nowNanos) && !other.isBackedUp();
        return fit ? other : null;
    }

    /** This needs no budget, because new connections have a backoff of their own. */
    private boolean repeatsStrandedAttempt(Attempt<N> attempt, long nowNanos) {
        CallKind kind = driver.kind();
        Attempt<N> second = hedge.open();
        if (!stalls.isStranded(attempt, nowNanos)
                || !kind.mayAbandon()
                || (hedge.isUnapplied() && kind != CallKind.LEASE)
                || !isRepeatable(attempt, nowNanos)
                || (second != null && !stalls.isSilent(second, nowNanos))
                || attempt.node.isOverloaded(nowNanos)) {
            return false;
        }
        giveUp(attempt, nowNanos);
        dispatch();
        return true;
    }

    /** A repetition of a write cannot be applied before the first attempt's window is over. */
    private boolean isRepeatable(Attempt<N> attempt, long nowNanos) {
        long windowNanos =
                windows == null ? 0 : Math.min(windows.waitNanos(), (deadlineNanos - attempt.sentAtNanos) / 3);
        return driver.kind().mayBeHedged() || nowNanos - attempt.sentAtNanos >= limits.attemptNanos + windowNanos;
    }

    /** Once a hedge has found another version, other owners could only confirm the write, whereas its own node may still decide it. */
    private boolean mustStay() {
        CallKind kind = driver.kind();
        return !kind.mayAbandon()
                || (kind.isWrite() && (hedge.open() != null || (hedge.isUnapplied() && kind != CallKind.LEASE)));
    }

    private void giveUp(Attempt<N> attempt, long nowNanos) {
        withdraw(attempt, true);
        Failure silence = silence(attempt, "within", nowNanos);
        boolean possiblyApplied = attempt.sent && driver.kind().isWrite();
        if (possiblyApplied) {
            history.doubt(attempt, silence, null);
        }
        driver.attemptFailed(silence, possiblyApplied);
    }

    // ---- Invariants ----

    private void checkInvariants() {
        boolean mainOpen = main != null && main.open;
        boolean hedgeOpen = hedge.open() != null;
        boolean holds = switch (state) {
            case ROUTING -> !mainOpen;
            case HELD -> mainOpen && !isUnanswered(main);
            case OPEN -> mainOpen;
            case HEDGE_ONLY -> !mainOpen && isUnanswered(hedge.open()) && undecided != null;
            case RECONNECT, DELAY, DONE -> !mainOpen && !hedgeOpen;
        };
        if (!holds) {
            throw new IllegalStateException("a call is " + state + " with " + (mainOpen ? "an" : "no")
                    + " open main attempt and " + (hedgeOpen ? "an" : "no") + " open hedge");
        }
    }
}
