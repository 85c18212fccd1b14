package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.ConsensusWorld.FIRST_VERSION;
import static dev.quorate.core.ConsensusWorld.PATIENCE;
import static dev.quorate.core.ConsensusWorld.acceptsOf;
import static dev.quorate.core.ConsensusWorld.answersToAcceptsOf;
import static dev.quorate.core.ConsensusWorld.requests;
import static dev.quorate.core.ConsensusWorld.rounds;
import static dev.quorate.core.ConsensusWorld.sent;
import static dev.quorate.simulation.check.RegisterCall.Verb.DELETE;
import static dev.quorate.simulation.check.RegisterCall.Verb.GET;
import static dev.quorate.simulation.check.RegisterCall.Verb.INCREMENT;
import static dev.quorate.simulation.check.RegisterCall.Verb.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** For each mistake, a sequence of events whose answers are linearizable with the rule, and not without it. */
class ConsensusTracesTest {
    private ConsensusWorld world;

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theAnswersAreLinearizable(ConsensusMistake mistake) {
        assertThat(problemAfter(mistake)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theMistakeIsCaught(ConsensusMistake mistake) {
        assertThat(Planted.with(mistake, () -> problemAfter(mistake))).isPresent();
    }

    @Test
    void aReadOrScanShowsNothingThatACrashCanUndo() {
        for (Consumer<ConsensusWorld> read : aReadAndAScan()) {
            assertThat(problemAfterUnsyncedRead(read)).isEmpty();
        }
    }

    @Test
    @WithMistakes
    void aReadOrScanShowsVotesThatAreNotSynced() {
        for (Consumer<ConsensusWorld> read : aReadAndAScan()) {
            assertThat(Planted.with(ConsensusMistake.P3_VOTES_ARE_NOT_SYNCED, () -> problemAfterUnsyncedRead(read)))
                    .isPresent();
        }
    }

    private static List<Consumer<ConsensusWorld>> aReadAndAScan() {
        return List.of(each -> each.call(B, GET), each -> each.scan(D));
    }

    private Optional<String> problemAfterUnsyncedRead(Consumer<ConsensusWorld> read) {
        world = new ConsensusWorld(3);
        world.call(A, PUT);
        world.nodes().forEach(node -> node.storage.holdSyncs());
        world.callUnheard(A, world.begin(PUT));
        read.accept(world);
        List.of(A, B, C).forEach(world::restart);
        world.call(A, GET);
        return world.problem();
    }

    private Optional<String> problemAfter(ConsensusMistake mistake) {
        world = new ConsensusWorld(mistake == ConsensusMistake.P2_TWO_OF_FIVE_ARE_A_MAJORITY ? 5 : 3);
        world.makeRivals();
        traceOf(mistake).run();
        return world.problem();
    }

    private Runnable traceOf(ConsensusMistake mistake) {
        return switch (mistake) {
            case P1_PROMISES_STAY_BEHIND -> this::anOwnerRecoversBetweenItsPromiseAndAnOlderAccept;
            case P2_A_TERM_IS_PROMISED_TWICE -> this::twoRivalsPrepareTheSameTerm;
            case P2_TWO_OF_FIVE_ARE_A_MAJORITY -> this::bothSidesOfAPartitionWrite;
            case P3_VOTES_ARE_NOT_SYNCED -> this::aVoterLosesPower;
            case P3_A_RECOVERING_OWNER_VOTES -> this::aVoterIsAskedOnItsEmptyDisk;
            case P3_ANY_ROW_WILL_DO -> this::aReplacedOwnerGoesOn;
            case P3_A_FLIPPING_OWNER_VOTES -> this::theOldOwnerMissesTheEndOfItsMove;
            case P3_THE_RIGHT_TO_VOTE_IS_CHECKED_ONCE -> this::aSlotFlipsWhileAVoteWaitsForTheReceiver;
            case P4_THE_OWN_VOTE_IS_NOT_NEEDED -> this::aVoterLosesItsDiskBeforeTheNextOneVotes;
            case P4_A_ROUND_OUTLIVES_THE_OWN_RECORD -> this::theCoordinatorLosesItsRecordDuringAnAccept;
            case P5_A_TERM_OUTLIVES_THE_OWN_BALLOT, P11_TERMS_IGNORE_THE_FLOOR, P11_TERMS_IGNORE_THE_FIRST_VERSION ->
                this::aCollectedKeyIsWrittenAgain;
            case P6_READS_NEED_NO_AGREEMENT -> () -> oneOwnerHoldsAnAbandonedPut(() -> world.call(A, GET));
            case P6_REFUSALS_NEED_NO_ACCEPT ->
                () -> oneOwnerHoldsAnAbandonedPut(
                        () -> world.call(A, world.begin(PUT).ifAbsent()));
            case P6_SCANS_ONLY_MERGE -> () -> oneOwnerHoldsAnAbandonedPut(() -> world.scan(A));
            case P6_READS_IGNORE_PROMISES -> this::aMajorityStoresAStateThatHasLost;
            case P6_SCANS_TRUST_A_MAJORITY -> this::anOwnerLosesItsDiskBetweenTwoPages;
            case P8_THE_LINEAGE_IS_IGNORED -> () -> theVotesForAnIncrementAreLost(() -> changeInTerms(1));
            case P8_A_SHORT_LINEAGE_IS_TRUSTED ->
                () -> theVotesForAnIncrementAreLost(() -> changeInTerms(RegisterState.LINEAGE_LENGTH));
            case P9_A_RETRY_IS_A_FIRST_ATTEMPT -> () -> world.call(B, world.callUnheard(A, world.begin(INCREMENT)));
            case P10_EXPIRED_VALUES_ARE_ONLY_HIDDEN -> this::aSlowClockReadsAfterAFastOne;
            case P11_EACH_ROUND_HAS_A_NEW_AS_OF -> () -> theVotesForAnIncrementAreLost(this::readDeleteAndCollect);
            case P11_BALLOTS_ABOVE_THE_BASE_ARE_COLLECTED -> this::aKeyHasUsedUpTheBallotsOfManyEpochs;
        };
    }

    /** From now on A and C each need B for a majority. */
    private void separateAFromC() {
        world.refuse(rounds(A, C).or(rounds(C, A)));
    }

    private void anOwnerRecoversBetweenItsPromiseAndAnOlderAccept() {
        separateAFromC();
        Runnable olderAccept = world.park(acceptsOf(C));
        world.call(C, INCREMENT);
        Runnable promise = world.park(message -> message.to().number() == A
                && message.reply() instanceof PeerReply.VoteCast vote
                && vote.before().highest() < sent(message).promised());
        world.call(A, INCREMENT);
        world.wipe(B);
        olderAccept.run();
        promise.run();
    }

    private void twoRivalsPrepareTheSameTerm() {
        separateAFromC();
        Runnable accepts = world.park(acceptsOf(A).or(acceptsOf(C)));
        world.call(A, INCREMENT);
        world.call(C, INCREMENT);
        accepts.run();
    }

    private void bothSidesOfAPartitionWrite() {
        world.isolate(A, B);
        world.call(A, INCREMENT);
        world.call(E, INCREMENT);
    }

    private void aVoterLosesPower() {
        separateAFromC();
        world.node(B).storage.holdSyncs();
        world.call(A, PUT);
        world.restart(B);
        world.call(C, GET);
    }

    private void aVoterIsAskedOnItsEmptyDisk() {
        separateAFromC();
        world.call(A, PUT);
        Runnable recovery = world.park(requests(PeerRequest.CompareRoots.class, B, A));
        world.wipe(B);
        world.call(C, GET);
        recovery.run();
    }

    private void aReplacedOwnerGoesOn() {
        world.change(edit -> edit.setOwner(0, 0, new NodeId(D)), B, C, D);
        world.refuse(rounds(D, B).or(rounds(A, C)));
        world.call(D, PUT);
        world.call(A, GET);
    }

    private void theOldOwnerMissesTheEndOfItsMove() {
        world.beginMoveFromAToD();
        world.finishMove(C, D);
        world.call(D, PUT);
        world.call(B, GET);
    }

    private void aSlotFlipsWhileAVoteWaitsForTheReceiver() {
        world.call(B, INCREMENT);
        world.refuse(rounds(B, C));
        Runnable lastComparison = world.park(message -> world.isMoving(TransferStatus.State.SYNC)
                && (message.reply() instanceof PeerReply.RootsCompared
                        || message.reply() instanceof PeerReply.LeavesCompared));
        world.beginMoveFromAToD();
        Runnable forwarded = world.park(requests(PeerRequest.Replicate.class, A, D));
        world.call(B, INCREMENT);
        lastComparison.run();
        world.finishMove(C, D);
        world.call(D, INCREMENT);
        forwarded.run();
    }

    private void aVoterLosesItsDiskBeforeTheNextOneVotes() {
        world.refuse(rounds(A, B).and(acceptsOf(A).negate()));
        Runnable secondVote = world.park(rounds(C, B).and(acceptsOf(C)));
        world.call(C, PUT);
        world.wipe(A);
        secondVote.run();
        world.call(A, GET);
    }

    private void theCoordinatorLosesItsRecordDuringAnAccept() {
        world.refuse(rounds(C, A).or(rounds(A, B)));
        Runnable accept = world.park(acceptsOf(C));
        world.call(C, PUT);
        world.damage(C);
        accept.run();
        world.call(A, GET);
    }

    private void aCollectedKeyIsWrittenAgain() {
        world.call(A, PUT);
        readDeleteAndCollect();
        world.call(A, PUT);
    }

    private void readDeleteAndCollect() {
        world.call(B, GET);
        world.call(B, DELETE);
        world.collect();
    }

    private void aKeyHasUsedUpTheBallotsOfManyEpochs() {
        world.promise(A, Ballots.termOf(FIRST_VERSION + (1000L << 32)));
        aCollectedKeyIsWrittenAgain();
    }

    private void oneOwnerHoldsAnAbandonedPut(Runnable lookAtIt) {
        separateAFromC();
        world.park(acceptsOf(A));
        world.call(A, PUT);
        world.restart(A);
        world.dropParked();
        lookAtIt.run();
        world.call(C, INCREMENT);
    }

    private void aMajorityStoresAStateThatHasLost() {
        separateAFromC();
        Runnable lowerAccept = world.park(acceptsOf(C));
        world.call(C, INCREMENT);
        Runnable higherAccept = world.park(acceptsOf(A));
        world.call(A, INCREMENT);
        world.park(answersToAcceptsOf(C));
        lowerAccept.run();
        world.call(B, GET);
        higherAccept.run();
    }

    private void anOwnerLosesItsDiskBetweenTwoPages() {
        world.separate((from, to) -> from == D && to == C || from == C && to == D);
        world.refuse(rounds(A, C).or(rounds(C, B)));
        Runnable accept = world.park(acceptsOf(A));
        world.call(A, PUT);
        Runnable secondPage = world.park(requests(PeerRequest.ScanSlots.class, D, B));
        world.scan(D);
        world.wipe(A);
        accept.run();
        secondPage.run();
        world.call(C, GET);
    }

    private void theVotesForAnIncrementAreLost(Runnable meanwhile) {
        world.park(answersToAcceptsOf(A));
        world.call(A, INCREMENT);
        world.dropParked();
        meanwhile.run();
        world.pass(PATIENCE);
        world.call(B, GET);
    }

    private void changeInTerms(int terms) {
        for (int term = 0; term < terms; term++) {
            world.call(term % 2 == 0 ? B : C, INCREMENT);
        }
    }

    private void aSlowClockReadsAfterAFastOne() {
        world.call(A, world.begin(PUT).living(Duration.ofMinutes(1)));
        world.moveClocks(Duration.ofMinutes(1).plusSeconds(1));
        world.call(A, GET);
        world.moveClocks(Duration.ofMinutes(-1));
        world.call(B, GET);
    }
}
