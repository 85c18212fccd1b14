package dev.quorate.core.coordination.request;

import dev.quorate.core.consensus.Registers;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.fitness.OwnerRanking;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a whole operation to an owner, once: the owner coordinates it and never forwards it again. Only owners mint
 * dots, which keeps contexts small.
 * Owners that are late or on their ramp come last, and a read that waits at such an owner is hedged at the next one.
 * Among the others, those in this datacenter come first (rules.md D2). Only owners in this datacenter coordinate a local quorum.
 * A write that has left this node is never sent again (rules.md A11), unless it is a retry that names a version. A client's
 * retry goes to the owner of its first attempt, if that is reachable. If every owner has refused a write, nothing was written.
 * Confined to the event loop.
 */
public final class Forwarder {
    private static final Duration FIRST_LOOK = Duration.ofMillis(10);
    private static final Duration MIN_STEP_SHARE = Duration.ofMillis(500);

    /** Coordinates an operation on this node, when its turn among the owners has come. */
    public interface OwnTurn<A> {
        void coordinate(Duration timeout, Consumer<Result<A>> done);
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final LocalDatacenter datacenter;
    private final Metrics.Counter forwarded;
    private final Metrics.Counter retried;
    private final Metrics.Counter hedges;
    private final OwnerRanking ranking;
    private final Detours detours;

    public Forwarder(LocalReplica local, LocalDatacenter datacenter, OwnerRanking ranking) {
        this.ranking = ranking;
        this.detours = new Detours(local.node().metrics());
        this.datacenter = datacenter;
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.forwarded = node.metrics().counter("forwarded_total", "Operations forwarded to an owner");
        this.retried = node.metrics().counter("forwarded_again_total", "Operations forwarded to a second owner");
        this.hedges = node.metrics().counter("forwarded_hedged_total", "Forwarded operations hedged at a second owner");
    }

    public void get(
            GetCommand command, KeyHash hash, List<NodeId> owners, Duration timeout, Consumer<Result<GetAnswer>> done) {
        forwarded.increment();
        int near = datacenter.near(owners).size();
        new Hop<>(
                        epoch -> new PeerRequest.ForwardGet(command, epoch),
                        hash,
                        owners,
                        command.localQuorum(),
                        // A random owner, or the first of the row would coordinate for all clients that do not choose
                        // one themselves.
                        node.random().nextInt(near == 0 ? owners.size() : near),
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedGet get ? get.result() : null)
                .begin(null);
    }

    /** Has this node coordinate a read of a scan or a query, whose key may belong to another of its shards. */
    public void getAtOwnShard(GetCommand command, OwnNode own, Duration timeout, Consumer<Result<GetAnswer>> done) {
        askOwnShard(new PeerRequest.ForwardGet(command, PeerRequest.Keyed.ANY_ROW), own, timeout, done);
    }

    /** The same, but that shard passes a linearizable key that is in doubt on to its first owner. */
    public void tryAtOwnShard(GetCommand command, OwnNode own, Duration timeout, Consumer<Result<GetAnswer>> done) {
        askOwnShard(new PeerRequest.ForwardGet(command, PeerRequest.Keyed.ANY_ROW, false, true), own, timeout, done);
    }

    private void askOwnShard(PeerRequest request, OwnNode own, Duration timeout, Consumer<Result<GetAnswer>> done) {
        node.ask(
                node.self(),
                own,
                request,
                timeout,
                reply -> done.accept(reply instanceof PeerReply.ForwardedGet get ? get.result() : refusedHere(reply)));
    }

    private <A> Result<A> refusedHere(@Nullable PeerReply reply) {
        return Result.failed(Failure.of(reply == null ? Failure.Kind.QUORUM_NOT_MET : Hop.kindOf(reply))
                .with("node", node.self()));
    }

