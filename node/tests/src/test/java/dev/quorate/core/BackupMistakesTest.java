package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule by which a backup gets whole transactions is needed: without it, a trace fails. */
class BackupMistakesTest {
    enum BackupMistake {
        X1_THE_END_OF_AN_INTENT_IS_A_CHANGE(
                BackupTracesTest::aConsumerSeesNothingOfALockThatChangesNothingEvenOnAValueThatExpires),
        X13_A_BACKUP_GETS_NO_LOCKS(BackupTracesTest::aBackupFindsALockThatADeadCoordinatorHasLeft),
        X13_CONSUMERS_GET_LOCKS(BackupTracesTest::aConsumerSeesNothingOfALockThatChangesNothingEvenOnAValueThatExpires),
        X13_A_LOCK_STANDS_FOR_A_CHANGE(BackupTracesTest::aConsumerGetsTheChangeOfALockedKey),
        X13_A_GRANT_IS_NOT_LOGGED(BackupTracesTest::andItIsListedAgain),
        X14_A_GRANT_IS_NOT_COUNTED(BackupTracesTest::aLockCountsAgainWhenAnOwnerThatDiesCompletesItsMajority),
        X14_ONLY_GRANTS_ARE_COUNTED(BackupTracesTest::theOtherOwnersCountALockWhoseProposerIsDown),
        X14_RESTARTS_ARE_IGNORED(BackupTracesTest::oneMemberMayRestartUnseenButNoMajority),
        X14_ANY_MEMBERS_MAY_BE_MISSING(BackupTracesTest::aMajorityThatIsDownMayHideALock),
        X15_A_BACKUP_ENDS_UNCHECKED(BackupTracesTest::aTransactionDuringTheLastPassCausesAnother);

        @SuppressWarnings("ImmutableEnumChecker") // Each run builds its own cluster.
        private final Consumer<BackupTracesTest> trace;

        BackupMistake(Consumer<BackupTracesTest> trace) {
            this.trace = trace;
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void aTraceCatchesTheMistake(BackupMistake mistake) {
        assertThatThrownBy(() -> Planted.during(mistake.name(), () -> mistake.trace.accept(new BackupTracesTest())))
                .isInstanceOf(AssertionError.class)
                .hasMessageMatching("(?is).*expect(ed|ing).*");
    }
}
