package dev.quorate.simulation.workload;

import dev.quorate.core.Router;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.simulation.world.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link RoutedClient} with all its attempts. It goes to the best owner, moves on after a refusal, and is hedged or repeated as far as
 * its {@link CallKind} allows (limping.md K4, K6). Its caller learns one outcome: an answer, a refusal of every attempt, or nothing.
 */
final class RoutedCall {
    private static final long MILLI = 1_000_000;

    static final long TIMEOUT_NANOS = 2_000 * MILLI;

    /** A write with windows, or the hedge of another call, goes to another owner after so long at a late one. */
    private static final long PATIENCE_NANOS = 500 * MILLI;

    private static final long BACKOFF_NANOS = 50 * MILLI;

    /** So many attempts that have missed their windows are repeated at once. */
    private static final int FREE_MISSES = 6;

    /** After these, the next untried owner is asked at once. */
    private static final Set<Failure.Kind> MOVING =
            EnumSet.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE, Failure.Kind.NODE_DRAINING, Failure.Kind.NODE_STARTING);

    /** After these, another attempt would end the same way. */
    private static final Set<Failure.Kind> FINAL =
            EnumSet.of(Failure.Kind.PRECONDITION_FAILED, Failure.Kind.OUTCOME_UNKNOWN);

    /** Gives one attempt to a node. */
    interface Request {
        CompletionStage<Result<ClientAnswer>> send(
                Router router, int attempt, @Nullable AttemptWindow window, Duration timeout);
    }

    /** The call at one node. */
    static final class Attempt {
        final int node;
        final long sentNanos;
        private final long boot;
        private boolean open = true;
        private boolean refused;
        private long untilMillis;
        private String ending = "is open";

        private Attempt(int node, long sentNanos, long boot) {
            this.node = node;
            this.sentNanos = sentNanos;
            this.boot = boot;
        }

        @Override
        public String toString() {
            return "n" + node + " at " + sentNanos / 1_000 + "us " + ending;
        }
    }

    final Key key;
    final CallKind kind;
    final long startNanos;
    final List<Integer> owners;
    final List<Attempt> attempts = new ArrayList<>();

    private final RoutedClient client;
    private final Request request;
    private final Consumer<RoutedCall> then;
    private @Nullable ClientAnswer answer;
    private Failure refusal = Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    // The first attempt that has ended with an unknown outcome.
    private @Nullable Attempt unknown;
    private boolean concluded;
    private boolean hedged;
    private boolean over;
    private long endNanos;
    private long neededMillis;
    private int windowsMissed;
    private long windowNanos = PATIENCE_NANOS;

    RoutedCall(RoutedClient client, Key key, CallKind kind, Request request, Consumer<RoutedCall> then) {
        this.client = client;
        this.key = key;
        this.kind = kind;
        this.request = request;
        this.then = then;
        this.startNanos = client.world.now();
        this.owners = client.cluster.owners(key).stream().map(NodeId::number).toList();
    }

    /** Null if the call has failed. */
    @Nullable
    ClientAnswer answer() {
        return answer;
    }

    /** What the caller knows; null if the call may have been applied or not. */
    @Nullable
    Result<ClientAnswer> outcome() {
        if (answer != null) {
            return Result.of(answer);
        }
        return unknown == null ? Result.failed(refusal) : null;
    }

    /** Whether a node has answered it or found its condition unmet. */
    boolean isServed() {
        return answer != null || unknown == null && refusal.kind() == Failure.Kind.PRECONDITION_FAILED;
    }

    private int attemptsInDoubt() {
        return (int) attempts.stream().filter(attempt -> !attempt.refused).count();
    }

    long endNanos() {
        return endNanos;
    }

    /** Makes the next attempt, or ends the call if there can be none. */
    void proceed() {
        if (leftNanos() <= 0) {
            end();
        } else if (unknown != null && kind == CallKind.BOUND_TO_BOOT) {
            if (bootOf(unknown.node) == unknown.boot) {
                send(unknown.node);
            } else {
                end();
            }
        } else {
            send(best());
        }
    }

    /** Call every few milliseconds. Pings silent nodes, and hedges once. */
    void look() {
        for (Attempt waiting : attempts.stream().filter(attempt -> attempt.open).toList()) {
            client.watchOf(waiting.node).awaitedSince(waiting.sentNanos);
            boolean overdue = kind == CallKind.WINDOWED && client.world.now() - waiting.sentNanos >= PATIENCE_NANOS;
            if (!hedged && !concluded && leftNanos() > 0 && (overdue || mayHedge())) {
                hedgeIfWorthIt(waiting.node);
            } else if (isStuckHedge(waiting) && isWorthLeaving(waiting.node)) {
                client.counts.met("routed_hedges_given_up");
                waiting.open = false;
                waiting.ending = "was given up";
                unknown = unknown == null ? waiting : unknown;
                send(best());
            }
        }
    }

    /** With five owners, the hedge may meet a second sick node while a majority is still fit. */
    private boolean isStuckHedge(Attempt waiting) {
        return hedged
                && !concluded
                && leftNanos() > 0
                && mayHedge()
                && waiting == attempts.get(attempts.size() - 1)
                && client.world.now() - waiting.sentNanos >= PATIENCE_NANOS;
    }

    private void hedgeIfWorthIt(int waiting) {
        if (isWorthLeaving(waiting)) {
            hedged = true;
            client.counts.met(kind == CallKind.READ ? "routed_reads_hedged" : "routed_writes_hedged");
            send(best());
        }
    }

    private boolean isWorthLeaving(int waiting) {
        int other = best();
        List<OwnerOrder.Owner> standings = standings(owners);
        return triesAt(other) == 0
                && OwnerOrder.isWorthHedging(
                        standings.get(owners.indexOf(waiting)), standings.get(owners.indexOf(other)), standings);
    }

    /** Without a connection to any owner, the attempt at the best one is refused. */
    private int best() {
        List<Integer> connected = owners.stream()
                .filter(owner -> client.cluster.process(owner) != null)
                .toList();
        List<Integer> known = connected.isEmpty() ? owners : connected;
        // All owners are in one datacenter, so the type of the bucket does not matter.
        return known.get(OwnerOrder.order(standings(known), OwnerOrder.draw(key.bytes()), false)
                .get(0));
    }

    private List<OwnerOrder.Owner> standings(List<Integer> nodes) {
        return nodes.stream()
                .map(node -> client.watchOf(node).standing(triesAt(node)))
                .toList();
    }

    private int triesAt(int node) {
        return (int) attempts.stream().filter(attempt -> attempt.node == node).count();
    }

    /** Whether the call may go to a second owner while its first attempt is open. Any other write could be applied twice (limping.md K6). */
    private boolean mayHedge() {
        return kind == CallKind.READ || kind == CallKind.CONDITIONAL;
    }

    private void send(int node) {
        // A number above 1 tells the coordinator that the write may have been applied already.
        int number = 1 + attemptsInDoubt();
        Duration timeout = Duration.ofNanos(leftNanos());
        Attempt attempt = new Attempt(node, client.world.now(), bootOf(node));
        AttemptWindow window = kind == CallKind.WINDOWED ? windowOf(attempt) : null;
        attempts.add(attempt);
        client.channel.call(
                client.cluster,
                node,
                timeout.toNanos(),
                process -> client.standstills.refuses(process, kind != CallKind.READ, timeout)
                        ? CompletableFuture.completedStage(Result.failed(Failure.of(Failure.Kind.OVERLOADED)))
                        : request.send(process.router(), number, window, timeout),
                kind != CallKind.READ,
                reply -> ended(attempt, reply));
    }

    private AttemptWindow windowOf(Attempt next) {
        long afterMillis = lastUntilMillis();
        long fromMillis = Math.max(client.watchOf(next.node).estimateMillis(), Math.max(afterMillis, neededMillis));
        next.untilMillis = fromMillis + windowNanos / MILLI;
        return new AttemptWindow(afterMillis, next.untilMillis);
    }

    /** The end of the last window that may have been used; 0 if there is none. */
    private long lastUntilMillis() {
        return attempts.stream()
                .filter(each -> !each.refused)
                .mapToLong(each -> each.untilMillis)
                .reduce(0, Math::max);
    }

    private void ended(Attempt attempt, ClientChannel.Reply reply) {
        if (reply instanceof ClientChannel.Reply.Answered) {
            client.watchOf(attempt.node).heard();
        }
        if (over || !attempt.open) {
            return;
        }
        attempt.open = false;
        Result<ClientAnswer> result = reply instanceof ClientChannel.Reply.Answered answered
                ? answered.result()
                : Result.failed(Failure.of(
                        reply instanceof ClientChannel.Reply.NotSent
                                ? Failure.Kind.NODE_STARTING
                                : Failure.Kind.DEADLINE));
        Failure failure = result.match(given -> null, failed -> failed);
        attempt.ending = (failure == null ? "was answered" : "got " + failure) + " after "
                + (client.world.now() - attempt.sentNanos) / MILLI + " ms";
        if (failure == null && attempt.untilMillis < lastUntilMillis()) {
            // A later attempt could still replace the next write.
            failed(attempt, Failure.of(Failure.Kind.DEADLINE));
        } else if (failure == null) {
            answer = ((Result.Answered<ClientAnswer>) result).answer();
            end();
        } else {
            failed(attempt, failure);
        }
    }

    private void failed(Attempt attempt, Failure failure) {
        attempt.refused = failure.kind().nothingWritten();
        if (!attempt.refused && unknown == null) {
            unknown = attempt;
        } else if (attempt.refused && !concluded) {
            refusal = failure;
        }
        concluded |= FINAL.contains(failure.kind());
        neededMillis = Math.max(neededMillis, failure.neededMillis());
        boolean missed = failure.neededMillis() != 0 && attempt == attempts.get(attempts.size() - 1);
        if (missed) {
            windowNanos = 2 * Math.max(windowNanos, client.world.now() - attempt.sentNanos);
        }
        // No refusal ends the call while an attempt is open, which may be applied, or may have caused the refusal
        // (limping.md K6).
        int open = (int) attempts.stream().filter(each -> each.open).count();
        boolean mayMove = leftNanos() > 0 && (unknown == null || kind != CallKind.BOUND_TO_BOOT);
        if (concluded) {
            if (open == 0) {
                end();
            }
        } else if (missed && ++windowsMissed <= FREE_MISSES && mayMove) {
            client.counts.met("routed_windows_missed");
            send(best());
        } else if (MOVING.contains(failure.kind()) && mayMove && triesAt(best()) == 0) {
            client.counts.met("routed_refusals_moved");
            send(best());
        } else if (open == 0) {
            client.channel.after(BACKOFF_NANOS, this::proceed);
        }
    }

    private void end() {
        over = true;
        endNanos = client.world.now();
        then.accept(this);
    }

    private long leftNanos() {
        return startNanos + TIMEOUT_NANOS - client.world.now();
    }

    /** 0 if the node has no process. */
    private long bootOf(int node) {
        SimProcess process = client.cluster.process(node);
        return process == null ? 0 : process.greetedBoot();
    }

    @Override
    public String toString() {
        return kind + " of " + key.bytes().utf8() + " with the owners " + owners + ": " + attempts;
    }
}
