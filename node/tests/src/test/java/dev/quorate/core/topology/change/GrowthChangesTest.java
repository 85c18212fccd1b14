package dev.quorate.core.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.Quorums;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingUpdate;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.ring.StagedReplicas;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.topology.plan.PlanOutcome;
import dev.quorate.core.topology.plan.PlanScope;
import dev.quorate.core.topology.plan.Planner;
import dev.quorate.core.topology.plan.RingPlan;
import dev.quorate.core.topology.plan.RingPlan.Warning.Concern;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plans and phases of raising the replicas. Every ring on the way also passes the codec. */
class GrowthChangesTest {
    private final Planner planner = new Planner(List.of());
    private final BucketChanges buckets = new BucketChanges(List.of(), () -> 1000);
    private RingState ring;
    private int level = Feature.LATEST_LEVEL;

    private static Member member(int number, String datacenter) {
        return new Member(new NodeId(number), 1, datacenter, "rack", "host" + number);
    }

    private static Bucket bucket(String name, int id, int n) {
        return new Bucket(
                name,
                id,
                n,
                n / 2 + 1,
                n / 2 + 1,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY);
    }

    /** As many founders as replicas, and further nodes whose joins are staged. */
    private void found(int replicas, int nodes, String datacenterOfNewcomers) {
        List<Member> founders = IntStream.rangeClosed(1, replicas)
                .mapToObj(number -> member(number, "east"))
                .toList();
        List<Member> joining = IntStream.rangeClosed(replicas + 1, nodes)
                .mapToObj(number -> member(number, datacenterOfNewcomers))
                .toList();
        ring = RingState.of(SlotAllocator.initial(founders, replicas, 4), joining, level);
        apply(buckets.create(bucket("default", 1, replicas), true));
        joining.forEach(node -> apply(Changes.stage(node.id(), new StagedChange.Join())));
    }

    private void apply(Change change) {
        Change.Step step = change.on(ring);
        assertThat(step).isInstanceOf(Change.Step.To.class);
        RingState next = ((Change.Step.To) step).next();
        assertThat(RingCodec.decode(RingCodec.encode(next))).isEqualTo(next);
        RingUpdate.RingDelta delta = RingCodec.between(ring, next);
        assertThat(delta == null ? next : RingCodec.apply(ring, delta)).isEqualTo(next);
        ring = next;
    }

    private String refusal(Change change) {
        return ((Change.Step.Not) change.on(ring)).rejection().toString();
    }

    private RingPlan plan() {
        return ((PlanOutcome.Planned) planner.plan(ring, PlanScope.STAGED, slot -> 1, 1)).plan();
    }

    private Change commit() {
        return planner.commit(plan().planId(), PlanScope.STAGED);
    }

    private String whyNoPlan() {
        return refusal(planner.commit(0, PlanScope.STAGED));
    }

    private void raiseTo(int replicas) {
        apply(GrowthChanges.stageRing(replicas));
        apply(commit());
    }

    private Change finishMoves() {
        return new MoveReportBatch(ring.moves().stream()
                .<MoveReport>map(move -> new MoveReport.Finished(move.slot(), move.id(), move.attempt()))
                .toList());
    }

    private static Change advanceWithAllAt(RingVersion announced) {
        return GrowthChanges.advance(node -> announced.packed());
    }

    @Test
    void eachPhaseWaitsForTheFormerAndRenewsTheRows() {
        found(1, 3, "east");
        raiseTo(3);
        assertThat(ring.moves()).hasSize(32);
        assertThat(ring.rowEpoch(0)).isEqualTo(ring.version().epoch());
        assertThat(advanceWithAllAt(ring.version()).on(ring)).isEqualTo(Change.Step.Done.INSTANCE);

        apply(finishMoves());
        RingVersion copied = ring.version();
        assertThat(ring.buckets().named("default").n()).isEqualTo(1);
        apply(advanceWithAllAt(copied));
        assertThat(Quorums.of(ring.buckets().named("default"))).isEqualTo(new Quorums(3, 2, 2));
        assertThat(ring.rowEpoch(0)).isEqualTo(ring.version().epoch());
        assertThat(refusal(Changes.cancelAll())).contains("cannot be cancelled");
        assertThat(advanceWithAllAt(copied).on(ring)).isEqualTo(Change.Step.Done.INSTANCE);

        apply(advanceWithAllAt(ring.version()));
        assertThat(ring.growth().isUnderWay()).isFalse();
        assertThat(ring.rowEpoch(0)).isEqualTo(ring.version().epoch());
        assertThat(ring.replicas()).isEqualTo(3);
    }