    /** Like {@link #getInOrder}, for a key of any shard. A step is repeated and hedged like a read, or it would stay at a paused owner until its deadline. */
    public void stepInOrder(
            Key key, TransactionStep step, OwnNode own, Duration timeout, Consumer<Result<StepAnswer>> done) {
        // A record has seldom more than one proposer, so it needs no meeting point (transactions.md M9).
        boolean ownFirst = step.isNamed() && !step.isOfKey();
        askInOrder(
                epoch -> new PeerRequest.TakeStep(key, step, epoch),
                ownFirst,
                own,
                timeout,
                reply -> reply instanceof PeerReply.StepTaken taken ? taken.result() : null,
                done);
    }

    /**
     * The same for any request that may be repeated.
     *
     * @param request for a row epoch
     * @param ownFirst whether this node comes before the other owners, if it is one and fit
     * @param reader gives null for a refusal
     */
    public <A> void askInOrder(
            LongFunction<PeerRequest.Keyed> request,
            boolean ownFirst,
            OwnNode own,
            Duration timeout,
            Function<PeerReply, @Nullable Result<A>> reader,
            Consumer<Result<A>> done) {
        PeerRequest.Keyed here = request.apply(PeerRequest.Keyed.ANY_ROW);
        KeyHash hash = local.keyspace().hash(here.key());
        List<NodeId> owners = ownership.owners(here.key(), hash);
        int start = ownFirst && !ranking.limps() ? Math.max(0, owners.indexOf(node.self())) : 0;
        new Hop<>(request, hash, owners, false, start, timeout, done, reader)
                .begin((left, then) -> node.ask(node.self(), own, here, left, reply -> {
                    Result<A> result = reply == null ? null : reader.apply(reply);
                    then.accept(result == null ? refusedHere(reply) : result);
                }));
    }

    public void write(
            WriteCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            Consumer<Result<WriteAnswer>> done) {
        forwarded.increment();
        long beganNanos = node.clock().nanos();
        new Hop<>(
                        // The call grows older while owners refuse it.
                        epoch -> new PeerRequest.ForwardWrite(
                                command.agedBy((node.clock().nanos() - beganNanos) / 1_000_000), epoch),
                        hash,
                        owners,
                        command.localQuorum(),
                        // The same owner for every attempt, since it knows the earlier ones.
                        command.requestId().hashCode(),
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedWrite write ? write.result() : null)
                .begin(null);
    }

    /** Whether this is the retry of a write that another owner may have applied, and that only that owner would recognise. */
    public boolean hasForwardedFirstAttempt(WriteCommand command) {
        return command.attempt() > 1 && detours.has(command);
    }

    /** For a linearizable key: all nodes rank the owners alike, from the order of the row, so that its requests meet at one (consensus.md P7). */
    public void getInOrder(
            GetCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            OwnTurn<GetAnswer> here,
            Consumer<Result<GetAnswer>> done) {
        new Hop<>(
                        epoch -> new PeerRequest.ForwardGet(command, epoch),
                        hash,
                        owners,
                        false,
                        0,
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedGet get ? get.result() : null)
                .begin(here);
    }

    /** Like {@link #getInOrder}. */
    public void writeInOrder(
            WriteCommand command,
            KeyHash hash,
            List<NodeId> owners,
            Duration timeout,
            OwnTurn<WriteAnswer> here,
            Consumer<Result<WriteAnswer>> done) {
        new Hop<>(
                        epoch -> new PeerRequest.ForwardWrite(command, epoch),
                        hash,
                        owners,
                        false,
                        0,
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedWrite write ? write.result() : null)
                .begin(here);
    }

    private final class Hop<A> {
        private final LongFunction<PeerRequest.Keyed> request;
        private final Key key;
        private final boolean repeatable;
        /** A step with a short deadline would otherwise make all owners rivals for its key, and hold up the transactions that have time. */
        private final long minShareNanos;
        // Null for a read or a step.
        private final @Nullable WriteCommand write;
        private final boolean nearOnly;
        private final int start;
        private final long deadlineNanos;
        private final Consumer<Result<A>> done;
        private final Function<PeerReply, @Nullable Result<A>> reader;
        private final List<NodeId> candidates = new ArrayList<>();
        private List<NodeId> owners;
        private long rowEpoch;
        private boolean asksUnderNewRow;
        private final List<NodeId> tried = new ArrayList<>(1);
        /** Attempts and fetches of the ring that have not ended; more than one only after a hedge. */
        private int open;

