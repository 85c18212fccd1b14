package dev.quorate.sdk;

import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.transport.Exchange;
import dev.quorate.sdk.transport.Failure;
import dev.quorate.sdk.transport.NodeLag;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of a call that waits at a node. After 10 ms a quiet node is pinged. If the node is late or asks for no keys, an unsent call moves, and a sent one
 * is hedged where that is safe. After the attempt timeout, a get or a query is hedged at any node, and another call that may be repeated anywhere gives its attempt up.
 * So does a hedge at a node that is late or asks for no keys. Confined to the client's loop.
 */
final class SlowAttempts {
    private final Engine engine;
    private final NodeChoice choice;
    private final Gateways gateways;
    private final RetryBudget budget;
    private final long attemptNanos;

    SlowAttempts(Engine engine, Cluster cluster, RetryBudget budget, Duration attemptTimeout) {
        this.engine = engine;
        this.choice = cluster.choice();
        this.gateways = cluster.gateways();
        this.budget = budget;
        this.attemptNanos = attemptTimeout.toNanos();
    }

    long patienceNanos(Call<?> call) {
        return attemptNanos << call.rounds;
    }

    /** Is called at each sweep for a call with an open attempt. */
    void look(Call<?> call, long nowNanos) {
        Node node = call.node;
        boolean overdue = nowNanos - call.overdueAtNanos >= 0;
        if (node == null || (!overdue && nowNanos - call.attemptStartNanos < NodeLag.PING_AFTER_NANOS)) {
            return;
        }
        Hedge hedge = call.hedge;
        // A page of a scan takes long at a healthy node too, and a watch of a quiet bucket would ping for ever.
        if (overdue || !call.kind().takesLong()) {
            if (hedge != null) {
                waits(hedge, hedge.node, hedge.startNanos, nowNanos);
            }
            if (call.stage == Call.Stage.NODE) {
                waits(call, node, call.attemptStartNanos, nowNanos);
            }
        }
        if (replacesStuckAttempt(call, node, nowNanos)) {
            return;
        }
        if (call.stage == Call.Stage.NODE) {
            if (!leavesUnfitNode(call, node, nowNanos) && overdue && !hedgesOverdueRead(call, node, nowNanos)) {
                giveUpIfSafe(call, node, nowNanos);
            }
        } else if (hedge != null && overdue && hedge.node.isInTrouble(nowNanos)) {
            engine.hedgeFailed(call, hedge.node, giveUp(hedge, hedge.node, hedge.startNanos, nowNanos));
        }
    }

    private void waits(Exchange attempt, Node node, long sinceNanos, long nowNanos) {
        node.connection.lag().waits(attempt, sinceNanos, nowNanos);
        gateways.leaveIfUnfit(node, nowNanos);
    }

    /** With five owners, the newest attempt of a hedged call can meet a second unfit node while a majority is fit. */
    private boolean replacesStuckAttempt(Call<?> call, Node node, long nowNanos) {
        boolean ownIsOpen = call.stage == Call.Stage.NODE;
        if (ownIsOpen && call.followsHedge) {
            Node better = call.wasSent() ? replacement(call, node, call.sentAtNanos(), nowNanos) : null;
            if (better != null) {
                giveUpAsUnknown(call, call, node, call.attemptStartNanos, nowNanos);
                engine.send(call, better);
            }
            return better != null;
        }
        Hedge hedge = call.hedge;
        // After a final failure of the other attempt, the call only waits to learn its outcome.
        boolean concluded =
                !ownIsOpen && call.undecided != null && !RetryPolicy.mayPass(RetryPolicy.reason(call.undecided));
        if (hedge == null || concluded) {
            return false;
        }
        Node better = replacement(call, hedge.node, hedge.startNanos, nowNanos);
        if (better == null) {
            return false;
        }
        call.hedge = null;
        giveUpAsUnknown(call, hedge, hedge.node, hedge.startNanos, nowNanos);
        if (ownIsOpen) {
            call.overdueAtNanos = nowNanos + patienceNanos(call);
            engine.hedge(call, better, nowNanos);
        } else {
            engine.send(call, better);
        }
        return true;
    }

    /** The untried node that takes the place of this one, paid from the budget; null if the attempt stays. */
    private @Nullable Node replacement(Call<?> call, Node node, long sinceNanos, long nowNanos) {
        Node better = nowNanos - sinceNanos >= attemptNanos ? choice.betterFor(call, node, nowNanos) : null;
        return better != null && call.triesAt(better) == 0 && budget.tryHedge() ? better : null;
    }

    private boolean leavesUnfitNode(Call<?> call, Node node, long nowNanos) {
        boolean sent = call.wasSent();
        boolean mayLeave = sent ? call.mayBeHedged() && !call.hedgeSpent : !call.resumesAtSameBoot;
        Node better = mayLeave ? choice.betterFor(call, node, nowNanos) : null;
        if (better == null) {
            return false;
        }
        if (!sent) {
            // No node has seen it, so it is still the same attempt.
            node.connection.forget(call);
            engine.queue(call, better);
            return true;
        }
        return hedge(call, better, nowNanos);
    }