    @Test
    void aSecondDatacenterGetsAllAddedOwners() {
        found(3, 7, "west");
        apply(GrowthChanges.stageRing(6));

        RingPlan plan = plan();

        for (int slot = 0; slot < 16; slot++) {
            assertThat(plan.table().owners(slot).subList(0, 3))
                    .isEqualTo(ring.table().owners(slot));
        }
        assertThat(plan.nodes()).extracting(RingPlan.NodeShare::slotsAfter).containsExactly(16, 16, 16, 12, 12, 12, 12);
        assertThat(plan.warnings())
                .extracting(RingPlan.Warning::kind)
                .contains(Concern.TWO_DATACENTERS, Concern.NUMERIC_QUORUMS)
                .doesNotContain(Concern.BUCKET_IN_ONE_DATACENTER, Concern.REPLICAS_CHANGE_DATACENTER);
    }

    @Test
    void aLinearizableBucketKeepsItsRecordsThroughEachRaiseAndTheseKeepTheirReplicasAfterItsDrop() {
        found(1, 5, "east");
        apply(buckets.create(bucket("locks", 2, 1).withType(BucketType.LINEARIZABLE, 0), true));

        for (int replicas : List.of(3, 5)) {
            raiseTo(replicas);
            apply(finishMoves());
            apply(advanceWithAllAt(ring.version()));
            apply(advanceWithAllAt(ring.version()));

            Bucket locks = ring.buckets().named("locks");
            assertThat(Quorums.of(locks)).isEqualTo(new Quorums(replicas, replicas / 2 + 1, replicas / 2 + 1));
            assertThat(TransactionBuckets.idFor(ring, locks)).isEqualTo(TransactionBuckets.idFor(1));
            assertThat(TransactionBuckets.inUse(ring)).extracting(Bucket::n).containsExactly(replicas);
        }
        apply(buckets.drop("locks", 2));
        assertThat(TransactionBuckets.of(ring)).extracting(Bucket::n).containsOnly(5);
    }

    @Test
    void aLinearizableBucketGetsASecondDatacenterOnlyByName() {
        found(3, 6, "west");
        apply(buckets.create(bucket("locks", 2, 3).withType(BucketType.LINEARIZABLE, 0), true));
        apply(GrowthChanges.stageRing(6));

        assertThat(plan().growth().raises()).containsOnlyKeys(1);
        assertThat(plan().warnings()).extracting(RingPlan.Warning::kind).contains(Concern.LINEARIZABLE_NOT_RAISED);

        apply(GrowthChanges.stageBucket("locks", 6, List.of()));
        assertThat(plan().growth().raises()).containsOnlyKeys(1, 2, TransactionBuckets.idFor(3));
        assertThat(plan().warnings()).extracting(RingPlan.Warning::kind).doesNotContain(Concern.TRANSACTIONS_RAISED);
    }

    @Test
    void thePlanNamesTheOtherBucketsWhoseTransactionsARaiseAffects() {
        found(3, 6, "west");
        apply(buckets.create(bucket("locks", 2, 3).withType(BucketType.LINEARIZABLE, 0), true));
        apply(buckets.create(bucket("orders", 3, 3).withType(BucketType.LINEARIZABLE, 0), true));
        apply(GrowthChanges.stageRing(6));
        apply(GrowthChanges.stageBucket("locks", 6, List.of()));

        assertThat(plan().warnings())
                .filteredOn(warning -> warning.kind() == Concern.TRANSACTIONS_RAISED)
                .containsExactly(RingPlan.Warning.of(Concern.TRANSACTIONS_RAISED)
                        .with("bucket", "orders")
                        .with("n", 6));
    }