        private boolean hedged;
        private boolean finished;
        private @Nullable Failure lastFailure;
        // A failure that no other owner can mend. It waits for the open attempts, which may still apply the write.
        private @Nullable Failure verdict;
        // Null unless the owners are tried in the order of the row, this node among them.
        private @Nullable OwnTurn<A> ownTurn;

        Hop(
                LongFunction<PeerRequest.Keyed> request,
                KeyHash hash,
                List<NodeId> owners,
                boolean nearOnly,
                int start,
                Duration timeout,
                Consumer<Result<A>> done,
                Function<PeerReply, @Nullable Result<A>> reader) {
            this.request = request;
            PeerRequest.Keyed any = request.apply(PeerRequest.Keyed.ANY_ROW);
            this.key = any.key();
            this.nearOnly = nearOnly;
            this.start = start;
            this.repeatable = !(any instanceof PeerRequest.ForwardWrite);
            this.minShareNanos = any instanceof PeerRequest.ForwardGet ? 0 : MIN_STEP_SHARE.toNanos();
            this.write = any instanceof PeerRequest.ForwardWrite forward ? forward.command() : null;
            this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
            this.done = done;
            this.reader = reader;
            this.owners = owners;
            this.rowEpoch = ownership.rowEpoch(hash);
        }

        void begin(@Nullable OwnTurn<A> here) {
            ownTurn = here;
            findCandidates();
            next();
        }

        private void findCandidates() {
            candidates.clear();
            tried.clear();
            if (ownTurn != null) {
                addCandidates(owners);
                return;
            }
            addCandidates(datacenter.near(owners));
            if (!nearOnly) {
                addCandidates(datacenter.far(owners));
            }
        }

        private void addCandidates(List<NodeId> group) {
            int first = candidates.size();
            // Writes and linearizable keys keep their order, so that retries and rivals meet at one owner.
            boolean anyOrder = repeatable && ownTurn == null;
            for (int i = 0; i < group.size(); i++) {
                NodeId owner = group.get(Math.floorMod((long) start + i, group.size()));
                if (owner.equals(node.self()) ? ownTurn != null : node.peers().reachable(owner)) {
                    boolean better = anyOrder
                            && candidates.size() > first
                            && node.peers().prefers(owner, candidates.get(first));
                    candidates.add(better ? first : candidates.size(), owner);
                }
            }
        }

        /** Asks the best untried owner. Without one, it reports the failure once no attempt is open. */
        private void next() {
            if (finished) {
                return;
            }
            boolean late =
                    ownTurn != null && lastFailure != null && node.clock().nanos() >= deadlineNanos;
            NodeId owner = verdict != null || late ? null : bestUntried();
            if (owner != null) {
                if (!tried.isEmpty()) {
                    retried.increment();
                }
                new Attempt(owner).begin();
            } else if (open == 0 || (repeatable && verdict != null)) {
                Failure failure = verdict != null ? verdict : lastFailure != null ? lastFailure : noOwner();
                if (write != null && write.attempt() <= 1 && failure.kind().nothingWritten()) {
                    detours.forget(write);
                }
                finish(Result.failed(failure));
            }
        }

        private @Nullable NodeId bestUntried() {
            List<NodeId> ordered = ownTurn == null && write != null && write.attempt() > 1
                    ? detours.forRetry(write, candidates)
                    : ranking.rank(candidates, key);
            NodeId silent = null;
            for (NodeId owner : ordered) {
                if (tried.contains(owner)) {
                    continue;
                }
                if (tried.isEmpty() || stillAnswers(owner)) {
                    return owner;
                }
                silent = silent == null ? owner : silent;
            }
            return silent;
        }

