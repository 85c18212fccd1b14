package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.simulation.History.Answer;
import dev.quorate.simulation.History.Seen;
import dev.quorate.simulation.History.Write;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One client thread. It makes one operation at a time, waits until its deadline at most, and repeats a write with an
 * unknown outcome like the SDK: with the same request id and a higher attempt number.
 *
 * <p>Each attempt writes its own value, so that the checker sees which of them a reader got.
 */
final class SimClient {
    /** A context as a client received it, with the writes that it covers as far as the client knows. */
    record Token(Bytes bytes, Seen seen) {}

    /** The result of one call, as its client sees it. */
    private sealed interface Reply {
        record Answered(Result<ClientAnswer> result) implements Reply {}

        /** No connection: nothing was sent. */
        record NotSent() implements Reply {}

        /** The connection broke, or the deadline passed. */
        record Lost() implements Reply {}
    }

    /** A call in progress. */
    private static final class Call {
        private final Consumer<Reply> waiter;
        private @Nullable SimProcess process;
        private boolean over;

        Call(Consumer<Reply> waiter) {
            this.waiter = waiter;
        }
    }

    /** In place of R. */
    private static final int LOCAL_QUORUM = 0;

    private final int number;
    private final SimWorld world;
    private final Setup setup;
    private final SimCluster cluster;
    private final History history;
    private final Situations situations;
    private final Map<Integer, List<Token>> everyonesTokens;
    private final SimRandom random;
    private final ArrayDeque<ClientOp> waiting = new ArrayDeque<>();
    private final Map<Integer, Token> lastWrite = new TreeMap<>();
    /** The contexts of the last answers that this client received, by key. */
    private final Map<Integer, Token> lastContexts = new TreeMap<>();

    private final List<Call> calls = new ArrayList<>();
    private boolean busy;
    private long apiOperations;
    private String lastFailure = "";
    private boolean lastOverwrote;

    SimClient(
            int number,
            SimWorld world,
            Setup setup,
            SimCluster cluster,
            History history,
            Situations situations,
            Map<Integer, List<Token>> everyonesTokens) {
        this.number = number;
        this.world = world;
        this.setup = setup;
        this.cluster = cluster;
        this.history = history;
        this.situations = situations;
        this.everyonesTokens = everyonesTokens;
        this.random = world.random("client", number);
        cluster.onCrash(this::crashed);
    }

    static Key key(int number) {
        return new Key(1, Bytes.utf8("k" + number));
    }

    private String name() {
        return "c" + number;
    }

    private int lane() {
        return SimWorld.CLIENT_LANES + number;
    }

    /** The purpose of a read, on which the expected result depends. */
    enum Occasion {
        USUAL,
        /** The last read of the key from all its replicas. */
        LAST,
        /** The read of a single replica after all have become equal. */
        SETTLED
    }

    /** The reason for the last failed write, for messages. */
    String lastFailure() {
        return lastFailure;
    }

    /** Whether the last write that was acknowledged at its first attempt reported {@code overwrote}. */
    boolean lastOverwrote() {
        return lastOverwrote;
    }

    /** Reads and writes so far, without retries. */
    long apiOperations() {
        return apiOperations;
    }

    void schedule(ClientOp operation) {
        world.at(operation.atNanos(), lane(), SimWorld.EventKind.CLIENT, () -> {
            waiting.add(operation);
            next();
        });
    }

    private void next() {
        if (busy) {
            return;
        }
        ClientOp operation = waiting.poll();
        if (operation == null || world.now() > setup.chaosNanos()) {
            return;
        }
        busy = true;
        begin(operation);
    }

    /** Is called once at the end of an operation. */
    interface Ending {
        void ended(boolean acknowledged);
    }

    private void done(boolean acknowledged) {
        busy = false;
        next();
    }

