package dev.quorate.simulation.workload;

import dev.quorate.core.Router;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.sdk.attempts.Attempt;
import dev.quorate.sdk.attempts.AttemptWindows;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.attempts.Driver;
import dev.quorate.sdk.attempts.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link RoutedClient}. It joins the Java SDK's {@link Attempts}, which makes all decisions, to the simulated network. Its caller learns one
 * outcome: an answer, a refusal of every attempt, or nothing.
 */
final class RoutedCall implements Driver<NodeWatch> {
    private static final long MILLI = 1_000_000;

    /** Gives one attempt to a node. */
    interface Request {
        CompletionStage<Result<ClientAnswer>> send(Router router, Envelope envelope);
    }

    /**
     * What differs between the attempts of a call.
     *
     * @param attempt above 1 if the write may have been applied already
     * @param callAgeMillis since the first attempt that may have been applied was sent; 0 if there is none
     * @param renewed whether the write goes on under a second request id
     */
    record Envelope(
            int attempt,
            int callAgeMillis,
            boolean renewed,
            @Nullable AttemptWindow window,
            Duration timeout) {}

    /** An attempt that has left the client. */
    record Sent(int node, long atNanos) {}

    final Key key;
    final long startNanos;
    final List<Integer> owners;
    final List<Sent> sent = new ArrayList<>();

    private final RoutedClient client;
    private final CallKind kind;
    private final Request request;
    private final Consumer<RoutedCall> then;
    private final Attempts<NodeWatch> attempts;
    private final List<Outgoing> outgoing = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private @Nullable Result<ClientAnswer> outcome;
    private boolean renewed;
    private long endNanos;

    RoutedCall(RoutedClient client, Key key, CallKind kind, Request request, Consumer<RoutedCall> then) {
        this.client = client;
        this.key = key;
        this.kind = kind;
        this.request = request;
        this.then = then;
        this.startNanos = client.world.now();
        this.owners = client.cluster.owners(key).stream().map(NodeId::number).toList();
        this.attempts = new Attempts<>(this, client.limits, startNanos + client.timeoutNanos);
        if (kind == CallKind.LEASE) {
            attempts.persist();
        }
    }

    /** Null if the call has failed. */
    @Nullable
    ClientAnswer answer() {
        return outcome instanceof Result.Answered<ClientAnswer> answered ? answered.answer() : null;
    }

    /** What the caller knows; null if the call may have been applied or not. */
    @Nullable
    Result<ClientAnswer> outcome() {
        return outcome;
    }

    /** Whether a node has answered it or found its condition unmet. */
    boolean isServed() {
        Failure refusal = attempts.history().decisiveFailure();
        return answer() != null || outcome != null && refusal != null && refusal.is("PRECONDITION_FAILED");
    }

    int requestBytes() {
        return kind.isWrite() ? client.valueBytes(key) : RoutedClient.SMALL_BYTES;
    }

    long endNanos() {
        return endNanos;
    }

    /** Call every few milliseconds. */
    void tick() {
        if (leftNanos() > 0) {
            attempts.tick(client.world.now());
        } else if (attempts.state() != Attempts.State.DONE) {
            finish();
        }
    }

    private long leftNanos() {
        return startNanos + client.timeoutNanos - client.world.now();
    }

    @Override
    public CallKind kind() {
        return kind;
    }

    @Override
    public boolean isLinearizable() {
        return client.isLinearizable(key);
    }

    /** Without a connection to any owner, the attempt at the best one is refused. */
    @Override
    public @Nullable NodeWatch best(@Nullable NodeWatch except, long nowNanos) {
        List<NodeWatch> usable =
                usable().stream().filter(owner -> owner != except).toList();
        List<NodeWatch> connected =
                usable.stream().filter(NodeWatch::isConnected).toList();
        List<NodeWatch> known = connected.isEmpty() ? usable : connected;
        // All owners are in one datacenter, so the type of the bucket does not matter.
        return known.isEmpty()
                ? null
                : known.get(OwnerOrder.order(standings(known), OwnerOrder.draw(key.bytes()), false)
                        .get(0));
    }

