package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.ReplicaTimes;
import dev.quorate.core.coordination.quorum.WriteQuorum;
import dev.quorate.core.coordination.write.WriteSemantics.FollowUp;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at one write, with the same steps for every type of bucket: it checks that a quorum is reachable, reads
 * other owners if the write needs that, builds and stores this node's record, replicates it through
 * {@link WriteFanOut}, and answers when W nodes have it. {@link WriteSemantics} decides what differs by type. A plain
 * write or one of a set is stored only when its {@link OfferedWrite} has settled what it replaces. Below that level, it may continue in {@link Rewrites}. {@link WritePhase} has its states. Confined to the event loop.
 */
final class WriteAttempt implements WriteFanOut.QuorumListener, WriteSemantics.Outcome {
    private static final String TOO_MANY_WRITES = "too many writes of this key are waiting";
    private static final String SLOT_MOVED = "the slot moved to another node before the write began";

    /**
     * What the answer will say of the record that is being replicated.
     *
     * @param dot null for an earlier attempt that the owners have found
     * @param incomplete whether a plain write needs a second copy even if it is alone
     */
    private record SentRecord(
            @Nullable Dot dot,
            CausalContext context,
            @Nullable VersionedObject siblings,
            long number,
            long numberExpiryMillis,
            boolean incomplete) {}

    private final WriteCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final WriteStart start;
    private final WriteCommand command;
    private final Key key;
    private final KeyHash hash;
    private final RequestLedger.@Nullable KnownWrite entry;
    private final Consumer<Result<WriteAnswer>> done;
    private final RingState ring;
    private final List<NodeId> owners;
    private final WriteFanOut fanOut;
    private final long begunNanos;
    private final long deadlineNanos;
    private final Bucket.BlindWrites policy;
    private final WriteSemantics semantics;
    private final boolean plain;
    private final boolean removes;
    private final long call;
    private final long asOf;
    // Null unless the write is offered.
    private final @Nullable OfferedWrite offered;
    private final FollowUp followUp;
    // Null unless the owners judge the write.
    private final @Nullable ContestTally tally;
    // Null unless a single node may acknowledge the write.
    private final @Nullable LoneCopy lone;

    private WritePhase phase = WritePhase.NEW;
    private DeadlineWheel.Handle timer;

    // READING sets these. The first is what other owners held before a removal in a set or counter.
    private RemovalReads.@Nullable Observed observed;
    private CausalContext alsoSuperseded;

    // BUILDING sets these. This node's former record is kept only while the next one is built, so that no waiting write
    // retains it.
    private @Nullable StoredRecord replaced;
    private @Nullable StoredRecord basis;
    private @Nullable Dot firstDot;
    private int expirySeconds;

    // REPLICATING sets these.
    private @Nullable SentRecord replicated;
    private @Nullable ReplicaTimes times;
    private boolean missedMark;

    WriteAttempt(
            WriteCoordinator coordinator,
            WriteStart start,
            WriteCommand command,
            KeyHash hash,
            Duration timeout,
            RequestLedger.@Nullable KnownWrite entry,
            Consumer<Result<WriteAnswer>> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.start = start;
        this.alsoSuperseded = start.superseded();
        this.command = command;
        this.key = command.key();
        this.hash = hash;
        this.entry = entry;
        this.done = done;
        this.ring = node.ring().state();
        this.owners = local.ownership().writeOwners(key, hash);
        this.begunNanos = node.clock().nanos();
        this.deadlineNanos = begunNanos + timeout.toNanos();
        this.asOf = start.kind() == WriteStart.StartKind.REWRITE
                ? start.asOf()
                : ring.version().packed();
        Bucket bucket = local.keyspace().bucketOf(key);
        this.policy = bucket == null ? Bucket.BlindWrites.SIBLING : bucket.blindWrites();
        this.semantics = coordinator.semantics.of(bucket);
        this.plain = semantics.isPlain(command, policy);
        this.fanOut = new WriteFanOut(
                coordinator,
                key,
                hash,
                owners,
                command.mode(),
                deadlineNanos,
                coordinator.quorums.forWrite(
                        key, command.level(), command.localQuorum(), command.w(), command.pw(), owners),
                this);
        this.removes = ring.allows(Feature.MAJORITY_REMOVALS) && semantics.removesUnnamed(command, policy);
        this.call = entry != null && ring.allows(Feature.OFFERS) && semantics.isOffered(command, policy)
                ? entry.fingerprint()
                : PeerRequest.Replicate.NO_CALL;
        this.offered = offeredWrite();
        boolean plainFirstCopy = plain && !start.isSecondCopy();
        this.followUp = plainFirstCopy && offered == null ? followUp() : FollowUp.NONE;
        this.tally = plainFirstCopy ? plainTally() : conditionalTally();
        this.lone = LoneCopy.of(local, fanOut.quorum().required(), owners.size());
        this.timer = node.timers().after(timeout, this::expire);
    }