    private void begin(ClientOp operation) {
        int key = operation.key();
        switch (operation.kind()) {
            case GET ->
                get(
                        key,
                        operation.node(),
                        readQuorum(operation),
                        operation.timeoutNanos(),
                        Occasion.USUAL,
                        token -> done(token != null));
            case READ_MODIFY_WRITE -> readAndWrite(operation, false, this::done);
            case READ_AND_DELETE -> readAndWrite(operation, true, this::done);
            case BLIND_PUT -> plainWrite(operation, false, carries(operation), this::done);
            case BLIND_DELETE -> plainWrite(operation, true, carries(operation), this::done);
            case PUT_IF_ABSENT -> write(operation, operation.node(), false, true, null, this::done);
            case STALE_PUT -> write(operation, operation.node(), false, false, staleToken(operation), this::done);
            case STALE_DELETE -> write(operation, operation.node(), true, false, staleToken(operation), this::done);
            case PUT_AGAIN -> write(operation, operation.node(), false, false, lastWrite.get(key), this::done);
            case SESSION_PUT -> write(operation, operation.node(), false, false, lastContexts.get(key), this::done);
            case SESSION_DELETE -> write(operation, operation.node(), true, false, lastContexts.get(key), this::done);
        }
    }

    private int readQuorum(ClientOp operation) {
        return cluster.deployment().isLocalQuorum(operation) ? LOCAL_QUORUM : operation.r();
    }

    private @Nullable Token staleToken(ClientOp operation) {
        List<Token> tokens = everyonesTokens.getOrDefault(operation.key(), List.of());
        if (tokens.isEmpty()) {
            return null;
        }
        int index = operation.pick() % tokens.size();
        if (index < tokens.size() - 1) {
            situations.happened(Situation.STALE_CONTEXT_USED);
        }
        return tokens.get(index);
    }

    /** Half of the writes without a context come from an SDK. None does in the plans that regression seeds use. */
    private boolean carries(ClientOp operation) {
        return operation.pick() % 2 == 1 && !cluster.deployment().equals(Deployment.PLAIN);
    }

    /** @param carries whether the context of this client's last write of the key goes with it, as from an SDK */
    void plainWrite(ClientOp operation, boolean delete, boolean carries, Ending end) {
        apiOperations++;
        Token token = carries ? lastWrite.get(operation.key()) : null;
        Attempts attempts = new Attempts(operation, delete, false, token, end);
        attempts.carried = token != null;
        attempts.attempt(operation.node());
    }

    /** {@code end} receives whether the write was acknowledged. */
    void readAndWrite(ClientOp operation, boolean delete, Ending end) {
        get(
                operation.key(),
                operation.node(),
                readQuorum(operation),
                operation.timeoutNanos(),
                Occasion.USUAL,
                token -> {
                    if (token == null) {
                        end.ended(false);
                    } else {
                        write(operation, operation.otherNode(), delete, false, token, end);
                    }
                });
    }

    /** Reads; {@code then} receives null if that fails. */
    void get(int key, int node, int r, long timeoutNanos, Occasion occasion, Consumer<@Nullable Token> then) {
        apiOperations++;
        long invoked = world.now();
        Key of = key(key);
        boolean local = r == LOCAL_QUORUM;
        ClientGet get = new ClientGet(
                Bucket.DEFAULT_NAME,
                of.bytes(),
                local ? Consistency.LOCAL_QUORUM : Consistency.DEFAULT,
                local ? OptionalInt.empty() : OptionalInt.of(r),
                OptionalInt.empty(),
                occasion == Occasion.USUAL ? null : Mode.STRICT);
        call(node, timeoutNanos, process -> process.router().get(get, Duration.ofNanos(timeoutNanos)), false, reply -> {
            ClientAnswer received = answerOf(reply);
            if (received == null) {
                then.accept(null);
                return;
            }
            CausalContext context = cluster.witness().dots().open(of, received.contextToken());
            List<String> values = values(received);
            boolean last = occasion == Occasion.LAST;
            int required = local ? received.report().required() : r;
            int owners = Math.min(required, received.report().primaries());
            if (owners < required) {
                situations.happened(Situation.READ_WITH_STAND_INS);
            }
            if (!cluster.isFenced(owners)) {
                owners -= cluster.removedAmong(received.report().acknowledged());
            }
            Answer answer = received.partial()
                    // The answer does not contain all siblings, and its context must not cover the others.
                    ? history.siblings(of.bytes().utf8(), name(), invoked, world.now(), values)
                    : history.read(of.bytes().utf8(), name(), owners, invoked, world.now(), last, values);
            if (local) {
                String datacenter = cluster.localQuorumAnswered(of, node, received.report());
                answer.localQuorumIn =
                        received.report().strict() && cluster.ring().stayedInItsDatacenters(of) ? datacenter : "";
            }
            answer.partial = received.partial();
            answer.settled = occasion == Occasion.SETTLED && !received.partial();
            if (received.partial()) {
                situations.happened(Situation.PARTIAL_ANSWER);
            }
            answer.covered = cluster.witness().dots().covered(of, context);
            if (values.size() >= 3) {
                situations.happened(Situation.THREE_SIBLINGS_READ);
            }
            world.note(lane(), 5_000_011L + values.hashCode());
            then.accept(remember(key, received.contextToken(), answer));
        });
    }

