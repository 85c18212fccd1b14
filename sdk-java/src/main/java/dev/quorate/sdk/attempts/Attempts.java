package dev.quorate.sdk.attempts;

import dev.quorate.sdk.attempts.RetryPolicy.Decision;
import dev.quorate.sdk.routing.OwnerOrder;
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
 * OPEN        tick     the node is unfit, and a hedge is safe       send a hedge   OPEN
 * OPEN        tick     overdue or stranded, and safe to give up     as for send    HELD, OPEN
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
 * @param <N> a node
 */
public final class Attempts<N extends Target> {
    /** A call that has waited so long, with nothing from its node for as long, causes a ping. */
    public static final long PING_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A connection that has brought nothing for so long, not even a pong, is silent and not merely late. */
    public static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For so long, an answer shows that a node is alive, or that it is overloaded. */
    public static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_ROUNDS = 8;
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
     * @param attemptNanos how long an attempt may take before another node is asked
     * @param maxAttempts the number of answered attempts that ends a call
     */
    public record Limits(RetryBudget budget, long attemptNanos, int maxAttempts) {}

    private final Driver<N> driver;
    private final Limits limits;
    private final long deadlineNanos;
    private final AttemptHistory<N> history = new AttemptHistory<>();

    private State state = State.ROUTING;

    /** The newest attempt that is no hedge, also after its end. */
    private @Nullable Attempt<N> main;

    /** Null unless one is open. */
    private @Nullable Attempt<N> hedge;

    private @Nullable AttemptWindows windows;

    /** In HEDGE_ONLY, the failure of the main attempt. */
    private @Nullable Failure undecided;

    /** The last node whose established connection has broken under the call. */
    private @Nullable N lostAt;

    /** When the pause ends, or the attempt is overdue. */
    private long dueNanos;

    /** Times that all nodes have been tried in vain. */
    private int rounds;

    private int answers;
    private int gatewayReconnects;
    private boolean persistent;
    private boolean boundToBoot;
    private boolean hedged;

    /** Whether the main attempt is newer than the last hedge. */
    private boolean followsHedge;

    /** Whether the main attempt's hedge has found another version, so that only the main attempt can tell the outcome. */
    private boolean hedgeUnapplied;

    // What a call may do once. A hedge does not count if an owner has redirected it.
    private boolean hedgeSpent;
    private boolean redirected;
    private boolean movedForFree;
    private boolean reconnected;
    private boolean requestIdRenewed;

    public Attempts(Driver<N> driver, Limits limits, long deadlineNanos) {
        this.driver = driver;
        this.limits = limits;
        this.deadlineNanos = deadlineNanos;
    }

    // ---- Before the first attempt ----

    /** The call is one step of a longer work, and is tried until its deadline, not only a few times. */
    public void persist() {
        persistent = true;
    }

    public void doublePatience() {
        rounds = Math.min(MAX_ROUNDS, rounds + 1);
    }

    /** As patient with nodes as an earlier call for the same purpose had become. */
    public void continueFrom(Attempts<N> earlier) {
        rounds = earlier.rounds;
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
        return history.possiblyApplied() + (isUnanswered(main) && isUnanswered(hedge) ? 1 : 0);
    }

    /** Whether the outcome would be unknown if the call ended now. */
    public boolean mayHaveBeenApplied() {
        return history.isUncertain() || (driver.kind().isWrite() && (isUnanswered(main) || isUnanswered(hedge)));
    }

    private static boolean isUnanswered(@Nullable Attempt<?> attempt) {
        return attempt != null && attempt.isUnanswered();
    }

    // ---- Sending ----

    /** Null if no node is left. A broken connection is opened again once, since a NAT gateway may have forgotten that of a healthy node. */
    public @Nullable N chooseNode(long nowNanos) {
        N best = driver.best(null, nowNanos);
        if (best != null || lostAt == null || reconnected) {
            return best;
        }
        reconnected = true;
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
    }

    private void open(N node, long nowNanos) {
        Attempt<N> attempt = new Attempt<>(node, false, nowNanos);
        main = attempt;
        hedgeUnapplied = false;
        followsHedge = hedged;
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
        return !boundToBoot && (movedForFree || driver.kind().suffersFromSilence());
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
    }