    /** From the level of offers on, no write gets a second copy. Only the retry of a delete that was not offered is still checked. */
    private FollowUp followUp() {
        FollowUp wanted = semantics.followUp(command, start.kind() == WriteStart.StartKind.REPLICATE_AGAIN);
        boolean settled = wanted == FollowUp.REWRITE || start.overwrite() == Overwrite.AT_ONCE;
        return settled && ring.allows(Feature.OFFERS) ? FollowUp.NONE : wanted;
    }

    /** Null unless the write is offered. With W below a majority, its client does not want to wait for a second owner. */
    private @Nullable OfferedWrite offeredWrite() {
        if (!ring.allows(Feature.OFFERS)
                || start.kind() == WriteStart.StartKind.REPLICATE_AGAIN
                || start.isSecondCopy()
                || !semantics.isOffered(command, policy)) {
            return null;
        }
        List<NodeId> readers = countingReaders();
        // Without a request id no earlier attempt can be found, so a late retry must replace nothing that it has not
        // seen.
        boolean untraceable = entry == null && start.mayDuplicate() && semantics.toleratesLateWrites();
        return untraceable || 2 * command.w() <= readers.size() || !readers.contains(node.self())
                ? null
                : new OfferedWrite(coordinator, this, command, hash, semantics, readers, call, removes);
    }

    /**
     * A failure of a write of which an attempt was minted, or may have been: the client must not learn that nothing was
     * written.
     */
    static Result<WriteAnswer> unknown(NodeId self, Failure.Kind kind, String cause) {
        return Result.failed(Failure.of(kind).with("node", self).with("cause", cause));
    }

    /** Makes the checks that need no record, then writes. */
    void begin() {
        if (start.kind() == WriteStart.StartKind.REPLICATE_AGAIN) {
            enter(WritePhase.BUILDING);
            withRecord(this::replicateAgain);
            return;
        }
        Failure unsafeRetry = start.mayDuplicate() ? semantics.refusesUnknownRetry(command) : null;
        Failure early = unsafeRetry != null ? unsafeRetry : refuseEarly();
        if (early != null) {
            finish(Result.failed(early));
        } else if (offered != null) {
            offered.begin(start.mayDuplicate());
        } else if (start.kind() == WriteStart.StartKind.ADD_AGAIN || removes && !local.hasAllWrites(key, hash)) {
            observeAndWrite();
        } else if (plain || start.kind() == WriteStart.StartKind.REWRITE) {
            write();
        } else if (semantics.readsFirst(command)) {
            observeAndWrite();
        } else if (tally == null) {
            write();
        } else {
            checkConditionAndWrite();
        }
    }

    /** Events that come after the end change no phase. */
    void enter(WritePhase next) {
        if (!isFinished()) {
            Check.state(phase.leadsTo(next), "a write has skipped a phase after %s", phase);
            Check.state(
                    next == WritePhase.FINISHED || (replicated == null) == (next.compareTo(WritePhase.REPLICATING) < 0),
                    "a write has a record exactly from its replication on");
            phase = next;
        }
    }