    private static @Nullable ClientAnswer answerOf(Reply reply) {
        return reply instanceof Reply.Answered received
                ? received.result().match(answer -> answer, failure -> null)
                : null;
    }

    private List<String> values(ClientAnswer answer) {
        return answer.siblings().stream().map(cluster.witness().dots()::nameOf).toList();
    }

    private Token remember(int key, Bytes bytes, Answer answer) {
        Token token = new Token(bytes, answer.seen());
        everyonesTokens.computeIfAbsent(key, absent -> new ArrayList<>()).add(token);
        lastContexts.put(key, token);
        return token;
    }

    private void write(
            ClientOp operation, int node, boolean delete, boolean ifAbsent, @Nullable Token token, Ending end) {
        apiOperations++;
        new Attempts(operation, delete, ifAbsent, token, end).attempt(node);
    }

    /** One write with its retries. */
    private final class Attempts {
        private final ClientOp operation;
        private final boolean local;
        private final boolean delete;
        private final boolean ifAbsent;
        private final Bytes context;
        private final @Nullable Seen seen;
        private final Key key;
        private final Bytes requestId;
        private final Ending end;
        private final List<Write> attempts = new ArrayList<>();
        private boolean carried;

        Attempts(ClientOp operation, boolean delete, boolean ifAbsent, @Nullable Token token, Ending end) {
            this.end = end;
            this.operation = operation;
            this.local = cluster.deployment().isLocalQuorum(operation);
            this.delete = delete;
            this.ifAbsent = ifAbsent;
            // All clients have to do this, in any language: the context of a read goes back with the write, unchanged.
            this.context = token == null ? Bytes.EMPTY : token.bytes();
            this.seen = token == null ? null : token.seen();
            this.key = key(operation.key());
            this.requestId = Bytes.utf8("request-" + operation.number());
        }

        void attempt(int node) {
            boolean first = attempts.isEmpty();
            Write write = history.invoke(
                    new History.Intent(key.bytes().utf8(), name(), delete, seen, operation.w(), first), world.now());
            write.attemptAt(requestId.utf8());
            attempts.add(write);
            if (carried) {
                write.carriesItsContext();
                situations.happened(Situation.CONTEXT_CARRIED);
            }
            write.rewritable = write.replacesUnseen()
                    && !ifAbsent
                    && setup.blindWrites() == Bucket.BlindWrites.OVERWRITE_SEEN
                    && (local || 2 * operation.w() > setup.n());
            if (inSession()) {
                history.goesOnFromWhatItsClientSaw(write);
            }
            boolean returnSiblings = operation.returnSiblings() && !delete;
            ClientWrite request = new ClientWrite(
                    Bucket.DEFAULT_NAME,
                    key.bytes(),
                    delete ? null : Bytes.utf8(write.value()),
                    context,
                    local ? Consistency.LOCAL_QUORUM : Consistency.DEFAULT,
                    local ? OptionalInt.empty() : OptionalInt.of(operation.w()),
                    OptionalInt.empty(),
                    returnSiblings,
                    ifAbsent,
                    requestId,
                    attempts.size(),
                    null,
                    false,
                    null,
                    OptionalLong.empty(),
                    carried);
            SimProcess asked = cluster.process(node);
            Duration timeout = Duration.ofNanos(operation.timeoutNanos());
            call(node, operation.timeoutNanos(), process -> process.router().write(request, timeout), true, reply -> {
                if (reply instanceof Reply.Answered received) {
                    received.result()
                            .match(
                                    answer -> {
                                        acknowledged(write, node, answer, returnSiblings);
                                        return true;
                                    },
                                    failure -> {
                                        failed(write, failure, node, asked);
                                        return false;
                                    });
                } else if (reply instanceof Reply.NotSent) {
                    refused(write, node);
                } else {
                    unknown(node, asked);
                }
            });
        }

