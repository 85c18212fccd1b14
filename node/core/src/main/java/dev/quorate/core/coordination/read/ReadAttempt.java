package dev.quorate.core.coordination.read;

import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.quorum.ReadQuorum;
import dev.quorate.core.coordination.quorum.ReplicaTimes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at one read, under one version of the key's row. It asks the nodes that {@link ReadTargets} chooses, answers when {@link ReadQuorum} is
 * met, and repairs stale replicas. Confined to the event loop.
 */
final class ReadAttempt {
    private enum ReadPhase {
        /** Answers of replicas count towards the quorum. */
        COLLECTING,
        /** The quorum is met. The client may still have to wait for repairs. */
        ANSWERING,
        /** Answers of replicas are ignored, but the client still waits, as it does while a newer ring is fetched. */
        ABANDONING,
        /** Finished without a quorum. Late answers may still cause repairs. */
        MISSED,
        /** Finished after the quorum was met. Late answers may still cause repairs. */
        ANSWERED,
        /** Finished, or replaced by another attempt. Late answers are ignored. */
        ABANDONED;

        ReadPhase finished() {
            return switch (this) {
                case COLLECTING, MISSED -> MISSED;
                case ANSWERING, ANSWERED -> ANSWERED;
                case ABANDONING, ABANDONED -> ABANDONED;
            };
        }

        boolean isFinished() {
            return this == finished();
        }

        boolean lacksQuorum() {
            return this == COLLECTING || this == MISSED;
        }

        boolean ignoresAnswers() {
            return this == ABANDONING || this == ABANDONED;
        }
    }

    private final ReadCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final GetCommand command;
    private final Key key;
    private final KeyHash hash;
    private final long deadlineNanos;
    private final Consumer<Result<GetAnswer>> done;
    private final int replicas;
    // Those that count: for a local quorum, only the near ones.
    private final List<NodeId> owners;
    private final long rowEpoch;
    private final long asOf;
    private final boolean again;
    private final ReadQuorum quorum;
    private final long begunNanos;
    private @Nullable ReplicaTimes times;
    private final int required;
    private DeadlineWheel.Handle timer;
    private DeadlineWheel.Handle hedge = DeadlineWheel.Handle.NONE;
    private final boolean sloppy;
    private final ReadTargets targets;
    private List<NodeId> corrupt = List.of();
    private ReadPhase phase = ReadPhase.COLLECTING;
    private boolean forRewrite;
    private boolean waitedForRepair;
    private int upToDate;
    /** Bytes of the replicas' answers, until the client's answer is made from them. */
    private long heldBytes;

    private int overloaded;
    private int repairsAwaited;
    private @Nullable VersionedObject merged;

    /** @param again whether this read begins again because the row has changed */
    ReadAttempt(
            ReadCoordinator coordinator,
            GetCommand command,
            KeyHash hash,
            Duration timeout,
            boolean again,
            Consumer<Result<GetAnswer>> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.asOf = node.asOf();
        this.command = command;
        this.key = command.key();
        this.hash = hash;
        this.begunNanos = node.clock().nanos();
        this.deadlineNanos = begunNanos + timeout.toNanos();
        this.again = again;
        this.done = done;
        List<NodeId> row = local.ownership().owners(key, hash);
        this.replicas = row.size();
        this.owners = command.localQuorum() ? coordinator.datacenter.near(row) : row;
        this.rowEpoch = local.ownership().rowEpoch(hash);
        this.required = Math.max(
                command.localQuorum() ? QuorumSizes.localQuorumOf(owners.size()) : coordinator.quorums.r(command),
                command.pr());
        this.targets = new ReadTargets(coordinator.view, key, owners, command.localQuorum());
        this.sloppy = command.mode() == Mode.SLOPPY;
        this.quorum = new ReadQuorum(targets.reachableOwners(), required, command.pr());
        if (sloppy && targets.reachableOwners() < owners.size()) {
            for (int position = 0; position < owners.size(); position++) {
                if (!node.reachable(owners.get(position))) {
                    addFallback(position);
                }
            }
        }
        this.timer = node.timers().after(timeout, this::expire);
    }

