package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.plan.DeploymentGenerator;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.workload.ClientOp;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Defects that seeds have found, each with the smallest plan that showed it. */
@Tag("full")
class RegressionSimulationTest {
    private static final long MILLI = 1_000_000;

    @Test
    void aRetryIsAnsweredWithAllThatItsWriteSuperseded() {
        // The answer's context covered only the write. So an owner without that write kept the values that it had
        // superseded (I3).
        assertHolds(PlanGenerator.firstPlan(513890));
        assertHolds(PlanGenerator.firstPlan(514840));
    }

    /**
     * A suspended node executed a first attempt after its retries, and superseded them: the answer must be that of the
     * first attempt.
     */
    @Test
    void aFirstAttemptThatComesLastIsTheAnswer() {
        assertHolds(PlanGenerator.basePlan(40981));
    }

    /** A node learnt of a split while it read its held slots, and stored old and new slot numbers mixed. A later start ran out of memory. */
    @Test
    void slotsMayBeSplitWhileANodeStarts() {
        assertHolds(withFourLoops(9_202_576));
    }

    /** Two shards of a receiver passed its only permit back and forth, and each got it just after it had refused the move (I13). */
    @Test
    void aPermitThatComesTooLateHoldsUpNoOtherShard() {
        assertHolds(withFourLoops(9_200_988));
    }

    /** A forwarded write is sent once (rules.md A11), so the first one that meets a silently cut connection has an unknown outcome. */
    @Test
    void aPlainWriteMayBeForwardedToALostOwnerOnce() {
        assertHolds(withFourLoops(9_300_682));
    }

    /** A read showed a value that its only replica had not synced yet, and a power loss removed it. */
    @Test
    void valuesShownAfterABlockingRepairSurviveAPowerLoss() {
        assertHolds(PlanGenerator.basePlan(741));
    }

    /**
     * Voters of which two had no memory yet waited for a change of the voters to be committed, which itself waited for
     * one of them: no transfer completed.
     */
    @Test
    void aVoterRemembersWhileVotersAreBeingChanged() {
        assertHolds(PlanGenerator.basePlan(451));
    }

    /**
     * A voter was removed by itself and one other while the third had no memory yet: no majority could change the ring
     * any more, and no transfer completed.
     */
    @ParameterizedTest
    @ValueSource(longs = {2_000_185, 2_001_730, 2_002_363, 2_003_548})
    void noVoterIsRemovedWhileTheOthersNeedIt(long seed) {
        assertHolds(PlanGenerator.basePlan(seed));
    }

    /** A sloppy read asked for the fallbacks of an owner that had left while the read was under way. */
    @Test
    void thereIsNoFallbackForAnOwnerThatHasLeft() {
        assertHolds(PlanGenerator.basePlan(2_000_101));
    }

    /**
     * Two processes of a node had made different announcements with one heartbeat of one boot, and one of them was a
     * shutdown, which remained for ever.
     */
    @Test
    void anUnknownShutdownAnnouncementIsNoticedWithTheSameHeartbeatToo() {
        assertHolds(PlanGenerator.basePlan(3_008_133));
    }

    /**
     * Writes and reads with fewer replicas than the bucket's, on nodes that are removed while alive: they have no
     * guarantee.
     */
    @ParameterizedTest
    @ValueSource(longs = {3_002_436, 3_007_467})
    void writesAcknowledgedOnlyByARemovedNodeAreNotGuaranteed(long seed) {
        assertHolds(PlanGenerator.basePlan(seed));
    }

    /**
     * An empty disk was replaced by an old one before the node had completed its exchanges: the checker took the lost
     * copies for restored ones.
     */
    @Test
    void aRestoredImageDoesNotKnowThatTheNodeIsRecovering() {
        assertHolds(PlanGenerator.basePlan(20_216));
    }

    /**
     * A replica that was stale in a partial read coordinated the next write, and kept values that the shown ones had
     * replaced.
     */
    @Test
    void aWriteAfterAReadInPartsReplacesEarlierValuesEverywhere() {
        assertHolds(PlanGenerator.basePlan(921_542));
    }

    /**
     * Several members got new addresses at the same time: with one that stayed, they found each other only after
     * seconds. Where none stayed, the check did not wait for the operator that they need.
     */
    @ParameterizedTest
    @ValueSource(longs = {920_785, 921_566, 922_466, 922_773, 922_905})
    void membersThatMoveTogetherFindEachOther(long seed) {
        assertHolds(PlanGenerator.basePlan(seed));
    }