        private boolean inSession() {
            return operation.kind() == ClientOp.Action.SESSION_PUT
                    || operation.kind() == ClientOp.Action.SESSION_DELETE;
        }

        private void failed(Write write, Failure failure, int node, @Nullable SimProcess asked) {
            lastFailure = failure.toString();
            // Only this failure can come from another node while the coordinator is still at work.
            write.rewritable &= failure.kind() == Failure.Kind.DEADLINE;
            world.note(lane(), 6_000_017L + failure.kind().ordinal());
            if (!failure.kind().nothingWritten()) {
                unknown(node, asked);
            } else if (failure.kind() == Failure.Kind.PRECONDITION_FAILED || attempts.size() > 1) {
                // A retry that joined its first attempt gets that one's answer; its own write had the same effect or
                // none.
                settle(write);
            } else {
                refused(write, node);
            }
        }

        private void settle(Write write) {
            if (attempts.size() == 1) {
                write.refused(world.now());
                situations.happened(Situation.WRITE_REFUSED);
            } else {
                situations.happened(Situation.WRITE_UNKNOWN);
            }
            end.ended(false);
        }

        /** Nothing was written, so another node can be asked. */
        private void refused(Write write, int node) {
            if (attempts.size() == 1) {
                write.refused(world.now());
            }
            situations.happened(Situation.WRITE_REFUSED);
            if (attempts.size() < operation.attempts() && mayRepeat()) {
                again(node == operation.node() ? operation.otherNode() : operation.node());
            } else {
                end.ended(false);
            }
        }

        /** The write may have been applied. */
        private void unknown(int node, @Nullable SimProcess asked) {
            boolean more = attempts.size() < operation.attempts() && mayRepeat();
            SimProcess now = cluster.process(node);
            boolean sameBoot = asked != null && now != null && now.greetedBoot() == asked.greetedBoot();
            if (more && operation.retry() == ClientOp.Retry.SAME_BOOT && sameBoot) {
                again(node);
            } else if (more && operation.retry() == ClientOp.Retry.ANYWHERE) {
                situations.happened(Situation.RETRY_AT_ANOTHER_NODE);
                again(1 + (node + operation.pick() % Math.max(1, setup.nodes() - 1)) % setup.nodes());
            } else {
                situations.happened(Situation.WRITE_UNKNOWN);
                end.ended(false);
            }
        }

        /** The checker cannot tell which attempt at a delete without a context took effect. */
        private boolean mayRepeat() {
            return !(delete && (seen == null || carried));
        }

        private void again(int node) {
            world.after(random.between(1_000_000, 30_000_000), lane(), SimWorld.EventKind.CLIENT, () -> attempt(node));
        }

        private void stored(Write write, Dot dot, int node, Report report) {
            if (local) {
                String datacenter = cluster.localQuorumAnswered(key, node, report);
                write.required(report.required());
                write.localQuorumIn = report.strict() ? datacenter : "";
            }
            cluster.witness().acknowledged(report.acknowledged(), write.required(), key, dot);
            write.acknowledged(
                    world.now(),
                    report.acknowledged().stream().map(Object::toString).toList());
            write.acknowledgedByOwners(report.primaries());
        }

        private Write latestCopy(Write put, CausalContext context) {
            Write second = put.secondCopy;
            return second != null
                            && cluster.witness().dots().covered(key, context).get(second.index)
                    ? second
                    : put;
        }

        /** The promise of a plain write ends where that of a strict read of as many owners does. */
        private void reported(Write write, Report report, CausalContext context) {
            lastOverwrote = report.overwrite() != Overwrite.UNKNOWN;
            if (!delete && (report.overwrite() == Overwrite.REWRITTEN) != (attempts.get(0).secondCopy != null)) {
                cluster.witness()
                        .findings()
                        .violated(
                                "I8",
                                key.bytes().utf8(),
                                write + " reports " + report.overwrite() + ", which does not fit its dots");
            }
            boolean promised = lastOverwrote
                    && (local
                            ? report.strict() && cluster.ring().stayedInItsDatacenters(key)
                            : cluster.isFenced(setup.n() / 2 + 1) || !history.wasAnyRemoved(0, world.now()));
            write.reported(promised, promised && report.overwrite() == Overwrite.REWRITTEN);
            if (promised) {
                write.covered = cluster.witness().coveredOrCollected(key, context);
                situations.happened(Situation.OVERWROTE);
            }
        }

