package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BackupWorld.KeyFeed;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.LockCensus;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rules X13 to X15 and X17: the orders of events in which a backup could get a part of a transaction. */
class BackupTracesTest {
    private final TransactionWorld world = new TransactionWorld();
    private final BackupWorld backup = new BackupWorld(world);

    @Test
    void aBackupFindsALockThatADeadCoordinatorHasLeft() {
        SavedPair saved = new SavedPair();
        world.park(D, Resolve.class, "y");
        world.start(D, "t", TRANSFER);

        assertThat(saved.end(() -> {})).isEqualTo("9 11");
    }

    @Test
    void aTransactionDuringTheLastPassCausesAnother() {
        SavedPair saved = new SavedPair();
        answerOf(world.commit(D, "before", TRANSFER));

        assertThat(saved.end(() -> answerOf(world.commit(D, "during", TRANSFER))))
                .isEqualTo("8 12");
    }

    @Test
    void aBackupEndsWithoutOneOwner() {
        SavedPair saved = new SavedPair();
        world.park(D, Resolve.class, "y");
        world.start(D, "t", TRANSFER);
        world.nodes.node(C).kill();

        assertThat(saved.end(() -> {})).isEqualTo("9 11");
    }

    @Test
    void plainWritesChecksAndAtomicReadsLeaveABucketQuiet() {
        LockCensus before = backup.count();
        world.write(put("x", "1"));
        answerOf(world.read(D, look("x"), look("y")));
        answerOf(world.commit(D, "t", onlyIf(KeyCondition.PRESENT, look("x"))));

        assertThat(backup.isQuietSince(before)).isTrue();
        assertThat(backup.count().hasLocks(1)).isFalse();
        assertThat(backup.isQuietSince(LockCensus.UNKNOWN)).isFalse();
    }

    @Test
    void oneMemberMayRestartUnseenButNoMajority() {
        LockCensus before = backup.count();
        world.nodes.restart(A);
        assertThat(backup.isQuietSince(before)).isTrue();

        answerOf(world.commit(D, "t", TRANSFER));
        IntStream.of(A, B, C).forEach(world.nodes::restart);
        assertThat(backup.isQuietSince(before)).isFalse();
    }

    @Test
    void aMajorityThatIsDownMayHideALock() {
        LockCensus before = backup.count();
        world.nodes.park(ConsensusWorld.rounds(A, C));
        answerOf(world.commit(D, "t", TRANSFER));
        world.nodes.node(A).kill();
        world.nodes.node(B).kill();

        assertThat(backup.isQuietSince(before)).isFalse();
    }

    @Test
    void theOtherOwnersCountALockWhoseProposerIsDown() {
        LockCensus before = backup.count();
        answerOf(world.commit(D, "t", TRANSFER));
        world.nodes.node(A).kill();

        assertThat(backup.isQuietSince(before)).isFalse();
    }

    @Test
    void aLockCountsAgainWhenAnOwnerThatDiesCompletesItsMajority() {
        Runnable acceptAtB = lockOnlyAtA();
        LockCensus before = backup.count();
        acceptAtB.run();
        world.nodes.node(B).kill();

        assertThat(backup.isQuietSince(before)).isFalse();
    }

    @Test
    void andItIsListedAgain() {
        backup.holdFeed();
        KeyFeed feed = backup.new KeyFeed("x", true);
        world.park(D, Resolve.class);
        Runnable acceptAtB = lockOnlyAtA();
        // B and C answer this read, and know of no lock.
        boolean[] avoidsA = {true};
        world.nodes.refuse(message -> avoidsA[0]
                && message.to().number() == A
                && (message.request() instanceof PeerRequest.ForwardGet
                        || message.request() instanceof PeerRequest.Vote));
        assertThat(feed.pass()).containsExactly("10");
        avoidsA[0] = false;
        acceptAtB.run();
        world.nodes.refuse(
                message -> message.to().number() == B && message.request() instanceof PeerRequest.ChangePage);

        assertThat(feed.pass()).containsExactly("1");
    }

    /** Starts a put of 1 to x. Running the result lets B accept its intent, which C never gets. */
    private Runnable lockOnlyAtA() {
        world.nodes.park(ConsensusWorld.acceptsOf(A)
                .and(message -> message.to().number() == C && !world.isVoteOnRecord(message)));
        Runnable acceptAtB = world.nodes.park(ConsensusWorld.acceptsOf(A)
                .and(message -> message.to().number() == B && !world.isVoteOnRecord(message)));
        world.startJustNow(D, "t", put("x", "1"));
        return acceptAtB;
    }

    @Test
    void aConsumerGetsTheChangeOfALockedKey() {
        world.turnFeedOn();
        KeyFeed consumer = backup.new KeyFeed("x", false);
        answerOf(world.commit(D, "t", TRANSFER));

        assertThat(consumer.pass()).containsExactly("9");
    }

    @Test
    void aConsumerSeesNothingOfALockThatChangesNothingEvenOnAValueThatExpires() {
        world.turnFeedOn();
        world.write(put("z", "1", Duration.ofHours(1)));
        KeyFeed consumer = backup.new KeyFeed("z", false);
        KeyFeed withLocks = backup.new KeyFeed("z", true);
        failureOf(world.commit(D, "t", put("z", "2"), onlyIf(KeyCondition.ABSENT, put("x", "1"))));

        assertThat(consumer.pass()).isEmpty();
        assertThat(withLocks.pass()).containsExactly("1");
    }

    @Test
    void aFeedThatIsOnlyHeldIsOffForConsumers() {
        backup.holdFeed();
        Bytes cursor = answerOf(world.afterAMoment(backup.sendChanges("", Bytes.EMPTY, true)))
                .cursor();

        assertThat(failureOf(backup.sendChanges("", Bytes.EMPTY, false)).kind()).isEqualTo(Failure.Kind.CHANGES_OFF);
        assertThat(failureOf(backup.sendChanges("", cursor, false)).kind()).isEqualTo(Failure.Kind.CURSOR_EXPIRED);
    }

    @Test
    void theOldestLevelLogsNoLocksAndRefusesToCount() {
        TransactionWorld old = new TransactionWorld(Feature.OLDEST_LEVEL);
        old.turnFeedOn();
        answerOf(old.commit(D, "t", TRANSFER));

        assertThat(old.nodes.count("changes_locks_total")).isZero();
        assertThat(failureOf(new BackupWorld(old).send(0, Duration.ZERO)).kind())
                .isEqualTo(Failure.Kind.NOT_BUILT);
    }

    /** A backup that has scanned x and y. */
    private final class SavedPair {
        private static final int MAX_PASSES = 4;

        private final List<KeyFeed> feeds;
        private final List<String> values = new ArrayList<>();

        SavedPair() {
            backup.holdFeed();
            feeds = List.of(backup.new KeyFeed("x", true), backup.new KeyFeed("y", true));
            values.add(world.get("x"));
            values.add(world.get("y"));
        }

        /** Passes over the feeds until that was quiet, and returns the values. The task runs between the two feeds of the first pass. */
        String end(Runnable duringFirstPass) {
            for (int pass = 0; pass < MAX_PASSES; pass++) {
                LockCensus before = backup.count();
                feeds.get(0).pass().forEach(value -> values.set(0, value));
                if (pass == 0) {
                    duringFirstPass.run();
                }
                feeds.get(1).pass().forEach(value -> values.set(1, value));
                if (backup.isQuietSince(before)) {
                    return String.join(" ", values);
                }
            }
            return "no pass was quiet";
        }
    }
}
