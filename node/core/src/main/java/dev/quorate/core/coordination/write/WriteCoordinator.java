package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.coordination.quorum.Fallbacks;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates puts and deletes of keys that this node owns, or for which it is a fallback because no owner is
 * reachable. It builds the next record from its own, sends it to the other owners while its own log syncs
 * it, and answers when W nodes have stored it durably. A retried write finds its first attempt. Confined to the event
 * loop.
 */
public final class WriteCoordinator {
    // Used by all attempts.
    final LocalReplica local;
    final ReplicaSide replicaSide;
    final ReadCoordinator reads;
    final DotMint mint;
    final AnswerSize sizes;
    final Fallbacks fallbacks;
    final LocalDatacenter datacenter;
    final QuorumSizes quorums;
    final FallbackTimer fallbackTimer;
    final Rewrites rewrites;
    final RemovalReads removalReads;
    final SemanticsByType semantics;
    final WriteCondition conditions;
    final SizeRefusals refusals;
    final OpenOffers offers;
    final CallWitness witness;
    final OfferMetrics offerMetrics;

    private final NodeContext node;
    private final RequestLedger ledger;
    private final Metrics.Counter retriesAttached;
    private final Metrics.Counter retriesDriven;
    private final Metrics.Counter retriesAnswered;
    private final Metrics.Counter retriesRefused;