        private void acknowledged(Write asked, int node, ClientAnswer received, boolean returnSiblings) {
            Witness witness = cluster.witness();
            asked.rewritable = false;
            CausalContext context = witness.dots().open(key, received.contextToken());

            @Nullable Write acknowledged = null;
            if (delete) {
                Dot dot = witness.dots()
                        .deletionIn(key, context, received.report().coordinator());
                if (dot != null) {
                    acknowledged = asked;
                    witness.dots().accountFor(key, dot, asked);
                    stored(asked, dot, node, received.report());
                    situations.happened(Situation.DELETE_ACKNOWLEDGED);
                }
            } else {
                for (Write sent : attempts) {
                    Write attempt = latestCopy(sent, context);
                    Dot dot = witness.dots().dotOf(attempt);
                    if (dot != null && context.covers(dot)) {
                        // A first attempt that a suspended node executes last replaces the later ones, and determines
                        // the answer.
                        boolean replaced = acknowledged != null && acknowledged.isAfter(attempt);
                        acknowledged = replaced ? acknowledged : attempt;
                        stored(attempt, dot, node, received.report());
                    }
                }
            }
            if (received.report().fallbacks() > 0) {
                situations.happened(Situation.WRITE_WITH_STAND_INS);
            }
            if (acknowledged == null) {
                witness.violations()
                        .add(new Violation(
                                "I2", key.bytes().utf8(), "the context answered to " + asked + " does not cover it"));
                end.ended(false);
                return;
            }
            if (attempts.size() == 1) {
                reported(acknowledged, received.report(), context);
            }
            Answer answer = returnSiblings
                    ? history.siblings(key.bytes().utf8(), name(), asked.invoked, world.now(), values(received))
                    : history.ownContext(acknowledged, world.now());
            answer.partial = received.partial();
            answer.covered = witness.dots().covered(key, context);
            world.note(lane(), 4_000_037L + acknowledged.index);
            lastWrite.put(operation.key(), remember(operation.key(), received.contextToken(), answer));
            end.ended(true);
        }
    }

    /** Sends one call to a node, and its answer back. */
    private void call(
            int node,
            long timeoutNanos,
            Function<SimProcess, CompletionStage<Result<ClientAnswer>>> request,
            boolean isWrite,
            Consumer<Reply> waiter) {
        Call call = new Call(waiter);
        calls.add(call);
        world.after(
                timeoutNanos + setup.latencyNanos() * 2,
                lane(),
                SimWorld.EventKind.CLIENT,
                () -> end(call, new Reply.Lost()));
        world.after(latency(), node, SimWorld.EventKind.CLIENT, () -> {
            SimProcess process = cluster.process(node);
            if (call.over || !cluster.hearsClients(node)) {
                return;
            }
            if (process == null) {
                world.after(latency(), lane(), SimWorld.EventKind.CLIENT, () -> end(call, new Reply.NotSent()));
                return;
            }
            call.process = process;
            process.loop(lane())
                    .run(() -> request.apply(process).whenComplete((result, failure) -> {
                        if (failure != null) {
                            world.defect(new IllegalStateException(
                                    "an operation of " + name() + " failed exceptionally", failure));
                            return;
                        }
                        answer(call, process, result, isWrite);
                    }));
        });
    }

    private void answer(Call call, SimProcess process, Result<ClientAnswer> result, boolean isWrite) {
        boolean acknowledgesWrite = isWrite && result instanceof Result.Answered;
        if (cluster.diesBeforeAnswering(process, acknowledgesWrite) || !cluster.reachesClients(process.machine())) {
            return;
        }
        world.after(latency(), lane(), SimWorld.EventKind.CLIENT, () -> end(call, new Reply.Answered(result)));
    }

    private long latency() {
        return (long) (setup.latencyNanos() * (0.3 + random.nextDouble()));
    }

    private void end(Call call, Reply reply) {
        if (!call.over) {
            call.over = true;
            calls.remove(call);
            call.waiter.accept(reply);
        }
    }

    private void crashed(SimProcess process) {
        for (Call call : List.copyOf(calls)) {
            if (call.process == process) {
                world.after(
                        random.between(100_000, 20_000_000),
                        lane(),
                        SimWorld.EventKind.CLIENT,
                        () -> end(call, new Reply.Lost()));
            }
        }
    }
}