        /** A candidate may have frozen during the earlier attempts. If this node's links are slow, it is hardly later than the others. */
        private boolean stillAnswers(NodeId owner) {
            return owner.equals(node.self())
                    || node.peers().reachable(owner) && !node.peers().isQuiet(owner);
        }

        private Failure noOwner() {
            return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                    .with("required", ownTurn == null ? 1 : owners.size() / 2 + 1)
                    .with("alive", 0)
                    .with("replicas", nearOnly ? datacenter.near(owners) : owners);
        }

        private void finish(Result<A> result) {
            if (!finished) {
                finished = true;
                done.accept(result);
            }
        }

        /** An unknown outcome of one attempt outweighs the refusal of another, which that very attempt may have caused. */
        private void conclude(Failure failure) {
            if (verdict == null || doubtOf(failure) >= doubtOf(verdict)) {
                verdict = failure;
            }
            next();
        }

        private static int doubtOf(Failure failure) {
            return failure.kind().nothingWritten()
                    ? 0
                    : failure.details().containsKey(Failure.ONLY_EARLIER_ATTEMPTS) ? 1 : 2;
        }

        private boolean namesVersion() {
            return ownTurn != null && write != null && write.namesVersion();
        }

        /** A first attempt of a write is not hedged: its owner would give the client's retry a refusal that the hedge has caused (consensus.md P9). */
        private boolean mayHedge() {
            return !hedged && (write == null || namesVersion() && write.attempt() > 1);
        }

        /** The operation at one owner. */
        private final class Attempt implements PeerCalls.Waiter {
            private final NodeId owner;
            private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
            private boolean ended;

            Attempt(NodeId owner) {
                this.owner = owner;
            }

            void begin() {
                long leftNanos = Math.max(0, deadlineNanos - node.clock().nanos());
                // A read keeps time to ask the others if the first owner does not answer. A write gets the whole time.
                long shareNanos = repeatable
                        ? Math.max(leftNanos / (candidates.size() - tried.size()), Math.min(leftNanos, minShareNanos))
                        : leftNanos;
                tried.add(owner);
                open++;
                if (ownTurn != null) {
                    if (owner.equals(node.self())) {
                        ownTurn.coordinate(Duration.ofNanos(leftNanos), this::coordinated);
                        return;
                    }
                    forwarded.increment();
                } else if (write != null && write.attempt() <= 1) {
                    noteWhereRetriesGo(write);
                }
                lookLater(FIRST_LOOK);
                node.peers().call(owner, request.apply(rowEpoch), Duration.ofNanos(shareNanos), this);
            }

            /** Without a note, a retry goes to the first candidate, or stays on this node if that is an owner. */
            private void noteWhereRetriesGo(WriteCommand first) {
                if (owner.equals(candidates.get(0)) && !owners.contains(node.self())) {
                    detours.forget(first);
                } else {
                    detours.remember(first, owner);
                }
            }

            private void lookLater(Duration delay) {
                if (mayHedge() || namesVersion()) {
                    timer = node.timers().after(delay, () -> look(delay));
                }
            }

            private void look(Duration lastDelay) {
                if (finished) {
                    return;
                }
                if (!mayHedge() && !node.peers().answering(owner)) {
                    // The retry of such a write is decided by any owner, and the client still has time for it.
                    failed(PeerCalls.CallFailure.TIMEOUT);
                    return;
                }
                lookLater(lastDelay.plus(lastDelay.dividedBy(4)));
                NodeId other = mayHedge() && verdict == null && candidates.contains(owner) ? bestUntried() : null;
                if (other != null && ranking.isWorthHedging(owner, other, candidates)) {
                    hedged = true;
                    hedges.increment();
                    timer.cancel();
                    new Attempt(other).begin();
                }
            }

            /** Returns false if it had ended before. */
            private boolean end() {
                if (ended) {
                    return false;
                }
                ended = true;
                open--;
                timer.cancel();
                return true;
            }