    @Test
    void narrowBucketsAndAtTheFormerLevelLinearizableOnesKeepTheirReplicasAndThePlanSaysSo() {
        level = Feature.OLDEST_LEVEL;
        found(3, 5, "east");
        apply(buckets.create(bucket("cache", 2, 1), true));
        apply(buckets.create(bucket("locks", 3, 3).withType(BucketType.LINEARIZABLE, 0), true));
        apply(GrowthChanges.stageRing(5));
        Change formerPlan = commit();

        assertThat(plan().growth().raises()).containsOnlyKeys(1);
        assertThat(plan().warnings())
                .extracting(RingPlan.Warning::kind)
                .contains(Concern.BUCKET_NOT_RAISED, Concern.LINEARIZABLE_NOT_RAISED);
        assertThat(refusal(GrowthChanges.stageBucket("locks", 5, List.of())))
                .contains("linearizable", "cluster upgrade");

        apply(GrowthChanges.stageBucket("cache", 4, List.of()));
        assertThat(plan().growth().raises()).containsOnlyKeys(1, 2);
        assertThat(refusal(formerPlan)).contains("PLAN_STALE");
        apply(buckets.drop("cache", 2));
        assertThat(ring.stagedReplicas().buckets()).isEmpty();
    }

    @Test
    void impossibleNumbersAreRefusedWithTheNextStep() {
        found(3, 4, "east");

        assertThat(refusal(GrowthChanges.stageRing(2))).contains("cannot be lowered to 2");
        assertThat(refusal(GrowthChanges.stageRing(17))).contains("at most 16");
        assertThat(refusal(GrowthChanges.stageBucket("default", 2, List.of()))).contains("cannot be lowered to 2");
        assertThat(refusal(GrowthChanges.stageBucket("default", 4, List.of()))).contains("kvctl cluster replicas 4");
        apply(GrowthChanges.stageRing(5));
        assertThat(whyNoPlan()).contains("5 replicas need 5 hosts", "would have 4");
        apply(Changes.clear());
        assertThat(ring.stagedReplicas()).isEqualTo(StagedReplicas.NONE);
    }

    @Test
    void growthWaitsForOtherChanges() {
        found(3, 5, "east");
        apply(commit());
        apply(GrowthChanges.stageRing(5));
        assertThat(whyNoPlan()).contains("moves are left");

        apply(Changes.stage(new NodeId(2), new StagedChange.Weight(2)));
        assertThat(whyNoPlan()).contains("would also change n2");
    }

    @Test
    void otherChangesWaitForGrowthUntilItIsCancelled() {
        found(3, 6, "east");
        List<NodeId> row = ring.table().owners(0);
        raiseTo(5);
        apply(Changes.stage(new NodeId(2), new StagedChange.Leave()));

        assertThat(List.of(
                        whyNoPlan(),
                        refusal(Changes.split()),
                        refusal(GrowthChanges.stageRing(6)),
                        refusal(buckets.create(bucket("more", 2, 3), true)),
                        refusal(Changes.cancel(ring.moves().get(0).id()))))
                .allSatisfy(text -> assertThat(text).contains("kvctl cluster cancel --all"));

        apply(Changes.cancelAll());
        assertThat(ring.table().owners(0)).isEqualTo(row);
        assertThat(ring.rowEpoch(0)).isEqualTo(ring.version().epoch());
        apply(commit());
    }

    @Test
    void theCopiesOfASlotBeginAgainBehindTheReplacementOfItsDeadOwner() {
        found(3, 6, "east");
        raiseTo(5);
        List<Move> former = ring.moves();

        apply(Changes.stage(new NodeId(2), new StagedChange.Replace(null, false)));
        apply(commit());

        assertThat(ring.moves()).doesNotContainAnyElementsOf(former);
        assertThat(refusal(Changes.cancelAll())).contains("is replacing n2");
        apply(finishMoves());
        assertThat(ring.moves()).hasSize(32).allMatch(move -> move.kind() == Move.MoveKind.GROW);
    }

    @Test
    void theOnlyOldOwnerCannotBeFencedEvenAfterTheSwitch() {
        found(1, 4, "east");
        raiseTo(3);
        apply(Changes.callVoters(Changes.votersFor(ring, node -> true)));
        apply(Changes.seatVoters());
        apply(finishMoves());
        apply(advanceWithAllAt(ring.version()));

        apply(Changes.stage(new NodeId(1), new StagedChange.Replace(null, false)));

        assertThat(refusal(commit())).contains("TOO_FEW_SURVIVORS");
    }

    @Test
    void aLaterPlanKeepsTheRecoveriesOfBothDeadOwnersOfASlot() {
        found(5, 7, "east");
        apply(Changes.stage(new NodeId(4), new StagedChange.Replace(null, false)));
        apply(Changes.stage(new NodeId(5), new StagedChange.Replace(null, false)));
        apply(commit());

        apply(Changes.stage(new NodeId(1), new StagedChange.Weight(2)));

        assertThat(plan().pinned()).hasSize(32);
    }
}
