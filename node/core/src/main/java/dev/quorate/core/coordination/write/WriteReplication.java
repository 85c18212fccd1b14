package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.ReplicaTimes;
import dev.quorate.core.coordination.quorum.WriteQuorum;
import dev.quorate.core.coordination.write.WriteSemantics.FollowUp;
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
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Storage;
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
import org.jspecify.annotations.Nullable;

/**
 * Brings the record of a {@link WriteAttempt} to W nodes through its {@link WriteFanOut}, and gives the answer. It also counts the owners that judge a
 * conditional write, or a plain one that is not offered. Confined to the event loop.
 */
final class WriteReplication implements WriteFanOut.QuorumListener {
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
    private final WriteAttempt attempt;
    private final WriteTerms terms;
    private final WriteCommand command;
    private final WriteSemantics semantics;
    private final WriteFanOut fanOut;
    private final FollowUp followUp;
    // Null unless the owners judge the write.
    private final @Nullable ContestTally tally;
    private final @Nullable LoneCopy lone;

    private @Nullable SentRecord replicated;
    private @Nullable ReplicaTimes times;
    private boolean missedMark;
    // From which this node's own time counts. Its wait for a partner says nothing about its disk.
    private long ownBegunNanos;

    WriteReplication(WriteCoordinator coordinator, WriteAttempt attempt, WriteTerms terms) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.attempt = attempt;
        this.terms = terms;
        this.ownBegunNanos = terms.begunNanos();
        this.command = terms.command();
        this.semantics = terms.semantics();
        WriteQuorum quorum = coordinator.quorums.forWrite(
                command.key(), command.level(), command.localQuorum(), command.w(), command.pw(), terms.owners());
        this.fanOut = new WriteFanOut(
                coordinator,
                command.key(),
                terms.hash(),
                terms.owners(),
                command.mode(),
                terms.deadlineNanos(),
                quorum,
                this);
        boolean plainFirstCopy = terms.plain() && !terms.start().isSecondCopy();
        this.followUp = plainFirstCopy && !terms.offered() ? followUp() : FollowUp.NONE;
        this.tally = plainFirstCopy ? plainTally() : conditionalTally();
        this.lone = LoneCopy.of(local, quorum.required(), terms.owners().size());
    }

    WriteFanOut fanOut() {
        return fanOut;
    }

    /** Null unless a single node may acknowledge the write. */
    @Nullable
    LoneCopy lone() {
        return lone;
    }

    boolean isJudged() {
        return tally != null;
    }

    boolean hasBegun() {
        return replicated != null;
    }

    /** From the level of offers on, no write gets a second copy. Only the retry of a delete that was not offered is still checked. */
    private FollowUp followUp() {
        FollowUp wanted = semantics.followUp(command, terms.start().kind() == WriteStart.StartKind.REPLICATE_AGAIN);
        boolean settled = wanted == FollowUp.REWRITE || terms.start().overwrite() == Overwrite.AT_ONCE;
        return settled && terms.ring().allows(Feature.OFFERS) ? FollowUp.NONE : wanted;
    }

    /** The owners on which a write must have met no other value. Any two such sets overlap (rules.md W2). */
    private static int ownersForAlone(int owners) {
        return owners / 2 + 1;
    }

    /** Null if the owners do not judge this plain write. With W below a majority, its client does not want to wait for one. */
    private @Nullable ContestTally plainTally() {
        int counting = terms.counting().size();
        int majority = ownersForAlone(counting);
        boolean judged = command.w() >= majority && followUp != FollowUp.NONE;
        return judged ? ContestTally.ofPlain(counting, majority).within(fanOut.quorum()) : null;
    }

    private @Nullable ContestTally conditionalTally() {
        return command.isConditional()
                ? ContestTally.ofConditional(
                                terms.owners().size(),
                                ownersForAlone(terms.owners().size()),
                                fanOut.ownPosition())
                        .within(fanOut.quorum())
                : null;
    }

    /** Sends the record that this node has committed, and counts that copy when it is durable. */
    void begin(
            StoredRecord record,
            @Nullable Dot dot,
            CausalContext effective,
            @Nullable WriteOffer offer,
            CompletionStage<Storage.Durable> durable) {
        if (offer != null) {
            ownBegunNanos = node.clock().nanos();
        }
        VersionedObject object = record.object();
        boolean withAll = command.returnSiblings() && coordinator.sizes.fits(object, command.key());
        CausalContext context = withAll
                ? local.versions().readContext(object)
                : dot == null
                        ? semantics.contextOfEarlierAttempt(command, object, local.versions())
                        : contextOfAnswer(effective, dot, object);
        replicated = new SentRecord(
                dot,
                context,
                withAll ? object : command.returnSiblings() ? itselfAlone(object, context, dot) : null,
                semantics.numberIn(record),
                semantics.numberExpiryMillis(command, record),
                semantics.isIncomplete(followUp, object));
        attempt.enter(WritePhase.REPLICATING);
        PeerRequest.Replicate request =
                terms.requestFor(object, fanOut.rowEpoch(), tally != null, attempt.overwrites());
        local.calls().stored(request);
        fanOut.start(request, offer);
        Runnable heldHere = () -> {
            if (tally != null && dot != null) {
                heard(fanOut.ownPosition(), local.contest(command.key(), terms.hash(), object, List.of(dot)));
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

    /**
     * If one answer cannot carry all siblings, the client gets only the value that it wrote; its context covers no
     * other.
     */
    private VersionedObject itselfAlone(VersionedObject object, CausalContext context, @Nullable Dot dot) {
        List<Sibling> own = object.siblings().stream()
                .filter(sibling -> context.covers(sibling.dot()))
                .toList();
        if (own.isEmpty() && dot != null && command.mutation() == null) {
            // A later write has replaced it since its first attempt. Without it, the key would seem to be empty.
            own = List.of(new Sibling(dot, local.hybridClock().last(), command.kind(), command.value()));
        }
        return VersionedObject.of(context, own);
    }

    @Override
    public void heard(int position, Contest contest) {
        missedMark |= contest == Contest.CONTESTED
                && !terms.ring().allows(Feature.OFFERS)
                && !attempt.hasRead()
                && semantics.needsAllMarks(command);
        // A condition is judged by the whole row, a plain write by the owners that count for its quorum.
        if (tally != null && (!terms.plain() || fanOut.quorum().counts(position))) {
            tally.add(position, contest);
            if (attempt.phase() == WritePhase.JUDGING && !tally.isOpen()) {
                answer();
            }
        }
    }

    @Override
    public void replicaEnded(NodeId replica, boolean stored) {
        if (!attempt.isFinished()) {
            long begunNanos = replica.equals(node.self()) ? ownBegunNanos : terms.begunNanos();
            times = ReplicaTimes.plus(times, local, begunNanos, replica, stored);
        }
        if (lone != null && stored) {
            lone.storedOn(replica);
            if (attempt.phase() == WritePhase.UNSAFE) {
                met();
            }
        }
    }

    private String timesIfSlow() {
        if (!ReplicaTimes.isSlow(local, terms.begunNanos())) {
            return "";
        }
        List<NodeId> asked = new ArrayList<>(terms.owners());
        if (attempt.phase() == WritePhase.OFFERING) {
            asked.remove(node.self());
        }
        return ReplicaTimes.text(times, local, fanOut.quorum().acknowledged(), asked);
    }

    /** A judged write waits a moment longer for owners that could make it alone. */
    private void met() {
        if (lone != null && !lone.isSafe()) {
            attempt.enter(WritePhase.UNSAFE);
            fanOut.hurrySpareOwners();
            return;
        }
        attempt.enter(WritePhase.JUDGING);
        if (tally == null || !tally.isOpen()) {
            answer();
        } else if (!attempt.isFinished()) {
            fanOut.hurrySpareOwners();
            Duration half = node.timeUntil(terms.deadlineNanos()).dividedBy(2);
            attempt.waitAtMost(Collections.min(List.of(half, local.config().standInAfter())), this::answer);
        }
    }

    private void answer() {
        if (attempt.isFinished()) {
            return;
        }
        SentRecord written = Objects.requireNonNull(replicated);
        if (missedMark) {
            attempt.addAgain();
            return;
        }
        Contest contest = tally == null ? Contest.UNKNOWN : tally.outcome();
        Report report = terms.plain()
                ? fanOut.report(
                        command.w(),
                        Contest.UNKNOWN,
                        contest == Contest.ALONE && followUp == FollowUp.REWRITE
                                ? Overwrite.AT_ONCE
                                : attempt.overwrite())
                : fanOut.report(command.w(), contest, attempt.overwrite());
        WriteAnswer answer = new WriteAnswer(
                written.context(),
                written.siblings(),
                times == null ? report : report.withTimes(timesIfSlow()),
                0,
                written.number(),
                written.numberExpiryMillis());
        if (terms.plain() && tally != null && (contest != Contest.ALONE || written.incomplete())) {
            attempt.rewrite(Objects.requireNonNull(written.dot()), answer, followUp);
        } else if (written.incomplete() && terms.removes()) {
            attempt.finish(coordinator.rewrites.incompleteDelete());
        } else {
            attempt.finish(Result.of(answer));
        }
    }

    @Override
    public void decided(WriteQuorum.WriteDecision decision) {
        switch (decision) {
            case WAIT -> {}
            case MET -> met();
            case OUT_OF_REACH -> attempt.finish(Result.failed(quorumNotMet()));
        }
    }

    Failure quorumNotMet() {
        WriteQuorum quorum = fanOut.quorum();
        Failure failure = Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("required", command.w())
                .with("acknowledged", quorum.acknowledged().size())
                .with("nodes", quorum.acknowledged())
                .with("replicas", terms.counting());
        failure = quorum.explain(failure);
        if (attempt.phase() == WritePhase.UNSAFE) {
            failure = failure.with("cause", "neither the disk of " + node.self() + " nor a second node has stored it");
        }
        String slow = timesIfSlow();
        return slow.isEmpty() ? failure : failure.with(Failure.REPLICA_TIMES, slow);
    }
}