    /** A healthy coordinator may wait for a replica that hangs, while another one would choose other replicas. */
    private boolean hedgesOverdueRead(Call<?> call, Node node, long nowNanos) {
        if (call.isWrite()
                || call.kind().takesLong()
                || !call.wasSent()
                || !call.mayBeHedged()
                || call.hedgeSpent
                || nowNanos - node.connection.lastReceivedNanos() >= attemptNanos) {
            return false;
        }
        Node other = choice.nextExcept(call, node, nowNanos);
        return other != null
                && call.triesAt(other) == 0
                && !other.isInTrouble(nowNanos)
                && !other.connection.isBackedUp()
                && hedge(call, other, nowNanos);
    }

    private boolean hedge(Call<?> call, Node better, long nowNanos) {
        if (!budget.tryHedge()) {
            return false;
        }
        call.overdueAtNanos = nowNanos + patienceNanos(call);
        engine.hedge(call, better, nowNanos);
        return true;
    }

    private void giveUpIfSafe(Call<?> call, Node node, long nowNanos) {
        boolean sent = call.wasSent();
        if (sent ? mustStay(call) : call.resumesAtSameBoot) {
            return;
        }
        long waitNanos = call.windows == null
                ? 0
                : Math.min(call.windows.waitNanos(), (call.deadlineNanos - call.sentAtNanos()) / 3);
        long dueNanos = call.sentAtNanos() + attemptNanos + waitNanos;
        if (sent && call.isWrite() && nowNanos - dueNanos < 0) {
            // A slow first attempt could undo the caller's next write, so the time before it was sent does not count.
            call.overdueAtNanos = dueNanos;
            return;
        }
        Node other = otherThan(node, call, nowNanos);
        boolean answers = nowNanos - node.connection.lastReceivedNanos() < attemptNanos;
        // If both nodes are merely overloaded, the call would only lose its place in the queue.
        // A linearizable call would be forwarded back to the node that it has left.
        if (other == null
                || (answers && (other.connection.isBackedUp() || call.type() == BucketType.LINEARIZABLE))
                || (sent && !budget.tryRetry())) {
            call.overdueAtNanos = nowNanos + patienceNanos(call);
            return;
        }
        giveUpAsUnknown(call, call, node, call.attemptStartNanos, nowNanos);
        engine.send(call, other);
    }

    private void giveUpAsUnknown(Call<?> call, Exchange attempt, Node node, long sinceNanos, long nowNanos) {
        boolean sent = attempt.wasSent();
        Failure silence = giveUp(attempt, node, sinceNanos, nowNanos);
        if (sent && call.isWrite() && call.uncertain == null) {
            call.uncertain = silence;
        }
        engine.observer()
                .attemptFailed(
                        call,
                        new QuorateException.Attempt(
                                silence.node(), silence.address(), silence.text(), sent && call.isWrite()));
    }

    /**
     * TCP delivers a write or breaks, so sending it again on the same stream would change nothing. Another owner can only confirm a linearizable write that names
     * no version, whereas its own node may still decide it. The same holds once a hedge has found another version, except for a lease, which reads its key after
     * an unknown outcome and has no time to lose.
     */
    private static boolean mustStay(Call<?> call) {
        if (!call.isWrite()) {
            return false;
        }
        return call.type() == BucketType.LINEARIZABLE
                ? !call.mayBeHedged() || call.hedge != null || (call.hedgeUnapplied && call.demand != TypeDemand.LEASE)
                : !call.allowsDuplicates();
    }

    private static Failure giveUp(Exchange attempt, Node node, long sinceNanos, long nowNanos) {
        String text = (attempt.wasSent() ? "no answer within %s ms" : "no connection within %s ms")
                .formatted((nowNanos - sinceNanos) / 1_000_000);
        node.connection.giveUp(attempt, nowNanos);
        return Failure.local(
                Failure.Kind.SILENT, node.idOrGreeted(), node.connection.address(), node.connection.boot(), text, null);
    }

    /**
     * A node worth leaving this one for; null if there is none. When all have been tried, the call goes round again with twice the patience, since a node that
     * has not answered may be stuck, or merely slower than the patience was long.
     */
    private @Nullable Node otherThan(Node node, Call<?> call, long nowNanos) {
        Node other = choice.nextExcept(call, node, nowNanos);
        if (other == null || other.isInTrouble(nowNanos) || call.triesAt(other) > 0) {
            call.unreached = List.of();
            call.doublePatience();
            other = choice.nextExcept(call, node, nowNanos);
        }
        if (other == null || other.isInTrouble(nowNanos)) {
            return null;
        }
        boolean late = other.isConnected()
                && OwnerOrder.isLate(
                        other.connection.lag().check(nowNanos),
                        node.connection.lag().check(nowNanos));
        return late ? null : other;
    }
}