            @Override
            public void answered(PeerReply reply) {
                Result<A> result = reader.apply(reply);
                if (result != null) {
                    coordinated(result);
                } else if (end() && !askUnderNewRow(reply)) {
                    // The owner refused before it did anything.
                    lastFailure = Failure.of(kindOf(reply)).with("node", owner);
                    next();
                }
            }

            private void coordinated(Result<A> result) {
                if (!end()) {
                    return;
                }
                Failure failure = result.match(answer -> null, failed -> failed);
                if (failure == null) {
                    finish(result);
                } else if (anotherOwnerMayDo(failure.kind())
                        // At a busy linearizable key, another owner would be a rival, and slow the first one down.
                        && !failure.details().containsKey(Registers.WAITING)) {
                    lastFailure = failure;
                    next();
                } else {
                    conclude(failure);
                }
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                if (!end()) {
                    return;
                }
                if (repeatable || failure == PeerCalls.CallFailure.NOT_SENT) {
                    lastFailure = Failure.of(
                                    repeatable ? Failure.Kind.QUORUM_NOT_MET : Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                            .with("node", owner)
                            .with("cause", failure);
                    next();
                } else {
                    conclude(Failure.of(Failure.Kind.DEADLINE)
                            .with("node", owner)
                            .with("cause", failure));
                }
            }

            /** The row has changed: continues with its present owners, once. */
            private boolean askUnderNewRow(PeerReply reply) {
                PeerReply.Refusal refusal = reply.refusal();
                boolean stale = refusal == PeerReply.Refusal.STALE_RING || refusal == PeerReply.Refusal.NOT_OWNER;
                if (!stale || asksUnderNewRow) {
                    return false;
                }
                asksUnderNewRow = true;
                open++;
                local.whole().fetchRing(owner, () -> {
                    open--;
                    KeyHash hash = local.keyspace().hash(key);
                    owners = ownership.owners(key, hash);
                    rowEpoch = ownership.rowEpoch(hash);
                    findCandidates();
                    next();
                });
                return true;
            }
        }

        private static Failure.Kind kindOf(PeerReply reply) {
            if (!(reply instanceof PeerReply.Refused refused)) {
                return Failure.Kind.NODE_STARTING;
            }
            return switch (refused.refusal()) {
                case OVERLOADED -> Failure.Kind.OVERLOADED;
                case STORAGE_FULL -> Failure.Kind.STORAGE_FULL;
                case CORRUPT -> Failure.Kind.RECORD_CORRUPT;
                case RECORD_TOO_LARGE -> Failure.Kind.TOO_MANY_SIBLINGS;
                case NOT_OWNER, NOT_READY, MALFORMED, HINTS_FULL, EXPIRED, STALE_RING, NO_MOVE ->
                    Failure.Kind.NODE_STARTING;
            };
        }

        private boolean anotherOwnerMayDo(Failure.Kind kind) {
            return switch (kind) {
                case NODE_STARTING,
                        NODE_DRAINING,
                        OVERLOADED,
                        STORAGE_FULL,
                        RECORD_CORRUPT,
                        NOT_ENOUGH_REPLICAS_ALIVE -> true;
                // The owner had only its share of the time.
                case QUORUM_NOT_MET -> repeatable && ownTurn != null;
                case BUCKET_NOT_FOUND,
                        KEY_EMPTY,
                        KEY_TOO_LARGE,
                        VALUE_TOO_LARGE,
                        TOO_MANY_SIBLINGS,
                        CONTEXT_INVALID,
                        CONTEXT_REQUIRED,
                        WRONG_BUCKET_TYPE,
                        CURSOR_EXPIRED,
                        CHANGES_OFF,
                        INDEX_NOT_FOUND,
                        INDEX_NOT_READY,
                        OUTCOME_UNKNOWN,
                        PRECONDITION_FAILED,
                        QUORUM_INVALID,
                        REQUEST_INVALID,
                        NOT_BUILT,
                        DEADLINE -> false;
            };
        }
    }
}