    void begin(boolean rewrite) {
        forRewrite = rewrite;
        if (targets.size() < required || targets.reachableOwners() < command.pr()) {
            refuse(targets.size());
            return;
        }
        // Peers first: their round trip overlaps with the local look-up.
        int first = rewrite ? targets.size() : required;
        targets.takeFirst(first);
        for (int i = first - 1; i >= 0; i--) {
            ask(i);
        }
        boolean more =
                targets.hasNext() || sloppy && replicas < node.table().members().size();
        if (!phase.isFinished() && (more || required > 1)) {
            hedge = node.timers().after(local.config().hedgeAfter(), this::hedge);
        }
    }

    private void refuse(int alive) {
        finish(Result.failed(Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                .with("required", required)
                .with("alive", alive)
                .with("replicas", owners)));
    }

    private void watchLater() {
        hedge = node.timers().after(ReadCoordinator.WATCH_INTERVAL, this::watch);
    }

    /**
     * A coordinator that is cut off says so before the deadline, while its client still has time for another node (limping.md K5). A replica that has
     * stopped answering is replaced outside the budget for hedges: that guards against load, and all reads that a freeze catches need a hedge at once.
     */
    private void watch() {
        if (phase != ReadPhase.COLLECTING) {
            return;
        }
        int alive = (int) targets.all().stream().filter(node::reachable).count();
        if (alive < required && coordinator.ranking.limps()) {
            refuse(alive);
            return;
        }
        watchLater();
        long answering = targets.taken().stream()
                .filter(target -> target.equals(node.self()) || !node.peers().isQuiet(target))
                .count();
        if (answering < required && targets.hasNext() && local.config().hedgeBudget() > 0) {
            coordinator.hedged.increment();
            ask(targets.takeNext());
        }
    }

    /** Adds the next fallback for a position, if there is one. */
    private void addFallback(int position) {
        if (targets.addFallback(position, coordinator.fallbacks.of(hash, replicas, owners.get(position)))) {
            quorum.candidate();
            coordinator.fallbacksAsked.increment();
        }
    }

    private void hedge() {
        if (phase.isFinished() || phase.ignoresAnswers()) {
            return;
        }
        watchLater();
        if (sloppy && !targets.hasNext()) {
            for (int position = 0; position < owners.size(); position++) {
                if (!quorum.isAnswered(position) && !targets.hasNext()) {
                    addFallback(position);
                }
            }
        }
        if (!targets.hasNext()) {
            return;
        }
        if (!coordinator.hedges.take()) {
            coordinator.hedgesRefused.increment();
            return;
        }
        coordinator.hedged.increment();
        ask(targets.takeNext());
    }

    private void ask(int index) {
        quorum.asked();
        NodeId replica = targets.node(index);
        int position = targets.position(index);
        if (replica.equals(node.self())) {
            coordinator.replicaSide.read(
                    key, hash, command.touchSeconds() > 0, reply -> answered(replica, position, reply));
            return;
        }
        call(replica, position, targets.isFallback(index) ? owners.get(position) : null);
    }