    /**
     * All members got new addresses while the voters were being changed: no voter counted the new ones, so none
     * proposed the addresses.
     */
    @Test
    void membersThatMoveWhileVotersAreBeingChangedFindEachOther() {
        assertHolds(PlanGenerator.basePlan(931_171));
    }

    /**
     * A node with its old identity file refused every write with a context, because contexts covered dots that this
     * process had not minted yet. Only a write without a context made it notice, and take a new boot number.
     */
    @Test
    void aNodeWithARolledBackIdentityTakesWritesWithAContext() {
        List<ClientOp> operations = new ArrayList<>();
        for (int number = 0; number < 4; number++) {
            operations.add(readModifyWrite(number, (500 + 10 * number) * MILLI, 1));
        }
        Fault rolledBack = new Fault(0, Fault.Kind.IDENTITY_ROLLED_BACK, 700 * MILLI, 100 * MILLI, 1, 2, 0, 0.5, 0);

        RunReport report = Simulation.run(
                Plan.of(ClusterSpec.of(setup(1, 1, 1_000 * MILLI)).withFaults(List.of(rolledBack)), operations),
                new Subject());

        assertThat(report.violations()).isEmpty();
        assertThat(report.situations().count(Situation.BOOT_RENEWED)).isEqualTo(1);
    }

    /**
     * A write missed its quorum because of a partition. Then its coordinator's record, the only copy, was damaged and
     * replaced by those of the others. The coordinator recognised the retry, replicated the record again without the
     * write, and acknowledged it.
     */
    @Test
    void aRetryIsNotAcknowledgedOnceTheOnlyCopyIsGone() {
        // 1 and 2 on one side, 3 on the other.
        List<Fault> faults = List.of(
                new Fault(0, Fault.Kind.PARTITION, 400 * MILLI, 120 * MILLI, 1, 3, 0b011, 0, 0),
                new Fault(1, Fault.Kind.DAMAGED_RECORD, 600 * MILLI, 60 * MILLI, 3, 3, 0, 0, 0));
        List<ClientOp> operations = List.of(
                blindPut(0, 100 * MILLI, 500 * MILLI),
                blindPut(1, 440 * MILLI, 330 * MILLI),
                operation(2, 620 * MILLI, 1, ClientOp.Action.GET, 3, 1, ClientOp.Retry.NEVER, 300 * MILLI));
        Setup setup = setup(1, 1, 3_000 * MILLI);

        // With offers, the coordinator would not store the write alone.
        Plan plan = BeforeOffers.of(Plan.of(ClusterSpec.of(setup).withFaults(faults), operations));

        RunReport report = Simulation.run(plan, new Subject());

        assertThat(report.violations()).isEmpty();
        assertThat(report.situations().count(Situation.DAMAGED_RECORD_RESCUED)).isEqualTo(1);
        assertThat(report.situations().count(Situation.RETRY_DRIVEN_AGAIN)).isPositive();
    }

    /**
     * A change had been forwarded to the next owner, and was deleted here before it was acknowledged: the checker
     * required the copy on this node.
     */
    @ParameterizedTest
    @ValueSource(longs = {9_005_970, 11_002_353})
    void anAnswerAfterClearingASlotDependsOnTheNextOwner(long seed) {
        assertHolds(PlanGenerator.basePlan(seed));
    }

    /** The checker counted a lost voter, whose connection was still open, towards the majority that announces new addresses. */
    @Test
    void membersThatMovedNeedAnOperatorWhileMostVotersAreCutOff() {
        assertHolds(PlanGenerator.basePlan(1_500_041));
    }

    /** The voters were changing; one of the new three was lost and one abstained. The checker asked only the former ones. */
    @Test
    void membersThatMovedNeedAnOperatorWhileMostNewVotersAreMissing() {
        assertHolds(deployed(5_100_008, 4));
    }

    /** The operator helped after three of the four seconds of rest, and the checker left the cluster only the last one. */
    @Test
    void theRestBeginsWhenTheOperatorHasHelped() {
        assertHolds(deployed(7_400_711, 1));
    }

    /** All five disks were wiped before any node had joined again, and the checker still asked for the ring that they had held. */
    @Test
    void theLastDiskThatHasTheRingIsNotWiped() {
        assertHolds(deployed(7_703_498, 4));
    }

