package dev.quorate.core.coordination;

import dev.quorate.core.consensus.Registers;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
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
 * Owners in this datacenter come first (rules.md D2), and only they coordinate a local quorum.
 * A write that has left this node is never sent again (rules.md A11); a client's
 * retry of it goes to the same owner, if that is reachable. If every owner has refused it, nothing was written.
 * Confined to the event loop.
 */
final class Forwarder {
    /** Coordinates an operation on this node, when its turn among the owners has come. */
    interface OwnTurn<A> {
        void coordinate(Duration timeout, Consumer<Result<A>> done);
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final LocalDatacenter datacenter;
    private final Metrics.Counter forwarded;
    private final Metrics.Counter retried;

    Forwarder(LocalReplica local, LocalDatacenter datacenter) {
        this.datacenter = datacenter;
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.forwarded = node.metrics().counter("forwarded_total", "Operations forwarded to an owner");
        this.retried = node.metrics().counter("forwarded_again_total", "Operations forwarded to a second owner");
    }

    void get(GetCommand command, List<NodeId> owners, Duration timeout, Consumer<Result<GetAnswer>> done) {
        forwarded.increment();
        int near = datacenter.near(owners).size();
        new Hop<>(
                        epoch -> new PeerRequest.ForwardGet(command, epoch),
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

    void write(WriteCommand command, List<NodeId> owners, Duration timeout, Consumer<Result<WriteAnswer>> done) {
        forwarded.increment();
        new Hop<>(
                        epoch -> new PeerRequest.ForwardWrite(command, epoch),
                        owners,
                        command.localQuorum(),
                        // The same owner for every attempt, since it knows the earlier ones.
                        command.requestId().hashCode(),
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedWrite write ? write.result() : null)
                .begin(null);
    }

    /** For a linearizable key: all nodes try the owners in the order of the row, so that its requests meet at one (consensus.md P7). */
    void getInOrder(
            GetCommand command,
            List<NodeId> owners,
            Duration timeout,
            OwnTurn<GetAnswer> here,
            Consumer<Result<GetAnswer>> done) {
        new Hop<>(
                        epoch -> new PeerRequest.ForwardGet(command, epoch),
                        owners,
                        false,
                        0,
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedGet get ? get.result() : null)
                .begin(here);
    }

    /** Like {@link #getInOrder}. */
    void writeInOrder(
            WriteCommand command,
            List<NodeId> owners,
            Duration timeout,
            OwnTurn<WriteAnswer> here,
            Consumer<Result<WriteAnswer>> done) {
        new Hop<>(
                        epoch -> new PeerRequest.ForwardWrite(command, epoch),
                        owners,
                        false,
                        0,
                        timeout,
                        done,
                        reply -> reply instanceof PeerReply.ForwardedWrite write ? write.result() : null)
                .begin(here);
    }

    private final class Hop<A> implements PeerCalls.Waiter {
        private final LongFunction<PeerRequest.Keyed> request;
        private final Key key;
        private final boolean repeatable;
        private final boolean nearOnly;
        private final int start;
        private final long deadlineNanos;
        private final Consumer<Result<A>> done;
        private final Function<PeerReply, @Nullable Result<A>> reader;
        private final List<NodeId> candidates = new ArrayList<>();
        private List<NodeId> owners;
        private long rowEpoch;
        private boolean asksUnderNewRow;
        private int tried;
        private @Nullable Failure lastFailure;
        // Null unless the owners are tried in the order of the row, this node among them.
        private @Nullable OwnTurn<A> ownTurn;

        Hop(
                LongFunction<PeerRequest.Keyed> request,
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
            this.repeatable = any instanceof PeerRequest.ForwardGet;
            this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
            this.done = done;
            this.reader = reader;
            this.owners = owners;
            this.rowEpoch = ownership.rowEpoch(local.keyspace().hash(key));
        }

        void begin(@Nullable OwnTurn<A> here) {
            ownTurn = here;
            findCandidates();
            next();
        }

        private void findCandidates() {
            candidates.clear();
            tried = 0;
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

        void next() {
            boolean late =
                    ownTurn != null && lastFailure != null && node.clock().nanos() >= deadlineNanos;
            if (tried == candidates.size() || late) {
                done.accept(Result.failed(
                        lastFailure != null
                                ? lastFailure
                                : Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                                        .with("required", ownTurn == null ? 1 : owners.size() / 2 + 1)
                                        .with("alive", 0)
                                        .with("replicas", nearOnly ? datacenter.near(owners) : owners)));
                return;
            }
            if (tried > 0) {
                retried.increment();
            }
            long leftNanos = Math.max(0, deadlineNanos - node.clock().nanos());
            // A read keeps time to ask the others if the first owner does not answer. A write is sent once and gets the
            // whole time.
            long shareNanos = repeatable ? leftNanos / (candidates.size() - tried) : leftNanos;
            NodeId owner = candidates.get(tried++);
            if (ownTurn != null) {
                if (owner.equals(node.self())) {
                    ownTurn.coordinate(Duration.ofNanos(leftNanos), this::coordinated);
                    return;
                }
                forwarded.increment();
            }
            node.peers().call(owner, request.apply(rowEpoch), Duration.ofNanos(shareNanos), this);
        }

        @Override
        public void answered(PeerReply reply) {
            Result<A> result = reader.apply(reply);
            if (result == null) {
                // The owner refused before it did anything.
                if (askUnderNewRow(reply)) {
                    return;
                }
                lastFailure = Failure.of(kindOf(reply)).with("node", candidates.get(tried - 1));
                next();
                return;
            }
            coordinated(result);
        }

        private void coordinated(Result<A> result) {
            Failure failure = result.match(answer -> null, failed -> failed);
            // At a busy linearizable key, another owner would be a rival, and slow the first one down further.
            if (failure != null
                    && anotherOwnerMayDo(failure.kind())
                    && !failure.details().containsKey(Registers.WAITING)) {
                lastFailure = failure;
                next();
                return;
            }
            done.accept(result);
        }

        @Override
        public void failed(PeerCalls.CallFailure failure) {
            if (repeatable || failure == PeerCalls.CallFailure.NOT_SENT) {
                lastFailure = Failure.of(
                                repeatable ? Failure.Kind.QUORUM_NOT_MET : Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                        .with("node", candidates.get(tried - 1))
                        .with("cause", failure);
                next();
                return;
            }
            done.accept(Result.failed(Failure.of(Failure.Kind.DEADLINE)
                    .with("node", candidates.get(tried - 1))
                    .with("cause", failure)));
        }

        /** The row has changed: continues with its present owners, once. */
        private boolean askUnderNewRow(PeerReply reply) {
            PeerReply.Refusal refusal = reply.refusal();
            boolean stale = refusal == PeerReply.Refusal.STALE_RING || refusal == PeerReply.Refusal.NOT_OWNER;
            if (!stale || asksUnderNewRow) {
                return false;
            }
            asksUnderNewRow = true;
            local.whole().fetchRing(candidates.get(tried - 1), () -> {
                KeyHash hash = local.keyspace().hash(key);
                owners = ownership.owners(key, hash);
                rowEpoch = ownership.rowEpoch(hash);
                findCandidates();
                next();
            });
            return true;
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