    private void call(NodeId replica, int position, @Nullable NodeId standingFor) {
        Duration left = node.timeUntil(deadlineNanos);
        PeerRequest request = new PeerRequest.Read(key, standingFor, rowEpoch, null, command.touchSeconds() > 0);
        // No client waits for a read that only compares.
        boolean deferred = phase.isFinished();
        node.peers().call(replica, request, left, deferred, new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                ReadAttempt.this.answered(replica, position, reply);
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                ReadAttempt.this.failed(replica, position);
            }
        });
    }

    private void answered(NodeId replica, int position, PeerReply reply) {
        if (phase.ignoresAnswers()) {
            return;
        }
        if (reply instanceof PeerReply.ReadReply read) {
            if (phase != ReadPhase.COLLECTING) {
                late(replica, read.object());
            } else if (!hold(read.valueBytes())) {
                // No other replica is asked instead, since there is no memory for its answer.
                phase = ReadPhase.ABANDONING;
                letGo();
                finish(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                        .with("node", node.self())
                        .with("cause", coordinator.capacity.account())
                        .with(Failure.VALUE_BYTES, read.valueBytes())));
            } else {
                times = ReplicaTimes.plus(times, local, begunNanos, replica, true);
                boolean asOwner = replica.equals(owners.get(position));
                decide(quorum.answered(position, replica, read.object(), asOwner));
            }
            return;
        }
        PeerReply.Refusal refusal = reply.refusal();
        if (refusal == PeerReply.Refusal.STALE_RING && !again && phase == ReadPhase.COLLECTING) {
            readUnderNewRow(replica);
            return;
        }
        if (refusal == PeerReply.Refusal.OVERLOADED && phase == ReadPhase.COLLECTING) {
            // The owner is up. A fallback would find nothing, and only add to the load.
            overloaded++;
            times = ReplicaTimes.plus(times, local, begunNanos, replica, false);
            decide(quorum.failed(replica.equals(owners.get(position))));
            return;
        }
        if (refusal == PeerReply.Refusal.CORRUPT) {
            corrupt = new ArrayList<>(corrupt);
            corrupt.add(replica);
        }
        failed(replica, position);
    }

    /**
     * The row has changed during this read: begins again, once, with the time that is left. Earlier answers do not
     * count, since two rows need not share a node that took part in a write under one of them.
     */
    private void readUnderNewRow(NodeId refusing) {
        phase = ReadPhase.ABANDONING;
        local.whole().fetchRing(refusing, () -> {
            if (!phase.isFinished()) {
                phase = phase.finished();
                letGo();
                timer.cancel();
                hedge.cancel();
                long left = Math.max(0, deadlineNanos - node.clock().nanos());
                new ReadAttempt(coordinator, command, hash, Duration.ofNanos(left), true, done).begin(forRewrite);
            }
        });
    }

    /** Drops the answers so far, which unfinished calls would keep in memory. */
    private void letGo() {
        quorum.answers().clear();
        release();
    }

    private void failed(NodeId replica, int position) {
        if (phase.ignoresAnswers()) {
            return;
        }
        times = ReplicaTimes.plus(times, local, begunNanos, replica, false);
        if (sloppy && phase.lacksQuorum() && !quorum.isAnswered(position)) {
            addFallback(position);
        }
        decide(quorum.failed(replica.equals(owners.get(position))));
    }

    /**
     * An answer that the client no longer needs, because of a hedge. It may still show a stale replica, or
     * something newer.
     */
    private void late(NodeId owner, @Nullable VersionedObject theirs) {
        VersionedObject known = merged;
        VersionedObject all = known == null || theirs == null
                ? (known == null ? theirs : known)
                : local.versions().merge(known, theirs);
        if (all != null) {
            repairAll(owner, theirs, all);
        }
    }

    private void decide(ReadQuorum.ReadDecision decision) {
        switch (decision) {
            case WAIT -> {}
            case MET -> answer();
            case ASK_ANOTHER -> {
                // At the deadline the calls end as well, in the same tick.
                if (phase == ReadPhase.COLLECTING && targets.hasNext()) {
                    ask(targets.takeNext());
                }
            }
            case OUT_OF_REACH -> finish(Result.failed(notMet()));
        }
    }

    private void answer() {
        phase = ReadPhase.ANSWERING;
        List<ReadQuorum.Answer> answers = quorum.answers();
        List<NodeId> acknowledged = new ArrayList<>(answers.size());
        VersionedObject all = null;
        for (int i = 0; i < answers.size(); i++) {
            ReadQuorum.Answer answer = answers.get(i);
            acknowledged.add(answer.replica());
            VersionedObject object = answer.object();
            if (object != null) {
                all = all == null ? object : local.versions().merge(all, object);
            }
        }
        Report report = new Report(node.self(), acknowledged, required, quorum.primaries(), List.of());
        GetAnswer answer = new GetAnswer(all, report);
        if (forRewrite) {
            phase = ReadPhase.ABANDONING;
            finish(Result.of(answer));
            return;
        }
        merged = all;
        if (all != null
                && all.siblingCount() > 1
                && local.keyspace().typeOf(key) != BucketType.SET
                && local.lifetimes().shown(all).size() > 1) {
            coordinator.conflicting.increment();
        }
        if (all != null && needsJointRepair(all) && report.strict()) {
            coordinator.waited.increment();
            waitedForRepair = true;
            new JointRepair(
                            coordinator,
                            command,
                            hash,
                            deadlineNanos,
                            held -> finish(
                                    held
                                            ? Result.of(answer)
                                            : Result.failed(notMet().with(
                                                            "cause",
                                                            "too few of the old and new owners stored what was read"))))
                    .send(PeerRequest.Replicate.of(key, all, PeerRequest.Cause.CLIENT, asOf));
            return;
        }
        if (all != null && mustRepairFirst(all)) {
            coordinator.waited.increment();
            waitedForRepair = true;
            repairFirst(all, answer);
            return;
        }
        finish(Result.of(answer));
        for (int i = 0; all != null && i < answers.size(); i++) {
            repairIfStale(answers.get(i).replica(), answers.get(i).object(), all);
        }
        compareOthers();
    }

    /** While the replicas are raised, a blocking read leaves what it shows on the quorums of both the old and all owners (rules.md H1). */
    private boolean needsJointRepair(VersionedObject all) {
        return (local.ownership().raiseOf(key) != null
                        || rowEpoch < local.ownership().phaseEpoch())
                && repairsBeforeAnswers()
                && local.fits(new StoredRecord(key, all, null));
    }

    private boolean repairsBeforeAnswers() {
        Bucket bucket = local.keyspace().bucketOf(key);
        // A touch sends nothing if the expiry is late enough, and that may be so on one owner only.
        return command.touchSeconds() > 0
                || command.blockingRepair()
                || bucket != null && bucket.readRepair() == Bucket.Repair.BLOCKING;
    }

    /**
     * If the bucket or the client requires it, or the answer cannot carry all values. In the latter case the context does not
     * cover the values that the missing siblings replaced, so a stale replica that coordinated the client's next
     * write would show those again.
     */
    private boolean mustRepairFirst(VersionedObject all) {
        if (!repairsBeforeAnswers() && coordinator.sizes.fits(all, key)) {
            return false;
        }
        for (ReadQuorum.Answer given : quorum.answers()) {
            upToDate += local.versions().isStale(given.object(), all) ? 0 : 1;
        }
        return upToDate < required;
    }

    /**
     * Repairs stale replicas before the answer, so that the next read shows no less than this one. If the bucket
     * guarantees that and a replica cannot be repaired now, the read fails; the client may retry it.
     */
    private void repairFirst(VersionedObject all, GetAnswer answer) {
        if (!repairsBeforeAnswers()) {
            // Repairs of a large record may take longer than the client waits, and the answer is ready.
            timer.cancel();
            Duration patience =
                    Duration.ofNanos(Math.max(0, deadlineNanos - node.clock().nanos()) / 2);
            timer = node.timers().after(patience, () -> finish(Result.of(answer)));
        }
        for (ReadQuorum.Answer given : quorum.answers()) {
            repairsAwaited += local.versions().isStale(given.object(), all) ? 1 : 0;
        }
        for (ReadQuorum.Answer given : quorum.answers()) {
            if (local.versions().isStale(given.object(), all)) {
                coordinator.stale.increment();
                NodeId owner = owners.get(given.position());
                coordinator.repair.repairFor(key, given.replica(), owner, all, asOf, done -> {
                    repairsAwaited--;
                    upToDate += done ? 1 : 0;
                    if (upToDate >= required) {
                        finish(Result.of(answer));
                    } else if (repairsAwaited == 0) {
                        finish(repairsBeforeAnswers() ? Result.failed(notMet()) : Result.of(answer));
                    }
                });
            }
        }
    }

    /**
     * Some reads also ask the owners that they did not need. Otherwise, what R replicas agree on might be missing
     * on another one for ever.
     */
    private void compareOthers() {
        if (targets.hasNext() && node.random().nextDouble() < local.config().compareProbability()) {
            while (targets.hasNext()) {
                ask(targets.takeNext());
            }
        }
    }

    private void repairAll(NodeId lateOwner, @Nullable VersionedObject theirs, VersionedObject all) {
        repairIfStale(lateOwner, theirs, all);
        VersionedObject before = merged;
        if (before == null || !local.versions().sameDots(before, all)) {
            merged = all;
            for (ReadQuorum.Answer answer : quorum.answers()) {
                repairIfStale(answer.replica(), answer.object(), all);
            }
        }
    }

    /** Only owners: a fallback delivers its records to the owner and then deletes them. */
    private void repairIfStale(NodeId replica, @Nullable VersionedObject theirs, VersionedObject all) {
        if (owners.contains(replica) && local.versions().isStale(theirs, all)) {
            coordinator.stale.increment();
            coordinator.repair.repairIfStale(key, replica, theirs, all, asOf);
        }
    }

    private void expire() {
        finish(Result.failed(notMet()));
    }

    /** Returns false if there is no memory for it. */
    private boolean hold(long bytes) {
        // Else the first answers of many reads could take all the memory, and none of them would get its second.
        long expectedBytes = heldBytes == 0 ? bytes * required : bytes;
        if (bytes > 0 && !coordinator.capacity.hasRoomFor(expectedBytes, heldBytes)) {
            coordinator.refused.increment();
            return false;
        }
        heldBytes += bytes;
        coordinator.capacity.hold(bytes);
        return true;
    }

    private void release() {
        coordinator.capacity.hold(-heldBytes);
        heldBytes = 0;
    }

    private Failure notMet() {
        if (overloaded > 0 && quorum.answers().size() + overloaded >= required) {
            return Failure.of(Failure.Kind.OVERLOADED)
                    .with("cause", overloaded + " of the replicas " + owners + " have no memory left for answers");
        }
        if (quorum.answers().isEmpty() && !corrupt.isEmpty()) {
            return Failure.of(Failure.Kind.RECORD_CORRUPT).with("nodes", corrupt);
        }
        List<NodeId> answered = new ArrayList<>();
        for (ReadQuorum.Answer answer : quorum.answers()) {
            answered.add(answer.replica());
        }
        return Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("required", required)
                .with("acknowledged", answered.size())
                .with("nodes", answered)
                .with("replicas", owners);
    }

    private Result<GetAnswer> withTimes(Result<GetAnswer> result) {
        List<NodeId> answered =
                quorum.answers().stream().map(ReadQuorum.Answer::replica).toList();
        String slow = ReplicaTimes.text(times, local, answered, targets.taken());
        return slow.isEmpty()
                ? result
                : result.match(
                        answer -> Result.of(
                                new GetAnswer(answer.object(), answer.report().withTimes(slow), answer.partial())),
                        failure -> Result.failed(failure.with(Failure.REPLICA_TIMES, slow)));
    }

    private void finish(Result<GetAnswer> result) {
        if (phase.isFinished()) {
            return;
        }
        phase = phase.finished();
        timer.cancel();
        hedge.cancel();
        try {
            boolean quick = times == null && !waitedForRepair && result instanceof Result.Answered;
            done.accept(quick || !ReplicaTimes.isSlow(local, begunNanos) ? result : withTimes(result));
        } finally {
            release();
        }
    }
}