    /** A stale replica kept a write that the values of a partial answer had replaced. The checker took the context to cover it. */
    @Test
    void aWriteAfterAPartialAnswerMayStandBesideAnOlderOne() {
        assertHolds(deployed(6_201_876, 4));
    }

    /** The client's answer came after a replica's disk was restored. The checker held the new disk to the promise of the former one. */
    @Test
    void aLateAnswerPromisesNothingForARestoredDisk() {
        assertHolds(deployed(7_102_606, 4));
    }

    /** The checker expected the latest write from a sloppy read whose only owner was replaced and cut off. No fallback tells it so. */
    @Test
    void aSloppyReadOfAReplacedNodeMayBeStale() {
        assertHolds(deployed(2_700_945, 1));
    }

    /** The checker took the repeated report of a node whose leave had been withdrawn for a new one. */
    @Test
    void aNodeThatStaysAfterAllHasRecordsAgain() {
        assertHolds(deployed(2_804_002, 4));
    }

    /** The only voter could not leave, since its successor had abstained once and was never asked again. */
    @Test
    void aNodeThatAbstainedOnceBecomesAVoterLater() {
        assertHolds(deployed(1_704_303, 1));
    }

    /** A member at a new address was connected, but got no requests until the pause after its last probe was over. */
    @Test
    void aMemberIsProbedAsSoonAsItIsConnected() {
        assertHolds(deployed(1_700_935, 1));
    }

    private static Plan deployed(long seed, int mostLoops) {
        Plan plan = new DeploymentGenerator(PlanGenerator.basePlan(seed)).generate();
        return PlanGenerator.withLoops(plan, mostLoops);
    }

    /** The receiver's own disk refuses writes, and two other owners store the record. */
    @Test
    void theReceiverOfALinkNeedNotCountTowardsW() {
        assertHolds(new SimCommand.OfTypes().plan(2_001_555));
    }

    /** The successor has the same siblings as a fallback, and its context lacks only dots of other keys. */
    @Test
    void aMoveNeedNotSendARecordThatDiffersOnlyInItsIntervals() {
        assertHolds(new SimCommand.OfTypes().plan(4_002_341));
    }

    /** A blocking repair holds the read up until the value's longest life is over. */
    @Test
    void aLateTouchStoresNothingThatNodesMayForget() {
        assertHolds(new SimCommand.OfGrowth().plan(4_002_880));
    }

    /** The defects were found in buckets without a separator. With one, a seed takes another course. */
    private static void assertHolds(Plan plan) {
        assertThat(Simulation.run(plan.withGrouping(Grouping.NONE), new Subject())
                        .violations())
                .isEmpty();
    }

    private static ClientOp blindPut(int number, long atNanos, long timeoutNanos) {
        return operation(number, atNanos, 0, ClientOp.Action.BLIND_PUT, 3, 2, ClientOp.Retry.SAME_BOOT, timeoutNanos);
    }

    private static ClientOp readModifyWrite(int number, long atNanos, int node) {
        return operation(
                number, atNanos, 0, ClientOp.Action.READ_MODIFY_WRITE, node, 1, ClientOp.Retry.NEVER, 1_000 * MILLI);
    }

    /** On key 0, with quorums of two. */
    private static ClientOp operation(
            int number,
            long atNanos,
            int client,
            ClientOp.Action kind,
            int node,
            int attempts,
            ClientOp.Retry retry,
            long timeoutNanos) {
        return new ClientOp(
                number, atNanos, client, 0, kind, node, node, 2, 2, attempts, retry, false, timeoutNanos, 0, 1, 1);
    }

    /** Three replicas, quorums of two, no special settings. */
    private static Setup setup(long seed, int keys, long chaosNanos) {
        return new Setup(
                seed,
                3,
                3,
                2,
                2,
                0,
                keys,
                3,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                MILLI / 2,
                false,
                2 * MILLI,
                0,
                MILLI,
                0,
                0,
                20 * MILLI,
                0.1,
                32,
                chaosNanos,
                0,
                false,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                1 << 20,
                3);
    }

    private static Plan withFourLoops(long seed) {
        return PlanGenerator.withLoops(new DeploymentGenerator(PlanGenerator.basePlan(seed)).generate(), 4);
    }
}