    /** The attempt is leaving the client. */
    public void sent(Attempt<N> attempt, long nowNanos) {
        attempt.sent = true;
        attempt.sentAtNanos = nowNanos;
    }

    /** For a write of a latest value or a set that is leaving; see {@link AttemptWindows#next}. */
    public AttemptWindows.Window nextWindow(long nodeMillis, long backlogMillis) {
        windows = windows == null ? new AttemptWindows() : windows;
        return windows.next(nodeMillis, backlogMillis);
    }

    private void sendHedge(N node, long nowNanos) {
        driver.retried();
        history.hedged(node);
        hedged = true;
        hedgeSpent = true;
        followsHedge = false;
        dueNanos = nowNanos + patienceNanos();
        Attempt<N> attempt = new Attempt<>(node, true, nowNanos);
        hedge = attempt;
        driver.send(attempt);
    }

    /** The node has turned out to be wrong for this call, so the attempts that are still unsent leave it. */
    public void ruledOut(N node) {
        if (hedge != null && hedge.node == node && !hedge.sent) {
            withdraw(hedge, false);
        }
        if (main != null && main.open && main.node == node && !main.sent) {
            withdraw(main, false);
            dispatch();
        }
    }

    private void dispatch() {
        state = State.ROUTING;
        driver.dispatch();
    }

    private long patienceNanos() {
        return limits.attemptNanos << rounds;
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
        withdraw(hedge, false);
    }