    private boolean isFinished() {
        return phase == WritePhase.FINISHED;
    }

    private void checkConditionAndWrite() {
        enter(WritePhase.READING);
        coordinator.conditions.askOwners(
                command, hash, node.timeUntil(deadlineNanos).dividedBy(2), result -> {
                    if (result instanceof Result.Answered<CausalContext> passed) {
                        alsoSuperseded = passed.answer();
                        write();
                    } else if (result instanceof Result.Failed<CausalContext> refused) {
                        finish(Result.failed(refused.failure()));
                    }
                });
    }

    private void observeAndWrite() {
        enter(WritePhase.READING);
        Duration timeout = node.timeUntil(deadlineNanos).dividedBy(2);
        Consumer<Result<RemovalReads.Observed>> then = result -> {
            if (result instanceof Result.Answered<RemovalReads.Observed> read) {
                write(read.answer());
            } else if (result instanceof Result.Failed<RemovalReads.Observed> unread) {
                refused(unread.failure());
            }
        };
        if (removes) {
            coordinator.removalReads.observeForRemoval(command, hash, countingReaders(), timeout, then);
        } else {
            coordinator.removalReads.observe(command, hash, countingReaders(), timeout, then);
        }
    }

    /** The owners on which a write must have met no other value. Any two such sets overlap (rules.md W2). */
    private static int ownersForAlone(int owners) {
        return owners / 2 + 1;
    }

    /** Null if the owners do not judge this plain write. With W below a majority, its client does not want to wait for one. */
    private @Nullable ContestTally plainTally() {
        int counting = countingOwners().size();
        int majority = ownersForAlone(counting);
        boolean judged = command.w() >= majority && followUp != FollowUp.NONE && ring.allows(Feature.CONDITIONS);
        return judged ? ContestTally.ofPlain(counting, majority).within(fanOut.quorum()) : null;
    }

    private @Nullable ContestTally conditionalTally() {
        return command.isConditional() && ring.allows(Feature.CONDITIONS)
                ? ContestTally.ofConditional(owners.size(), ownersForAlone(owners.size()), fanOut.ownPosition())
                        .within(fanOut.quorum())
                : null;
    }

    /** REWRITTEN for a second copy, even if that is not plain because the bucket's policy has changed since the first. */
    private Overwrite overwrite() {
        if (offered != null) {
            return offered.overwrites() && (plain || removes) ? Overwrite.AT_ONCE : Overwrite.UNKNOWN;
        }
        return observed == null ? start.overwrite() : observed.overwrite();
    }

    /** Builds the write from this node's record, and from what other owners hold if they were read. */
    void write(RemovalReads.@Nullable Observed read) {
        observed = read;
        write();
    }

    private void write() {
        enter(WritePhase.BUILDING);
        withRecord(lookup -> apply(lookup, false));
    }

    private void withRecord(Consumer<Lookup> step) {
        if (!local.records().update(key, hash, step)) {
            finish(neverBegan(TOO_MANY_WRITES));
        }
    }

    private void replicateAgain(Lookup lookup) {
        if (isFinished()) {
            return;
        }
        Dot dot = start.dot();
        StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
        if (dot == null || held == null || !semantics.stillHolds(held, dot) || !fanOut.hasOwnPosition()) {
            // The record was damaged and perhaps replaced by those of others, or was delivered to its owner.
            // Replicating it would acknowledge a write that is stored nowhere.
            finish(unknown(
                    node.self(),
                    Failure.Kind.QUORUM_NOT_MET,
                    "this node no longer has the record of the first attempt"));
            return;
        }
        if (lone != null && !lone.noteStored(held, dot)) {
            finish(neverBegan("the log of this node is backed up"));
            return;
        }
        replicate(held, dot, start.superseded(), null, local.records().barrier(hash));
    }

    List<NodeId> countingOwners() {
        return command.localQuorum() ? coordinator.datacenter.near(owners) : owners;
    }