    @Override
    public @Nullable NodeWatch betterThan(Attempt<NodeWatch> attempt, long nowNanos) {
        NodeWatch other = best(null, nowNanos);
        boolean better = other != null
                && attempts.history().attemptsAt(other) == 0
                && OwnerOrder.isWorthHedging(standing(attempt.node()), standing(other), standings(usable()));
        return better ? other : null;
    }

    private List<NodeWatch> usable() {
        return owners.stream()
                .map(client::watchOf)
                .filter(owner -> !attempts.history().avoids(owner))
                .toList();
    }

    private List<OwnerOrder.Owner> standings(List<NodeWatch> nodes) {
        return nodes.stream().map(this::standing).toList();
    }

    private OwnerOrder.Owner standing(NodeWatch node) {
        return node.standing(attempts.history().attemptsAt(node));
    }

    @Override
    public boolean hasTriedAll() {
        return usable().stream()
                .noneMatch(owner -> owner.isConnected() && attempts.history().attemptsAt(owner) == 0);
    }

    @Override
    public boolean isOwner(NodeWatch node) {
        return true;
    }

    @Override
    public boolean isGateway(NodeWatch node) {
        return false;
    }

    @Override
    public boolean isQuiet(NodeWatch node, long nowNanos) {
        return node.isConnected() && node.stream.lag.isQuiet(nowNanos, nowNanos / MILLI);
    }

    @Override
    public long silenceNanos(Attempt<NodeWatch> attempt, long nowNanos) {
        return attempt.node().stream.lag.silenceNanos(nowNanos);
    }

    @Override
    public boolean knowsLag(NodeWatch node, long nowNanos) {
        return node.stream.lag.knowsLag(nowNanos);
    }

    @Override
    public boolean isPromptAt(Attempt<NodeWatch> attempt, long thenNanos, long nowNanos) {
        return attempt.node().stream.lag.isPromptAt(thenNanos, nowNanos);
    }

    @Override
    public double random() {
        return client.pauses.nextDouble();
    }

    /** Every other call pretends so for its first attempt, which the node may still carry out. */
    @Override
    public boolean isOnFormerConnection(Attempt<NodeWatch> attempt) {
        return client.replacesConnections && startNanos % 2 == 0 && attempt.startNanos() == startNanos;
    }

    @Override
    public void dispatch() {
        NodeWatch node = attempts.chooseNode(client.world.now());
        if (node == null) {
            finish();
        } else {
            attempts.send(node, client.world.now());
        }
    }

    @Override
    public void send(Attempt<NodeWatch> attempt) {
        if (leftNanos() > 0) {
            Outgoing next = new Outgoing(attempt);
            outgoing.add(next);
            attempt.node().stream.send(next);
        }
    }

    private final class Outgoing implements RoutedStream.Operation {
        private final Attempt<NodeWatch> attempt;
        private final Failure.Target process;

        Outgoing(Attempt<NodeWatch> attempt) {
            this.attempt = attempt;
            this.process = attempt.node().process();
        }

        @Override
        public int requestBytes() {
            return RoutedCall.this.requestBytes();
        }

        @Override
        public int answerBytes() {
            return kind.isWrite() ? RoutedClient.SMALL_BYTES : client.valueBytes(key);
        }

        @Override
        public boolean isUrgent() {
            return kind == CallKind.LEASE;
        }