    /** As {@link #cancelled}, at the deadline: the open attempts are reported as failed. */
    public void expired(long nowNanos) {
        reportIfOpen(main, nowNanos);
        reportIfOpen(hedge, nowNanos);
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
        String unsent = state == State.HELD && attempt == main ? "not sent: no answer to a ping" : "no connection";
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
        if (attempt == hedge) {
            hedge = null;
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
        if (attempt.isHedge) {
            hedgeFailed(attempt, failure, nowNanos);
            return;
        }
        if (lostToItsHedge(failure)) {
            driver.attemptFailed(failure, false);
        } else {
            note(attempt, failure);
        }
        if (isUnanswered(hedge)) {
            // The failure may be the hedge's doing: a compare-and-set is refused if its twin was applied.
            state = State.HEDGE_ONLY;
            undecided = failure;
        } else {
            withdraw(hedge, false);
            goOnAfter(attempt, failure, nowNanos);
        }
    }

    private void hedgeFailed(Attempt<N> attempt, Failure failure, long nowNanos) {
        hedgeSpent = !RetryPolicy.isRedirect(failure) || driver.isGateway(attempt.node);
        boolean possiblyApplied = false;
        if (RetryPolicy.isUnappliedRepetition(failure)) {
            hedgeUnapplied = true;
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
        return hedged && !history.isUncertain() && !requestIdRenewed && RetryPolicy.isUnappliedRepetition(failure);
    }

    /** Records a failed attempt, and returns whether it may have been applied. */
    private boolean note(Attempt<N> attempt, Failure failure) {
        N node = attempt.node;
        history.remember(failure);
        boolean possiblyApplied = driver.kind().isWrite() && RetryPolicy.possiblyApplied(failure);
        if (possiblyApplied) {
            // Any other node than an owner has passed the write on to a coordinator that the client does not know.
            history.doubt(failure, driver.isOwner(node) ? node : null);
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
        if (driver.isLinearizable() && !hedged && history.possiblyApplied() == 1 && failure.is("PRECONDITION_FAILED")) {
            // A node refuses a retry only if it has refused an earlier attempt. Of several, another may have succeeded.
            history.dispelDoubt();
        }
        if (lostToItsHedge(failure)) {
            // Neither attempt was applied. Only a first attempt gets a clear answer to its condition.
            requestIdRenewed = true;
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
        boolean takes = next != null
                && (driver.isGateway(next)
                        ? !redirected
                        : history.attemptsAt(next) == 0 && (!redirected || driver.isOwner(next)));
        redirected |= takes;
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
        } else if (delayNanos > 0) {
            pauseUntil(nowNanos + delayNanos);
        } else {
            resume();
        }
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
        if (isSilent(from, nowNanos)) {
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
        boolean takes = !movedForFree
                && to != null
                && !to.isOverloaded(nowNanos)
                && !(to.isConnected() && to.isInTrouble(nowNanos));
        movedForFree |= takes;
        return takes;
    }

    private boolean isSilent(Attempt<N> attempt, long nowNanos) {
        return driver.silenceNanos(attempt, nowNanos) >= SILENT_NANOS;
    }

    // ---- Time ----

    /** Call every few milliseconds until the deadline. */
    public void tick(long nowNanos) {
        if (state == State.OPEN && main != null && !main.sent && holds(main, nowNanos)) {
            return; // its node has fallen quiet while it waited in the client
        }
        heard(nowNanos);
        boolean due = nowNanos - dueNanos >= 0;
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
    }

    private void lookAt(Attempt<N> attempt, boolean overdue, long nowNanos) {
        // Otherwise the watch of a quiet bucket would ping for ever.
        if (overdue || driver.kind() != CallKind.LONG_READ) {
            if (hedge != null) {
                driver.waits(hedge, nowNanos);
            }
            if (attempt.open) {
                driver.waits(attempt, nowNanos);
            }
        }
        // Looking after a connection may end it, and its attempts with it.
        boolean unchanged = attempt == main && (attempt.open || state == State.HEDGE_ONLY);
        if (!unchanged || replacesStuckAttempt(attempt, nowNanos)) {
            return;
        }
        Attempt<N> second = hedge;
        if (attempt.open) {
            boolean acted = leavesUnfitNode(attempt, nowNanos) || repeatsStrandedAttempt(attempt, nowNanos);
            if (!acted && overdue && !hedgesOverdueRead(attempt, nowNanos)) {
                giveUpIfSafe(attempt, nowNanos);
            }
        } else if (second != null && overdue && (second.node.isInTrouble(nowNanos) || isStranded(second, nowNanos))) {
            withdraw(second, true);
            hedgeFailed(second, silence(second, "within", nowNanos), nowNanos);
        }
    }

    /** With five owners, the newest attempt of a hedged call can meet a second unfit node while a majority is fit. */
    private boolean replacesStuckAttempt(Attempt<N> attempt, long nowNanos) {
        Attempt<N> newest = attempt.open && followsHedge ? attempt : hedge;
        // After a final failure of the main attempt, the call only waits to learn its outcome.
        boolean concluded = !attempt.open && undecided != null && !RetryPolicy.mayPass(undecided.publishedReason());
        if (newest == null || concluded || (newest == attempt && !attempt.sent)) {
            return false;
        }
        long waitedNanos = nowNanos - (newest.isHedge ? newest.startNanos : newest.sentAtNanos);
        N better = waitedNanos >= limits.attemptNanos ? driver.betterThan(newest, nowNanos) : null;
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

    private boolean leavesUnfitNode(Attempt<N> attempt, long nowNanos) {
        boolean mayLeave = attempt.sent ? driver.kind().mayBeHedged() && !hedgeSpent : !boundToBoot;
        N better = mayLeave ? driver.betterThan(attempt, nowNanos) : null;
        if (better == null) {
            return false;
        }
        if (attempt.sent) {
            return hedges(attempt, better, nowNanos);
        }
        withdraw(attempt, false);
        history.moved(better);
        open(better, nowNanos);
        return true;
    }

    /** This needs no budget, because new connections have a backoff of their own. */
    private boolean repeatsStrandedAttempt(Attempt<N> attempt, long nowNanos) {
        CallKind kind = driver.kind();
        if (!isStranded(attempt, nowNanos)
                || !kind.mayAbandon()
                || (hedgeUnapplied && kind != CallKind.LEASE)
                || (!kind.mayBeHedged() && nowNanos - repeatableFromNanos(attempt) < 0)
                || (hedge != null && !isSilent(hedge, nowNanos))
                || attempt.node.isOverloaded(nowNanos)) {
            return false;
        }
        giveUp(attempt, nowNanos);
        dispatch();
        return true;
    }

    /** Whether its address answers on a new connection, while its own stays silent. */
    private boolean isStranded(Attempt<N> attempt, long nowNanos) {
        return attempt.sent && driver.isOnFormerConnection(attempt) && isSilent(attempt, nowNanos);
    }

    /** A healthy coordinator may wait for a replica that hangs, while another one would choose other replicas. */
    private boolean hedgesOverdueRead(Attempt<N> attempt, long nowNanos) {
        if (driver.kind() != CallKind.READ || !attempt.sent || hedgeSpent || !answers(attempt.node, nowNanos)) {
            return false;
        }
        N other = driver.best(attempt.node, nowNanos);
        return other != null
                && history.attemptsAt(other) == 0
                && !other.isInTrouble(nowNanos)
                && !other.isBackedUp()
                && hedges(attempt, other, nowNanos);
    }

    private boolean hedges(Attempt<N> attempt, N better, long nowNanos) {
        boolean paid = paysForHedge(attempt, better, nowNanos);
        if (paid) {
            sendHedge(better, nowNanos);
        }
        return paid;
    }

    private boolean answers(N node, long nowNanos) {
        return nowNanos - node.heardAtNanos() < limits.attemptNanos;
    }

    private void giveUpIfSafe(Attempt<N> attempt, long nowNanos) {
        if (attempt.sent ? mustStay() : boundToBoot) {
            return;
        }
        if (attempt.sent && driver.kind().isWrite() && nowNanos - repeatableFromNanos(attempt) < 0) {
            dueNanos = repeatableFromNanos(attempt);
            return;
        }
        N other = otherThan(attempt.node, nowNanos);
        dueNanos = nowNanos + patienceNanos();
        // If both nodes are merely overloaded, the call would only lose its place in the queue.
        // A linearizable call would be forwarded back to the node that it has left.
        if (other == null || (answers(attempt.node, nowNanos) && (other.isBackedUp() || driver.isLinearizable()))) {
            return;
        }
        long untilSilentNanos = SILENT_NANOS - driver.silenceNanos(attempt, nowNanos);
        if (!attempt.sent || (untilSilentNanos <= 0 && takesFreeMove(other, nowNanos)) || limits.budget.tryRetry()) {
            giveUp(attempt, nowNanos);
            send(other, nowNanos);
        } else if (untilSilentNanos > 0 && !movedForFree) {
            dueNanos = nowNanos + Math.min(patienceNanos(), untilSilentNanos);
        }
    }

    /** A slow first attempt of a write could undo the caller's next one, so the time before it was sent does not count. */
    private long repeatableFromNanos(Attempt<N> attempt) {
        long waitNanos = windows == null ? 0 : Math.min(windows.waitNanos(), (deadlineNanos - attempt.sentAtNanos) / 3);
        return attempt.sentAtNanos + limits.attemptNanos + waitNanos;
    }

    /** Once a hedge has found another version, other owners could only confirm the write, whereas its own node may still decide it. */
    private boolean mustStay() {
        CallKind kind = driver.kind();
        return !kind.mayAbandon() || (kind.isWrite() && (hedge != null || (hedgeUnapplied && kind != CallKind.LEASE)));
    }

    private void giveUp(Attempt<N> attempt, long nowNanos) {
        withdraw(attempt, true);
        Failure silence = silence(attempt, "within", nowNanos);
        boolean possiblyApplied = attempt.sent && driver.kind().isWrite();
        if (possiblyApplied) {
            history.doubt(silence, null);
        }
        driver.attemptFailed(silence, possiblyApplied);
    }

    /**
     * A node worth leaving this one for; null if there is none. When all have been tried, the call goes round again with twice the patience, since a node that
     * has not answered may be stuck, or merely slower than the patience was long.
     */
    private @Nullable N otherThan(N node, long nowNanos) {
        N other = driver.best(node, nowNanos);
        if (other == null || other.isInTrouble(nowNanos) || history.attemptsAt(other) > 0) {
            history.avoidNone();
            doublePatience();
            other = driver.best(node, nowNanos);
        }
        if (other == null || other.isInTrouble(nowNanos)) {
            return null;
        }
        return other.isConnected() && OwnerOrder.isLate(other.lagNanos(nowNanos), node.lagNanos(nowNanos))
                ? null
                : other;
    }
}