    /** The counting owners that serve reads. */
    private List<NodeId> countingReaders() {
        List<NodeId> readers = local.ownership().owners(key, hash);
        return command.localQuorum() ? coordinator.datacenter.near(readers) : readers;
    }

    WriteQuorum quorum() {
        return fanOut.quorum();
    }

    long rowEpoch() {
        return fanOut.rowEpoch();
    }

    long begunNanos() {
        return begunNanos;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    boolean reachesFallback() {
        return fanOut.othersReachable(1) > 0;
    }

    /** This attempt has written nothing, and that owner has a later row of the key. Begins again under its ring, or else fails in that way. */
    void beginUnderRingOf(NodeId owner, Failure otherwise) {
        local.whole().fetchRing(owner, () -> {
            if (isFinished() || local.ownership().rowEpoch(hash) <= rowEpoch()) {
                refused(otherwise);
            } else if (!local.ownership().owners(key, hash).contains(node.self())) {
                finish(neverBegan(SLOT_MOVED));
            } else {
                end();
                WriteCommand present = coordinator.underPresentRow(
                        command.agedBy((node.clock().nanos() - begunNanos) / 1_000_000), hash);
                new WriteAttempt(coordinator, start, present, hash, node.timeUntil(deadlineNanos), entry, done).begin();
            }
        });
    }

    private @Nullable Failure refuseEarly() {
        List<NodeId> counting = countingOwners();
        int alive = 0;
        for (int position = 0; position < counting.size(); position++) {
            if (node.reachable(counting.get(position))) {
                alive++;
            }
        }
        int absent = counting.size() - alive;
        int others = absent == 0 ? 0 : fanOut.othersReachable(absent);
        if (alive + others < command.w() || alive < command.pw()) {
            List<NodeId> unreachable = new ArrayList<>();
            for (NodeId owner : counting) {
                if (!node.reachable(owner)) {
                    unreachable.add(owner);
                }
            }
            return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                    .with("required", command.w())
                    .with("alive", alive + others)
                    .with("replicas", counting)
                    .with("unreachable", unreachable);
        }
        if (removes && !counting.contains(node.self())) {
            // A fallback has seen nothing that it could remove (rules.md O15).
            return coordinator.removalReads.refusal(counting);
        }
        return fanOut.hasOwnPosition() ? refusedByStorage() : noRoomForHints();
    }

    private Failure noRoomForHints() {
        return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                .with("node", node.self())
                .with("cause", "too many hints for the owners are waiting already")
                .with("replicas", owners);
    }

    private @Nullable Failure refusedByStorage() {
        return coordinator.refusedByStorage(
                semantics.onlyRemoves(command) ? WriteKind.CLIENT_DELETE : WriteKind.CLIENT_PUT);
    }

    private void apply(Lookup lookup, boolean bootRenewed) {
        if (isFinished()) {
            // The deadline passed while the write waited for its turn. No dot was minted, so nothing was written.
            return;
        }
        if ((plain || !semantics.toleratesLateWrites() || overwrite() == Overwrite.REWRITTEN)
                && node.clock().nanos() >= deadlineNanos) {
            // The timer is late, as after a pause. The client has given up, and may have written the key again.
            expire();
            return;
        }
        if (!mayUpdate(lookup)) {
            return;
        }
        if (offered != null && offered.isRepeated()) {
            refused(offered.repeated());
            return;
        }
        StoredRecord stored = lookup instanceof Lookup.Found found ? found.record() : null;
        VersionedObject read = observed == null ? null : observed.object();
        StoredRecord held = read == null ? stored : merged(stored, read);
        boolean mayDuplicate = offered == null ? start.mayDuplicate() : offered.mayDuplicate();
        CausalContext effective = semantics.effectiveContext(command, policy, held, mayDuplicate);
        if (effective == null) {
            finish(Result.failed(Failure.of(Failure.Kind.CONTEXT_REQUIRED)));
            return;
        }
        effective = effective.union(alsoSuperseded);
        // A plain write replaces the offers that this node has made before it (rules.md O11).
        boolean replacesOffers = plain && !mayDuplicate;
        if (replacesOffers) {
            effective = effective.union(coordinator.offers.context(hash));
        }
        DotMint mint = coordinator.mint;
        // This check comes first: if another process has used this node's identity, valid contexts would look forged
        // below.
        if (local.versions().alreadyNames(held, CausalContext.EMPTY, mint.peek())) {
            renewBoot(bootRenewed);
            return;
        }
        Failure refused = refuse(held, effective);
        if (refused != null) {
            finish(Result.failed(refused));
            return;
        }
        if (local.versions().alreadyNames(held, effective, mint.peek())) {
            renewBoot(bootRenewed);
            return;
        }
        expirySeconds = local.lifetimes().expiryOf(command);
        build(stored, coordinator.offers.basis(hash, held, replacesOffers), effective);
    }

    private StoredRecord merged(@Nullable StoredRecord stored, VersionedObject other) {
        return local.lifetimes().toStore(stored, local.versions().merge(stored, key, other));
    }

    private void build(@Nullable StoredRecord stored, @Nullable StoredRecord known, CausalContext effective) {
        if (observed == null && stored != null && semantics.needsOtherOwners(stored)) {
            if (offered == null) {
                observeAndWrite();
            } else {
                offered.readMajority();
            }
            return;
        }
        if (observed != null && observed.object() != null && local.refusesAsOld(asOf)) {
            finish(neverBegan("the topology changed during the write"));
            return;
        }
        replaced = stored;
        basis = known;
        firstDot = coordinator.mint.peek();
        semantics.build(command, known, effective, expirySeconds == 0 ? Sibling.NO_EXPIRY : expirySeconds, this);
        replaced = null;
        basis = null;
    }

    /** Ends the attempt unless this node may still change the record that it has found. */
    private boolean mayUpdate(Lookup lookup) {
        if (lookup instanceof Lookup.Damaged) {
            coordinator.replicaSide.rescue().start(key, hash);
            finish(Result.failed(Failure.of(Failure.Kind.RECORD_CORRUPT).with("node", node.self())));
            return false;
        }
        boolean sameRing = ring == node.ring().state();
        if (!sameRing && local.keyspace().isDropped(key)) {
            finish(Result.failed(Failure.of(Failure.Kind.BUCKET_NOT_FOUND)
                    .with("buckets", local.keyspace().names())));
            return false;
        }
        if (!sameRing
                && owners.contains(node.self())
                && !local.ownership().writeOwners(key, hash).contains(node.self())) {
            // This node no longer owns the slot, so no other node would ever get what it writes now.
            finish(neverBegan(SLOT_MOVED));
            return false;
        }
        return true;
    }

    @Override
    public boolean hasMissedMajority() {
        if (offered != null) {
            return !offered.overwrites();
        }
        return observed != null
                && observed.overwrite() == Overwrite.UNKNOWN
                && 2 * command.w() > countingOwners().size()
                && ring.allows(Feature.OFFERS);
    }

    @Override
    public void refused(Failure failure) {
        finish(Result.failed(failure));
    }

    @Override
    public void built(StoredRecord built, Dot dot, CausalContext effective) {
        if (!local.fits(built)) {
            finish(Result.failed(coordinator.refusals.tooLarge(built.size(), local.largestRecordBytes())));
            return;
        }
        if (offered == null
                || !offered.offer(basis, built.object(), Objects.requireNonNull(firstDot), dot, effective)) {
            coordinator.offers.bypassed(hash);
            commit(replaced, coordinator.offers.withOwnInterval(hash, replaced, built), dot, effective, null);
        }
    }

    /** A partner has taken the offer, or the write does without one. */
    void storeOffered(WriteOffer offer, Dot dot, CausalContext effective) {
        store(
                offer.object(),
                (held, record) -> commit(held, Objects.requireNonNull(offered).stored(record), dot, effective, offer));
    }

    /** Brings the record of an owner that has stored an earlier attempt to W owners, and mints nothing. */
    void storeEarlierAttempt(VersionedObject object) {
        store(object, (held, record) -> commit(held, record, null, CausalContext.EMPTY, null));
    }

    /** Merges the object into this node's record. {@code then} gets the record before and after, unless this node cannot store it. */
    private void store(VersionedObject object, BiConsumer<@Nullable StoredRecord, StoredRecord> then) {
        enter(WritePhase.STORING);
        withRecord(lookup -> {
            if (isFinished() || !mayUpdate(lookup)) {
                return;
            }
            StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
            StoredRecord record = merged(held, object);
            // The write was admitted, and another owner may have it. So it gets the room of a replica.
            Failure refused = coordinator.refusedByStorage(
                    semantics.onlyRemoves(command) ? WriteKind.REPLICA_MERGE : WriteKind.REPLICA_PUT);
            if (refused != null) {
                refused(refused);
            } else if (local.refusesAsOld(asOf) || !fanOut.mayHoldHere(held)) {
                finish(neverBegan("the topology changed during the write"));
            } else if (!local.fits(record)) {
                refused(coordinator.refusals.tooLarge(record.size(), local.largestRecordBytes()));
            } else {
                then.accept(held, record);
            }
        });
    }

    /** Stores the record on this node, and sends it to the other owners while the log syncs. */
    private void commit(
            @Nullable StoredRecord held,
            StoredRecord next,
            @Nullable Dot dot,
            CausalContext effective,
            @Nullable WriteOffer offer) {
        StoredRecord record = fanOut.plan(next);
        if (entry != null && dot != null) {
            entry.minted(dot, effective, overwrite());
        }
        local.work().written(hash, record.object().valueBytes(), 1);
        WriteBatch batch = new WriteBatch();
        if (lone != null && dot != null) {
            local.loneWrites().note(Objects.requireNonNull(firstDot), record, batch);
        }
        replicate(record, dot, effective, offer, local.marks().commitMarked(hash, held, record, batch));
    }

    /** The request with which another owner gets that object. */
    PeerRequest.Replicate requestFor(VersionedObject object, boolean conditional) {
        return new PeerRequest.Replicate(
                key,
                object,
                PeerRequest.Cause.CLIENT,
                null,
                PeerRequest.Replicate.NEVER,
                rowEpoch(),
                null,
                asOf,
                conditional,
                0,
                call,
                offered == null
                        ? call != PeerRequest.Replicate.NO_CALL && start.overwrite() == Overwrite.AT_ONCE
                        : offered.overwrites());
    }

    /**
     * Another process has used this node's identity: replicas that know the dot already would drop the new write
     * (rules.md A2).
     */
    private void renewBoot(boolean bootRenewed) {
        DotMint mint = coordinator.mint;
        if (bootRenewed) {
            throw new IllegalStateException(
                    "dot " + mint.peek() + " of a new boot number is already in the record of the key");
        }
        Watched.whenComplete(local.whole().boots().renewAbove(0), node.loop(), (boot, failure) -> {
            if (failure != null) {
                finish(Result.failed(Failure.of(Failure.Kind.NODE_STARTING)
                        .with("cause", "it cannot store a new boot number: " + failure.getMessage())));
                return;
            }
            withRecord(again -> apply(again, true));
        });
    }

    private @Nullable Failure refuse(@Nullable StoredRecord held, CausalContext effective) {
        // Checked before, but since then the write may have waited behind a read, with thousands of others.
        Failure byStorage = refusedByStorage();
        if (byStorage != null) {
            return byStorage;
        }
        if (!fanOut.mayHoldHere(held)) {
            // Other writes took the remaining room for hints. Without a hint the object would stay here for ever, and
            // no owner would get it.
            return noRoomForHints();
        }
        if (command.seen() != null && coordinator.mint.neverMinted(command.seen())) {
            return Failure.of(Failure.Kind.CONTEXT_INVALID)
                    .with("cause", "it covers writes of " + node.self() + " that do not exist");
        }
        return held == null ? null : semantics.refuses(command, held, effective, alsoSuperseded, owners.size());
    }

    private void replicate(
            StoredRecord record,
            @Nullable Dot dot,
            CausalContext effective,
            @Nullable WriteOffer offer,
            CompletionStage<Storage.Durable> durable) {
        VersionedObject object = record.object();
        boolean withAll = command.returnSiblings() && coordinator.sizes.fits(object, key);
        CausalContext context = withAll
                ? local.versions().readContext(object)
                : dot == null
                        ? semantics.contextOfEarlierAttempt(command, object, local.versions())
                        : contextOfAnswer(effective, dot, object);
        replicated = new SentRecord(
                dot,
                context,
                withAll ? object : command.returnSiblings() ? itselfAlone(object, context) : null,
                semantics.numberIn(record),
                semantics.numberExpiryMillis(command, record),
                semantics.isIncomplete(followUp, object));
        enter(WritePhase.REPLICATING);
        PeerRequest.Replicate request = requestFor(object, tally != null);
        local.calls().stored(request);
        fanOut.start(request, offer);
        Runnable heldHere = () -> {
            if (tally != null && dot != null) {
                heard(fanOut.ownPosition(), local.contest(key, hash, object, List.of(dot)));
            }
            fanOut.heldHere();
        };
        coordinator.whenDurable(durable, heldHere);
    }

    /**
     * What the write superseded, and the write itself. Where siblings remain, it is never the whole stored context: the
     * client's next write with that would remove values that were never read (rules.md A1).
     *
     * <p>If the write is the only remaining sibling, the stored context covers only its history, and is the better
     * answer. Otherwise a client that writes a key repeatedly would get a longer context each time, since the node
     * mints dots for other keys in between.
     */
    private CausalContext contextOfAnswer(CausalContext effective, Dot dot, VersionedObject stored) {
        boolean alone =
                stored.siblingCount() == 1 && stored.siblings().get(0).dot().equals(dot);
        return alone
                ? local.versions().readContext(stored)
                : local.versions().answerContext(effective, dot, local.nowSeconds());
    }

    @Override
    public void heard(int position, Contest contest) {
        missedMark |= contest == Contest.CONTESTED
                && !ring.allows(Feature.OFFERS)
                && observed == null
                && semantics.needsAllMarks(command);
        // A condition is judged by the whole row, a plain write by the owners that count for its quorum.
        if (tally != null && (!plain || fanOut.quorum().counts(position))) {
            tally.add(position, contest);
            if (phase == WritePhase.JUDGING && !tally.isOpen()) {
                answer();
            }
        }
    }

    @Override
    public void replicaEnded(NodeId replica, boolean stored) {
        if (!isFinished()) {
            times = ReplicaTimes.plus(times, local, begunNanos, replica, stored);
        }
        if (lone != null && stored) {
            lone.storedOn(replica);
            if (phase == WritePhase.UNSAFE) {
                met();
            }
        }
    }

    private String timesIfSlow() {
        return ReplicaTimes.isSlow(local, begunNanos)
                ? ReplicaTimes.text(times, local, fanOut.quorum().acknowledged(), owners)
                : "";
    }

    /** A judged write waits a moment longer for owners that could make it alone. */
    private void met() {
        if (lone != null && !lone.isSafe()) {
            enter(WritePhase.UNSAFE);
            fanOut.hurrySpareOwners();
            return;
        }
        enter(WritePhase.JUDGING);
        if (tally == null || !tally.isOpen()) {
            answer();
        } else if (!isFinished()) {
            fanOut.hurrySpareOwners();
            timer.cancel();
            Duration half = node.timeUntil(deadlineNanos).dividedBy(2);
            timer = node.timers()
                    .after(Collections.min(List.of(half, local.config().standInAfter())), this::answer);
        }
    }

    private void answer() {
        if (isFinished()) {
            return;
        }
        SentRecord written = Objects.requireNonNull(replicated);
        if (missedMark) {
            end();
            coordinator.rewrites.addAgain(command, hash, deadlineNanos, done);
            return;
        }
        Contest contest = tally == null ? Contest.UNKNOWN : tally.outcome();
        Report report = plain
                ? fanOut.report(
                        command.w(),
                        Contest.UNKNOWN,
                        contest == Contest.ALONE && followUp == FollowUp.REWRITE ? Overwrite.AT_ONCE : overwrite())
                : fanOut.report(command.w(), contest, overwrite());
        WriteAnswer answer = new WriteAnswer(
                written.context(),
                written.siblings(),
                times == null ? report : report.withTimes(timesIfSlow()),
                0,
                written.number(),
                written.numberExpiryMillis());
        if (plain && tally != null && (contest != Contest.ALONE || written.incomplete())) {
            end();
            coordinator.rewrites.complete(
                    new Rewrites.FirstCopy(
                            command.withExpiry(expirySeconds),
                            hash,
                            Objects.requireNonNull(written.dot()),
                            asOf,
                            deadlineNanos,
                            entry,
                            answer,
                            followUp),
                    done);
        } else {
            finish(Result.of(answer));
        }
    }

    @Override
    public void decided(WriteQuorum.WriteDecision decision) {
        switch (decision) {
            case WAIT -> {}
            case MET -> met();
            case OUT_OF_REACH -> finish(Result.failed(quorumNotMet()));
        }
    }

    private void expire() {
        if (offered != null && phase == WritePhase.OFFERING) {
            refused(offered.unanswered());
        } else {
            finish(
                    replicated == null
                            ? neverBegan("the deadline passed before the write began")
                            : Result.failed(quorumNotMet()));
        }
    }

    /**
     * If one answer cannot carry all siblings, the client gets only the value that it wrote; its context covers no
     * other.
     */
    private static VersionedObject itselfAlone(VersionedObject object, CausalContext context) {
        return VersionedObject.of(
                context,
                object.siblings().stream()
                        .filter(sibling -> context.covers(sibling.dot()))
                        .toList());
    }

    /** This attempt minted no dot and never will. If it was to replicate that of an earlier one, the outcome is unknown. */
    private Result<WriteAnswer> neverBegan(String cause) {
        return start.dot() != null
                ? unknown(node.self(), Failure.Kind.QUORUM_NOT_MET, cause)
                : Result.failed(Failure.of(Failure.Kind.OVERLOADED).with("cause", cause));
    }

    Failure quorumNotMet() {
        WriteQuorum quorum = fanOut.quorum();
        Failure failure = Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("required", command.w())
                .with("acknowledged", quorum.acknowledged().size())
                .with("nodes", quorum.acknowledged())
                .with("replicas", countingOwners());
        failure = quorum.explain(failure);
        if (phase == WritePhase.UNSAFE) {
            failure = failure.with("cause", "neither the disk of " + node.self() + " nor a second node has stored it");
        }
        String slow = timesIfSlow();
        return slow.isEmpty() ? failure : failure.with(Failure.REPLICA_TIMES, slow);
    }

    private void finish(Result<WriteAnswer> result) {
        if (isFinished()) {
            return;
        }
        boolean inDoubt = offered != null && offered.giveUp();
        if (inDoubt && entry != null) {
            entry.leftInDoubt();
        }
        Failure failure = result instanceof Result.Failed<WriteAnswer> failed ? failed.failure() : null;
        // Another owner may hold the write, whatever has kept this node from storing it.
        boolean denies = failure != null && failure.kind().nothingWritten() && (inDoubt || phase == WritePhase.STORING);
        end();
        done.accept(
                failure != null && denies
                        ? Result.failed(new Failure(Failure.Kind.QUORUM_NOT_MET, failure.details()))
                        : result);
    }

    private void end() {
        enter(WritePhase.FINISHED);
        timer.cancel();
        fanOut.over();
    }
}
