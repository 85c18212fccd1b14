package dev.quorate.core.coordination;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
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
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates reads: asks R owners, itself first, and one more if a replica is slow or fails; the answer is the merged
 * result. A sloppy read also asks fallbacks of unreachable owners. Stale replicas are repaired after the answer, or
 * before it if the bucket requires that or the answer cannot carry all values. Confined to the event loop.
 */
final class ReadCoordinator {
    /** Limit for unused hedges that are saved up. */
    static final double HEDGE_BURST = 32;

    private final LocalReplica local;
    private final NodeContext node;
    private final Capacity capacity;
    private final ReplicaSide replicaSide;
    private final ReadRepair repair;
    private final Fallbacks fallbacks;
    private final LocalDatacenter datacenter;
    private final AnswerSize sizes;
    private final TokenBucket hedges;
    private final Metrics.Counter hedged;
    private final Metrics.Counter hedgesRefused;
    private final Metrics.Counter conflicting;
    private final Metrics.Counter stale;
    private final Metrics.Counter reads;
    private final Metrics.Counter fallbacksAsked;
    private final Metrics.Counter waited;
    private final Metrics.Counter refused;

    ReadCoordinator(
            LocalReplica local,
            Capacity capacity,
            ReplicaSide replicaSide,
            AnswerSize sizes,
            Fallbacks fallbacks,
            LocalDatacenter datacenter) {
        this.sizes = sizes;
        this.local = local;
        this.node = local.node();
        this.capacity = capacity;
        this.replicaSide = replicaSide;
        this.repair = new ReadRepair(local, replicaSide);
        this.fallbacks = fallbacks;
        this.datacenter = datacenter;
        this.hedges = new TokenBucket(local.config().hedgeBudget() == 0 ? 0 : HEDGE_BURST);
        Metrics metrics = node.metrics();
        this.reads = metrics.counter("reads_coordinated_total", "Reads coordinated");
        this.hedged = metrics.counter("reads_hedged_total", "Slow reads that asked another owner");
        this.hedgesRefused = metrics.counter("reads_hedge_refused_total", "Slow reads not hedged: budget spent");
        this.conflicting = metrics.counter("reads_with_siblings_total", "Reads that returned siblings");
        this.fallbacksAsked = metrics.counter("reads_stood_in_total", "Fallbacks asked by sloppy reads");
        this.waited = metrics.counter("reads_waited_for_repair_total", "Reads that waited for a repair");
        this.refused = metrics.counter("reads_refused_for_size_total", "Reads refused: no memory for the values");
        this.stale = metrics.counter("reads_stale_replica_total", "Answers of stale replicas");
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    void read(GetCommand command, KeyHash hash, Duration timeout, Consumer<Result<GetAnswer>> done) {
        reads.increment();
        hedges.accrue(local.config().hedgeBudget());
        new ReadAttempt(command, hash, timeout, false, done).begin(false);
    }

    /**
     * Like {@link #read}, but asks all reachable owners at once, so that a silent one cannot fail it when the budget for hedges is spent. It repairs
     * nothing, since the write replaces what it finds.
     */
    void readForRewrite(GetCommand command, KeyHash hash, Duration timeout, Consumer<Result<GetAnswer>> done) {
        reads.increment();
        new ReadAttempt(command, hash, timeout, false, done).begin(true);
    }

    private final class ReadAttempt {
        private final GetCommand command;
        private final Key key;
        private final KeyHash hash;
        private final long deadlineNanos;
        private final Consumer<Result<GetAnswer>> done;
        private final int replicas;
        // Those that count: for a local quorum, only the near ones.
        private final List<NodeId> owners;
        private final long rowEpoch;
        private final long asOf = node.asOf();
        private final boolean again;
        private final ReadQuorum quorum;
        private final long begunNanos;
        private @Nullable ReplicaTimes times;
        private final int required;
        private DeadlineWheel.Handle timer;
        private DeadlineWheel.Handle hedge = DeadlineWheel.Handle.NONE;
        private final boolean sloppy;
        // The nodes to ask: this node, reachable owners of its datacenter, those of others, then fallbacks. Among
        // owners, those that have been up for long come first, then the order of preference decides.
        private final List<NodeId> spare;
        // For each fallback the position of its owner, in the order of the fallbacks in spare.
        private @Nullable List<Integer> fallbackPositions;
        private int reachableOwners;
        private final List<NodeId> corrupt = new ArrayList<>(0);
        private int nextSpare;
        private boolean forRewrite;
        private boolean waitedForRepair;
        /** Further answers of replicas are ignored. */
        private boolean abandoned;

        private boolean answering;
        private boolean finished;
        private int upToDate;
        /** Bytes of the replicas' answers, until the client's answer is made from them. */
        private long heldBytes;

        private int overloaded;
        private int repairsAwaited;
        private @Nullable VersionedObject merged;

        /** @param again whether this read begins again because the row has changed */
        ReadAttempt(
                GetCommand command, KeyHash hash, Duration timeout, boolean again, Consumer<Result<GetAnswer>> done) {
            this.command = command;
            this.key = command.key();
            this.hash = hash;
            this.begunNanos = node.clock().nanos();
            this.deadlineNanos = begunNanos + timeout.toNanos();
            this.again = again;
            this.done = done;
            List<NodeId> row = local.ownership().owners(key, hash);
            this.replicas = row.size();
            this.owners = command.localQuorum() ? datacenter.near(row) : row;
            this.rowEpoch = local.ownership().rowEpoch(hash);
            this.required = Math.max(
                    command.localQuorum() ? local.rules().localQuorum(owners.size()) : command.r(), command.pr());
            this.spare = new ArrayList<>(owners.size());
            if (owners.contains(node.self())) {
                spare.add(node.self());
            }
            int settled = spare.size();
            for (NodeId owner : owners) {
                if (!owner.equals(node.self()) && node.peers().reachable(owner)) {
                    // An owner that has just come back is slow, and lacks the writes that it missed.
                    spare.add(node.peers().settled(owner) ? settled++ : spare.size(), owner);
                }
            }
            datacenter.sortNearFirst(spare);
            this.reachableOwners = spare.size();
            this.sloppy = local.rules().usesFallbacks(command.mode());
            this.quorum = new ReadQuorum(reachableOwners, required, command.pr());
            if (sloppy && reachableOwners < owners.size()) {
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
            if (spare.size() < required || reachableOwners < command.pr()) {
                finish(Result.failed(Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                        .with("required", required)
                        .with("alive", spare.size())
                        .with("replicas", owners)));
                return;
            }
            // Peers first: their round trip overlaps with the local look-up.
            int first = nextSpare;
            nextSpare = rewrite ? spare.size() : first + required;
            for (int i = nextSpare - 1; i >= first; i--) {
                ask(i);
            }
            boolean more = nextSpare < spare.size()
                    || sloppy && replicas < node.table().members().size();
            if (!finished && more) {
                hedge = node.timers().after(local.config().hedgeAfter(), this::hedge);
            }
        }

        /** Adds the next fallback for a position, if there is one. */
        private void addFallback(int position) {
            NodeId other = nextOther(position);
            if (other != null) {
                if (fallbackPositions == null) {
                    fallbackPositions = new ArrayList<>(owners.size());
                }
                fallbackPositions.add(position);
                spare.add(other);
                quorum.candidate();
                fallbacksAsked.increment();
            }
        }

        private @Nullable NodeId nextOther(int position) {
            // A coordinator that does not own the key asks itself first.
            if (!owners.contains(node.self()) && !spare.contains(node.self())) {
                return node.self();
            }
            for (NodeId other : fallbacks.of(hash, replicas, owners.get(position))) {
                boolean counts = !command.localQuorum() || datacenter.contains(other);
                if (counts && !spare.contains(other) && node.reachable(other)) {
                    return other;
                }
            }
            return null;
        }

        private boolean standsIn(int index) {
            return index >= reachableOwners;
        }

        private int position(int index) {
            List<Integer> positions = fallbackPositions;
            return standsIn(index) && positions != null
                    ? positions.get(index - reachableOwners)
                    : owners.indexOf(spare.get(index));
        }

        private void hedge() {
            if (finished || abandoned) {
                return;
            }
            if (sloppy && nextSpare >= spare.size()) {
                for (int position = 0; position < owners.size(); position++) {
                    if (!quorum.isAnswered(position) && nextSpare >= spare.size()) {
                        addFallback(position);
                    }
                }
            }
            if (nextSpare >= spare.size()) {
                return;
            }
            if (!hedges.take()) {
                hedgesRefused.increment();
                return;
            }
            hedged.increment();
            ask(nextSpare++);
        }

        private void ask(int index) {
            quorum.asked();
            NodeId replica = spare.get(index);
            int position = position(index);
            if (replica.equals(node.self())) {
                replicaSide.read(key, hash, command.touchSeconds() > 0, reply -> answered(replica, position, reply));
                return;
            }
            call(replica, position, standsIn(index) ? owners.get(position) : null);
        }

        private void call(NodeId replica, int position, @Nullable NodeId standingFor) {
            Duration left = node.timeUntil(deadlineNanos);
            PeerRequest request = new PeerRequest.Read(key, standingFor, rowEpoch, null, command.touchSeconds() > 0);
            node.peers().call(replica, request, left, new PeerCalls.Waiter() {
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
            if (abandoned) {
                return;
            }
            if (reply instanceof PeerReply.ReadReply read) {
                if (answering || finished) {
                    late(replica, read.object());
                } else if (!hold(read.object())) {
                    // No other replica is asked instead, since there is no memory for its answer.
                    abandoned = true;
                    letGo();
                    finish(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                            .with("node", node.self())
                            .with("cause", capacity.account())
                            .with(Failure.VALUE_BYTES, bytesOf(read.object()))));
                } else {
                    times = ReplicaTimes.plus(times, local, begunNanos, replica, true);
                    boolean asOwner = local.rules().countsAsOwner(replica.equals(owners.get(position)));
                    decide(quorum.answered(position, replica, read.object(), asOwner));
                }
                return;
            }
            PeerReply.Refusal refusal = reply.refusal();
            if (refusal == PeerReply.Refusal.STALE_RING && !again && !answering && !finished) {
                readUnderNewRow(replica);
                return;
            }
            if (refusal == PeerReply.Refusal.OVERLOADED && !answering && !finished) {
                // The owner is up. A fallback would find nothing, and only add to the load.
                overloaded++;
                times = ReplicaTimes.plus(times, local, begunNanos, replica, false);
                decide(quorum.failed(replica.equals(owners.get(position))));
                return;
            }
            if (refusal == PeerReply.Refusal.CORRUPT) {
                corrupt.add(replica);
            }
            failed(replica, position);
        }

        /**
         * The row has changed during this read: begins again, once, with the time that is left. Earlier answers do not
         * count, since two rows need not share a node that took part in a write under one of them.
         */
        private void readUnderNewRow(NodeId refusing) {
            abandoned = true;
            local.whole().fetchRing(refusing, () -> {
                if (!finished) {
                    finished = true;
                    letGo();
                    timer.cancel();
                    hedge.cancel();
                    long left = Math.max(0, deadlineNanos - node.clock().nanos());
                    new ReadAttempt(command, hash, Duration.ofNanos(left), true, done).begin(forRewrite);
                }
            });
        }

        /** Drops the answers so far, which unfinished calls would keep in memory. */
        private void letGo() {
            quorum.answers().clear();
            release();
        }

        private void failed(NodeId replica, int position) {
            if (abandoned) {
                return;
            }
            times = ReplicaTimes.plus(times, local, begunNanos, replica, false);
            if (sloppy && !answering && !quorum.isAnswered(position)) {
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
                    : local.rules().versions().merge(known, theirs);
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
                    if (!answering && !finished && nextSpare < spare.size()) {
                        ask(nextSpare++);
                    }
                }
                case OUT_OF_REACH -> finish(Result.failed(notMet()));
            }
        }

        private void answer() {
            answering = true;
            List<NodeId> acknowledged = new ArrayList<>(quorum.answers().size());
            VersionedObject all = null;
            for (ReadQuorum.Answer answer : quorum.answers()) {
                acknowledged.add(answer.replica());
                VersionedObject object = answer.object();
                if (object != null) {
                    all = all == null ? object : local.rules().versions().merge(all, object);
                }
            }
            Report report = new Report(node.self(), acknowledged, required, quorum.primaries(), List.of());
            GetAnswer answer = new GetAnswer(all, report);
            if (forRewrite) {
                abandoned = true;
                finish(Result.of(answer));
                return;
            }
            merged = all;
            if (all != null
                    && all.siblingCount() > 1
                    && local.lifetimes().shown(all).size() > 1) {
                conflicting.increment();
            }
            if (all != null && mustRepairFirst(all)) {
                waited.increment();
                waitedForRepair = true;
                repairFirst(all, answer);
                return;
            }
            finish(Result.of(answer));
            if (all != null) {
                for (ReadQuorum.Answer given : quorum.answers()) {
                    repairIfStale(given.replica(), given.object(), all);
                }
            }
            compareOthers();
        }

        private boolean repairsBeforeAnswers() {
            Bucket bucket = local.keyspace().bucketOf(key);
            // A touch sends nothing if the expiry is late enough, and that may be so on one owner only.
            return command.touchSeconds() > 0 || bucket != null && bucket.readRepair() == Bucket.Repair.BLOCKING;
        }

        /**
         * If the bucket requires it, or the answer cannot carry all values. In the latter case the context does not
         * cover the values that the missing siblings replaced, so a stale replica that coordinated the client's next
         * write would show those again.
         */
        private boolean mustRepairFirst(VersionedObject all) {
            if (!repairsBeforeAnswers() && sizes.fits(all, key)) {
                return false;
            }
            for (ReadQuorum.Answer given : quorum.answers()) {
                upToDate += local.rules().isStale(given.object(), all) ? 0 : 1;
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
                Duration patience = Duration.ofNanos(
                        Math.max(0, deadlineNanos - node.clock().nanos()) / 2);
                timer = node.timers().after(patience, () -> finish(Result.of(answer)));
            }
            for (ReadQuorum.Answer given : quorum.answers()) {
                repairsAwaited += local.rules().isStale(given.object(), all) ? 1 : 0;
            }
            for (ReadQuorum.Answer given : quorum.answers()) {
                if (local.rules().isStale(given.object(), all)) {
                    stale.increment();
                    NodeId owner = owners.get(given.position());
                    repair.repairFor(key, given.replica(), owner, given.object(), all, asOf, done -> {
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
            if (nextSpare < spare.size()
                    && node.random().nextDouble() < local.config().compareProbability()) {
                while (nextSpare < spare.size()) {
                    ask(nextSpare++);
                }
            }
        }

        private void repairAll(NodeId lateOwner, @Nullable VersionedObject theirs, VersionedObject all) {
            repairIfStale(lateOwner, theirs, all);
            VersionedObject before = merged;
            if (before == null || !local.rules().versions().sameDots(before, all)) {
                merged = all;
                for (ReadQuorum.Answer answer : quorum.answers()) {
                    repairIfStale(answer.replica(), answer.object(), all);
                }
            }
        }

        /** Only owners: a fallback delivers its records to the owner and then deletes them. */
        private void repairIfStale(NodeId replica, @Nullable VersionedObject theirs, VersionedObject all) {
            if (owners.contains(replica) && local.rules().isStale(theirs, all)) {
                stale.increment();
                repair.repairIfStale(key, replica, theirs, all, asOf);
            }
        }

        private void expire() {
            finish(Result.failed(notMet()));
        }

        /** Returns false if there is no memory for it. */
        private boolean hold(@Nullable VersionedObject object) {
            long bytes = bytesOf(object);
            // Else the first answers of many reads could take all the memory, and none of them would get its second.
            long expectedBytes = heldBytes == 0 ? bytes * required : bytes;
            if (bytes > 0 && !capacity.hasRoomFor(expectedBytes, heldBytes)) {
                refused.increment();
                return false;
            }
            heldBytes += bytes;
            capacity.hold(bytes);
            return true;
        }

        private static long bytesOf(@Nullable VersionedObject object) {
            return object == null ? 0 : object.valueBytes();
        }

        private void release() {
            capacity.hold(-heldBytes);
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
            String slow = ReplicaTimes.text(times, local, answered, spare.subList(0, nextSpare));
            return slow.isEmpty()
                    ? result
                    : result.match(
                            answer -> Result.of(new GetAnswer(
                                    answer.object(), answer.report().withTimes(slow), answer.partial())),
                            failure -> Result.failed(failure.with(Failure.REPLICA_TIMES, slow)));
        }

        private void finish(Result<GetAnswer> result) {
            if (finished) {
                return;
            }
            finished = true;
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
}