    public WriteCoordinator(
            LocalReplica local,
            ReplicaSide replicaSide,
            DotMint mint,
            AnswerSize sizes,
            Fallbacks fallbacks,
            QuorumSizes quorums,
            ReadCoordinator reads,
            RequestLedger ledger) {
        this.conditions = new WriteCondition(local, reads);
        this.local = local;
        this.node = local.node();
        this.replicaSide = replicaSide;
        this.reads = reads;
        this.mint = mint;
        this.sizes = sizes;
        this.fallbacks = fallbacks;
        this.datacenter = quorums.datacenter();
        this.quorums = quorums;
        this.fallbackTimer = new FallbackTimer(local);
        this.ledger = ledger;
        Metrics metrics = node.metrics();
        this.retriesAttached = metrics.counter("retries_attached_total", "Retries that joined the first attempt");
        this.retriesDriven = metrics.counter("retries_driven_total", "Retries that replicated the write again");
        this.retriesAnswered = metrics.counter("retries_answered_total", "Retries answered with the first outcome");
        this.retriesRefused = metrics.counter("retries_refused_total", "Retries refused: too many");
        this.refusals = new SizeRefusals(metrics);
        this.rewrites = new Rewrites(this, local, reads);
        this.removalReads = new RemovalReads(local, reads);
        this.offers = new OpenOffers(local, mint);
        this.witness = new CallWitness(local, replicaSide, offers, mint);
        this.offerMetrics = OfferMetrics.of(metrics);
        this.semantics = new SemanticsByType(local, mint, sizes, conditions, refusals, offers);
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void write(WriteCommand asked, KeyHash hash, Duration timeout, Consumer<Result<WriteAnswer>> done) {
        WriteCommand command = underPresentRow(asked, hash);
        WriteStart start = WriteStart.ofUnknown(command.attempt());
        if (command.requestId().isEmpty()) {
            new WriteAttempt(this, start, command, hash, timeout, null, done).begin();
            return;
        }
        KeyHash id = ledger.idOf(command, hash);
        RequestLedger.KnownWrite known = ledger.find(id, local.nowSeconds());
        if (known == null || known.wasReadBy(command) || known.isLeftInDoubtBefore(command)) {
            RequestLedger.KnownWrite entry = ledger.open(id, command);
            new WriteAttempt(this, start, command, hash, timeout, entry, closing(entry, done)).begin();
            return;
        }
        if (command.attempt() <= 1 && !known.isOf(command)) {
            // If this write joined the other one, it would be acknowledged without being stored. A later attempt of the
            // same write has a higher attempt number.
            done.accept(Result.failed(Failure.of(Failure.Kind.REQUEST_INVALID)
                    .with("field", "request_id")
                    .with("cause", "another write of this key has the same request id")));
            return;
        }
        WriteAnswer answer = known.answer();
        if (known.underWay()) {
            Follower follower = new Follower(command, timeout, done);
            if (known.follow(follower)) {
                retriesAttached.increment();
            } else {
                retriesRefused.increment();
                follower.accept(unknown(Failure.Kind.QUORUM_NOT_MET, "too many retries of this write are waiting"));
            }
        } else if (answer != null && !command.returnSiblings() && reaches(answer, command)) {
            retriesAnswered.increment();
            // After the answer the client may forget the write, so it must not depend on anything that a crash could
            // undo (rules.md A4).
            Follower follower = new Follower(command, timeout, done);
            whenDurable(node.storage().barrier(), () -> follower.accept(Result.of(answer)));
        } else {
            retriesDriven.increment();
            ledger.reopen(known);
            if (semantics.of(local.keyspace().bucketOf(command.key())).rebuildsOnRetry()) {
                RequestLedger.KnownWrite entry = ledger.open(id, command);
                new WriteAttempt(this, WriteStart.rebuild(known), command, hash, timeout, entry, closing(entry, done))
                        .begin();
            } else {
                new WriteAttempt(
                                this,
                                WriteStart.replicateAgain(known),
                                command,
                                hash,
                                timeout,
                                known,
                                closing(known, done))
                        .begin();
            }
        }
    }

    /** Whether the command repeats a write that this node has stored as a fallback, and can complete without a second copy. */
    public boolean hasStoredWithoutOwners(WriteCommand command, KeyHash hash) {
        if (command.attempt() <= 1
                || command.requestId().isEmpty()
                || command.mode() == Mode.STRICT
                || !node.ring().state().allows(Feature.OFFERS)) {
            return false;
        }
        Bucket bucket = local.keyspace().bucketOf(command.key());
        WriteSemantics ofBucket = semantics.of(bucket);
        RequestLedger.KnownWrite known = ledger.find(ledger.idOf(command, hash), local.nowSeconds());
        return known != null
                && known.dot() != null
                && known.overwrite() == Overwrite.UNKNOWN
                && known.isOf(command)
                && bucket != null
                && ofBucket.isOffered(command, bucket.blindWrites())
                && (known.answer() != null || !ofBucket.rebuildsOnRetry());
    }

    /** Answers the question of a repetition that another node coordinates. */
    public void findCall(PeerRequest.FindCall question, KeyHash hash, Consumer<PeerReply> answer) {
        witness.answer(question, hash, answer);
    }

    /** Whether the node is reachable, and has not stopped answering either. */
    boolean answers(NodeId other) {
        return other.equals(node.self())
                || node.reachable(other) && !node.peers().isQuiet(other);
    }

    /** Merges two records, of which either may be absent. */
    @Nullable
    VersionedObject merge(@Nullable VersionedObject one, @Nullable VersionedObject other) {
        return one == null ? other : other == null ? one : local.versions().merge(one, other);
    }

    private Consumer<Result<WriteAnswer>> closing(RequestLedger.KnownWrite entry, Consumer<Result<WriteAnswer>> done) {
        return result -> {
            ledger.close(entry, result);
            done.accept(result);
        };
    }

    /** The datacenter may have gained or lost an owner since the command was checked, or the bucket may have more replicas. */
    WriteCommand underPresentRow(WriteCommand command, KeyHash hash) {
        if (!command.localQuorum() && local.ownership().phaseEpoch() == 0) {
            return command;
        }
        int w = quorums.w(
                command.key(),
                command.level(),
                command.localQuorum(),
                command.w(),
                local.ownership().writeOwners(command.key(), hash));
        return w == command.w() ? command : command.withW(w);
    }

    /** Null if storage takes such a write now. */
    @Nullable
    Failure refusedByStorage(WriteKind kind) {
        Storage.Pressure refusal = node.storage().refusal(kind);
        if (refusal == null) {
            return null;
        }
        return switch (refusal) {
            case OVERLOADED -> Failure.of(Failure.Kind.OVERLOADED).with("node", node.self());
            case STORAGE_FULL -> Failure.of(Failure.Kind.STORAGE_FULL).with("node", node.self());
        };
    }

    /**
     * Whether enough nodes hold the write for this command: another attempt may have required fewer, or counted fallbacks or other datacenters.
     */
    private boolean reaches(WriteAnswer answer, WriteCommand command) {
        List<NodeId> holders = answer.report().acknowledged();
        int far = command.localQuorum() ? datacenter.far(holders).size() : 0;
        int owners = command.mode() == Mode.STRICT ? Math.max(command.w(), command.pw()) : command.pw();
        return far == 0 && holders.size() >= command.w() && answer.report().primaries() >= owners;
    }

    private Result<WriteAnswer> unknown(Failure.Kind kind, String cause) {
        return WriteAttempt.unknown(node.self(), kind, cause);
    }

    /** A write whose sync failed must never be acknowledged (rules.md A4). */
    void whenDurable(CompletionStage<Storage.Durable> durable, Runnable then) {
        Watched.whenComplete(durable, node.loop(), (done, failure) -> {
            // A failed log has ended the process, or soon will. When its deadline passes, the client gets "unknown",
            // which is true.
            if (failure == null) {
                then.run();
            }
        });
    }

    /** A retry that waits for its first attempt, or for the disk, but not beyond its own deadline. */
    private final class Follower implements Consumer<Result<WriteAnswer>> {
        private final WriteCommand command;
        private final Consumer<Result<WriteAnswer>> done;
        private final DeadlineWheel.Handle timer;
        private boolean ended;

        Follower(WriteCommand command, Duration timeout, Consumer<Result<WriteAnswer>> done) {
            this.command = command;
            this.done = done;
            this.timer = node.timers()
                    .after(
                            timeout,
                            () -> accept(unknown(Failure.Kind.DEADLINE, "an earlier attempt is still under way")));
        }

        @Override
        public void accept(Result<WriteAnswer> result) {
            if (!ended) {
                ended = true;
                timer.cancel();
                boolean tooFew = result.match(answer -> !reaches(answer, command), failure -> false);
                done.accept(
                        tooFew
                                ? unknown(Failure.Kind.QUORUM_NOT_MET, "an earlier attempt required fewer replicas")
                                : result);
            }
        }
    }
}