        @Override
        public Consumer<Consumer<ClientChannel.Reply>> leave(long messageBytes) {
            NodeWatch node = attempt.node();
            if (attempt.isHedge()) {
                client.counts.met(kind.isWrite() ? "routed_writes_hedged" : "routed_reads_hedged");
            }
            sent.add(new Sent(node.number, client.world.now()));
            attempts.sent(attempt, client.world.now());
            Duration timeout = Duration.ofNanos(Math.max(MILLI, leftNanos()));
            AttemptWindow window = kind == CallKind.WINDOWED ? windowAt(node, messageBytes) : null;
            Envelope envelope = new Envelope(
                    1 + attempts.othersInDoubt(), attempts.callAgeMillis(client.world.now()), renewed, window, timeout);
            // A connection does not outlast its process, so a later one gets neither what waited nor what was on the
            // line.
            return waiter -> {
                if (node.process().boot() != process.boot()) {
                    client.channel.after(0, () -> waiter.accept(new ClientChannel.Reply.Lost()));
                    return;
                }
                client.channel.call(
                        client.cluster,
                        node.number,
                        timeout.toNanos(),
                        reached -> client.isOverloaded(node.number)
                                        || client.standstills.refuses(reached, kind.isWrite(), timeout)
                                ? CompletableFuture.completedStage(SdkFailures.OVERLOADED)
                                : request.send(reached.router(), envelope),
                        kind.isWrite(),
                        waiter);
            };
        }

        @Override
        public void ended(ClientChannel.Reply reply) {
            RoutedCall.this.ended(attempt, process, reply);
        }
    }

    private AttemptWindow windowAt(NodeWatch node, long messageBytes) {
        long delayMillis = node.roundTripNanos() / MILLI + client.transferMillis(messageBytes);
        AttemptWindows.Window window = attempts.nextWindow(node.estimateMillis(), delayMillis);
        return new AttemptWindow(window.afterMillis(), window.untilMillis());
    }

    private void ended(Attempt<NodeWatch> attempt, Failure.Target process, ClientChannel.Reply reply) {
        Failure failure = SdkFailures.of(reply, process);
        if (reply instanceof ClientChannel.Reply.Answered answered && failure == null && attempts.answered(attempt)) {
            end(answered.result());
        }
        if (failure != null) {
            attempt.node().refused(failure);
            int before = outgoing.size();
            attempts.failed(attempt, failure, client.world.now());
            if (outgoing.size() > before && failure.is("NOT_ENOUGH_REPLICAS_ALIVE")) {
                client.counts.met("routed_refusals_moved");
            }
        }
    }

    @Override
    public void hold(Attempt<NodeWatch> attempt) {
        client.counts.met("routed_calls_held");
        withdraw(attempt, false);
        attempt.node().whenHeard(() -> attempts.heard(client.world.now()));
    }

    @Override
    public void ping(NodeWatch node, long nowNanos) {
        node.stream.lag.pingUnlessOpen(nowNanos);
    }

    @Override
    public void waits(Attempt<NodeWatch> attempt, long nowNanos) {
        attempt.node().stream.lag.callWaits(attempt.startNanos(), nowNanos);
    }

    /** If the attempt has left, the node still carries it out, and its reply is ignored. */
    @Override
    public void withdraw(Attempt<NodeWatch> attempt, boolean tooSlow) {
        outgoing.stream().filter(each -> each.attempt == attempt).forEach(attempt.node().stream::withdraw);
        if (tooSlow) {
            client.counts.met("routed_attempts_given_up");
        }
    }

    @Override
    public void awaitGreeting(NodeWatch node) {
        attempts.greeted(node, node.process().node(), node.process().boot(), client.world.now());
    }

    @Override
    public void renewRequestId() {
        client.counts.met("routed_requests_renewed");
        renewed = true;
    }

    @Override
    public boolean dropCarriedContext() {
        return false;
    }

    @Override
    public void retried() {
        client.counts.met("routed_retries");
    }

    @Override
    public void attemptFailed(Failure failure, boolean possiblyApplied) {
        failures.add(failure.node() + " after " + (client.world.now() - startNanos) / MILLI + " ms: " + failure.text());
    }

    @Override
    public void finish() {
        boolean unknown = attempts.mayHaveBeenApplied();
        attempts.expired(client.world.now());
        end(unknown ? null : SdkFailures.refusal(attempts.history().decisiveFailure()));
    }

    private void end(@Nullable Result<ClientAnswer> known) {
        outcome = known;
        endNanos = client.world.now();
        then.accept(this);
    }

    @Override
    public String toString() {
        return kind + " of " + key.bytes().utf8() + " with the owners " + owners + " took "
                + (endNanos - startNanos) / MILLI + " ms: " + sent + ", " + failures;
    }
}
