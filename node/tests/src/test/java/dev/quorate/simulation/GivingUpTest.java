package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.health.ProtectionGap;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.RecoveringSlots;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.topology.RestoredRing;
import dev.quorate.core.topology.Topology;
import dev.quorate.core.topology.change.ChangeOutcome;
import dev.quorate.core.topology.change.Newcomer;
import dev.quorate.core.topology.plan.PlanOutcome;
import dev.quorate.core.topology.plan.PlanScope;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.SimProcess;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a cluster gives up a disk, and when it waits (rules.md Y5, Y9, Y15). */
class GivingUpTest extends UnattendedCluster {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    @Test
    void aSecondEmptyDiskWaitsUntilAnOperatorConfirmsTheLoss() {
        found(3);
        work(2);
        inflict(Fault.Kind.WRONG_MOUNTS, 1, 1000);
        pass(30);
        assertThat(ring().withDisk("wrong-mount-1")).isNotNull();
        assertThat(admit(2).toString())
                .contains("n1 shares slots with it and is still fetching", "kvctl cluster vacate n2 --unsafe");
        assertThat(vacate(2, false)).isInstanceOf(ChangeOutcome.Rejected.class);

        assertThat(vacate(2, true)).isInstanceOf(ChangeOutcome.Committed.class);
        pass(30);
        assertThat(ring().withDisk("wrong-mount-2")).isNotNull();
        assertThat(ring().withDisk("wrong-mount-3")).isNull();
    }

    @Test
    @Tag("full")
    void anOperatorsReplacementCountsNoOwnerThatRefills() {
        found(5);
        work(20);
        inflict(Fault.Kind.WRONG_MOUNTS, 1, 1000);
        pass(15);
        PlanScope scope = ask(
                3,
                (core, done) -> core.whole()
                        .askForPlanScope(
                                new TreeMap<>(Map.of(new NodeId(2), new StagedChange.Replace(null, false))), done));
        ChangeOutcome outcome = ask(3, (core, done) -> {
            Topology topology = core.whole().topology();
            topology.commit(
                    ((PlanOutcome.Planned) topology.plan(scope, slot -> 1, 1))
                            .plan()
                            .planId(),
                    scope,
                    PATIENCE,
                    done);
        });
        assertThat(outcome.toString()).contains("TOO_FEW_SURVIVORS", "unready=n1");
    }

    @Test
    void aDamagedBlockHoldsUpNoAdmission() {
        found(3);
        work(5);
        cluster.kill(3);
        inflict(Fault.Kind.DAMAGED_BLOCK, 2, 1);
        pass(20);
        assertThat(cluster.process(2).core().shard().replica().recovering().count())
                .isPositive();
        assertThat(admit(3)).as("the admission").isInstanceOf(ChangeOutcome.Committed.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("full")
    void aDamagedBlockHoldsUpNoAdmissionAfterARestart(int loops) {
        mostLoops = loops;
        found(3);
        work(5);
        cluster.kill(3);
        inflict(Fault.Kind.DAMAGED_BLOCK, 2, 1);
        pass(20);
        restartWhileItRecovers(2);

        assertThat(admit(3)).isInstanceOf(ChangeOutcome.Committed.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRefillOfDamagedSlotsHoldsUpAnAdmissionAfterARestart(int loops) {
        mostLoops = loops;
        found(3);
        cluster.kill(3);
        SimProcess process = cluster.process(2);
        process.loop().run(() -> {
            RecoveringSlots slots = process.core().shard().replica().recovering();
            slots.beginAnew(IntStream.of(0));
            slots.begin(0);
        });
        pass(1);
        restartWhileItRecovers(2);

        assertThat(admit(3).toString()).contains("n2 shares slots with it and is still fetching");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("full")
    void aRestartTellsTheRefilledSlotsFromTheDamagedOnes(int loops) {
        mostLoops = loops;
        found(3);
        cluster.kill(3);
        SimProcess process = cluster.process(2);
        process.loop().run(() -> {
            RecoveringSlots slots = process.core().shard().replica().recovering();
            slots.beginAnew(IntStream.of(0));
            slots.begin(1);
        });
        pass(1);
        restartWhileItRecovers(2);
        restartWhileItRecovers(2);

        RecoveringSlots restarted = cluster.process(2).core().shard().replica().recovering();
        assertThat(restarted.contains(0)).isTrue();
        assertThat(restarted.refilling()).as("refilled slots").containsExactly(1);
    }

    @Test
    void theStoredListOfRefillsOpens() {
        mostLoops = 1;
        found(3);
        cluster.kill(3);
        WriteBatch stored = WriteBatch.put(Table.META, Bytes.utf8("recovering-slots"), Bytes.utf8("\3\0"))
                .andPut(Table.META, Bytes.utf8("refills/\0\0\0\0"), Bytes.utf8("\2"));
        SimProcess process = cluster.process(2);
        process.loop().run(() -> process.core().shard().replica().node().commitWithoutWaiting(stored));
        pass(1);
        restartWhileItRecovers(2);

        RecoveringSlots restarted = cluster.process(2).core().shard().replica().recovering();
        assertThat(restarted.contains(0)).isTrue();
        assertThat(restarted.refilling()).containsExactly(1);
    }

    @Test
    void aCallerWhoIsNoAdminAnyMoreVacatesNothing() {
        found(3);
        cluster.kill(3);
        pass(15);
        ChangeOutcome outcome = ask(
                1,
                (core, done) -> core.whole()
                        .topology()
                        .askedBy(
                                ring -> false,
                                () -> core.whole().replacements().vacate(new NodeId(3), true, PATIENCE, done)));
        assertThat(outcome.toString()).contains("no longer an admin");
    }

    @Test
    void oneDeletedKeyIsWorthNoDisk() {
        found(3);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        IntStream.range(0, 100).forEach(key -> write("key" + key, "value", null));
        pass(2);
        cluster.kill(3);
        // The owner that leads its slot notices that it waits.
        write(
                keysStored().stream()
                        .filter(key -> cluster.owners(keyOf(key)).get(0).number() != 3)
                        .findFirst()
                        .orElseThrow(),
                null,
                null);
        pass(3 * REPLACE_AFTER_SECONDS);

        assertThat(ring().vacant()).as("vacant members").isEmpty();
        assertThat(cluster.serving())
                .anyMatch(node -> node.core().shard().collector().status().overdueSeconds() > 0);

        IntStream.range(0, 20).forEach(key -> write("key" + key, null, null));
        pass(REPLACE_AFTER_SECONDS);
        assertThat(ring().vacant()).hasSize(1);
    }

    @Test
    @Tag("full")
    void aNodeThatCrashesAfterEachStartIsReplacedAndTheStatusNamesItsMachine() {
        found(4);
        inflict(Fault.Kind.CRASH_LOOP, 4, 1000);
        workUntil("n4 is replaced", () -> ring().isGone(new NodeId(4)));
        pass(1);
        assertThat(gaps()).singleElement().asString().contains("has replaced n4 on host host4, and has one node less");

        ChangeOutcome accepted = ask(1, (core, done) -> core.whole().topology().unstage(new NodeId(4), PATIENCE, done));
        assertThat(accepted).isInstanceOf(ChangeOutcome.Committed.class);
        assertThat(gaps()).isEmpty();
    }

    @Test
    @Tag("full")
    void theLeadingVoterIsReplacedWhenItsDiskHangs() {
        found(4);
        inflict(Fault.Kind.STALLED_DISK, 1, 1000);
        work(75);
        assertThat(gaps()).as("warnings").anyMatch(text -> text.startsWith("The disk of n1 has completed no sync"));
        assertThat(cluster.process(2).core().whole().topology().leadingVoter())
                .as("the leading voter")
                .isEqualTo(new NodeId(2));
        workUntil(
                "n1 is replaced",
                () -> ring().isGone(new NodeId(1)) && ring().moves().isEmpty());
    }

    /** Gossip says for some more seconds that the disk hangs. */
    @Test
    @Tag("full")
    void aDiskThatWorksAgainInTheLastMomentStays() {
        found(4);
        inflict(Fault.Kind.STALLED_DISK, 4, 1000);
        workUntil("its time runs out", () -> gaps().stream().anyMatch(text -> text.contains("replaces it in 5 s")));
        // So that the time ends between two announcements.
        pause(true);
        pass(5);
        pause(false);
        pass(2);
        cluster.heal();
        work(30);
        assertThat(ring().withDisks()).as("members").hasSize(4);
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW_SYNCS", "FULL_DISK"})
    @Tag("full")
    void aSlowOrFullNodeStays(Fault.Kind kind) {
        found(4);
        inflict(kind, 4, 1000);
        work(100);
        assertThat(ring().withDisks()).hasSize(4);
    }

    @Test
    @Tag("full")
    void twoHangingDisksBothStay() {
        found(6);
        inflict(Fault.Kind.STALLED_DISK, 5, 1000);
        inflict(Fault.Kind.STALLED_DISK, 6, 1000);
        work(110);
        assertThat(ring().withDisks()).hasSize(6);
        assertThat(gaps()).anyMatch(text -> text.contains("n6 is down too"));
    }

    @Test
    @Tag("full")
    void aLimitSlowsAReplacement() {
        found(4);
        IntStream.range(0, 300).forEach(key -> write("key" + key, "value".repeat(200), null));
        pass(2);
        cluster.kill(4);
        cluster.serving().forEach(node -> node.core().shard().antiEntropy().limitRecovery(2_000));
        workUntil("n4 is replaced", () -> ring().isGone(new NodeId(4)));
        pass(10);
        assertThat(ring().moves()).isNotEmpty();
        workUntil("its slots are restored", () -> ring().moves().isEmpty());
    }

    @Test
    void onlyARestoredClusterIsRemindedOfReplaceAfter() {
        found(3);
        SortedMap<NodeId, RestoredRing.NewHome> homes = new TreeMap<>();
        ring().withDisks()
                .forEach(id -> homes.put(
                        id,
                        new RestoredRing.NewHome("disk of " + id, new NodeAddresses(id + ":1", id + ":2", id + ":3"))));
        RingState restored = RestoredRing.of(ring(), homes);
        assertThat(ProtectionGap.reminders(restored)).singleElement().asString().contains("--replace-after");
        assertThat(ProtectionGap.reminders(
                        restored.edit().scaling(ring().scaling()).build()))
                .isEmpty();
        assertThat(ProtectionGap.reminders(
                        ring().edit().scaling(restored.scaling()).build()))
                .isEmpty();
    }

    @Test
    @WithMistakes
    void eachMissingRuleIsCaught() {
        assertCaught(
                "Y9_A_RESTART_MAKES_DAMAGE_A_REFILL",
                () -> aRestartTellsTheRefilledSlotsFromTheDamagedOnes(1),
                "refilled slots");
        assertCaught("Y9_DAMAGE_COUNTS_AS_A_REFILL", this::aDamagedBlockHoldsUpNoAdmission, "the admission");
        assertCaught("Y5_ANY_WAITING_KEY_IS_WORTH_A_DISK", this::oneDeletedKeyIsWorthNoDisk, "vacant members");
        assertCaught(
                "Y15_A_SIGN_OF_LIFE_ENDS_THE_COUNT",
                this::aNodeThatCrashesAfterEachStartIsReplacedAndTheStatusNamesItsMachine,
                "n4 is replaced");
        assertCaught(
                "Y15_A_HANGING_DISK_COUNTS_AS_ALIVE",
                this::theLeadingVoterIsReplacedWhenItsDiskHangs,
                "n1 is replaced");
        assertCaught("Y15_A_HANGING_DISK_LEADS", this::theLeadingVoterIsReplacedWhenItsDiskHangs, "the leading voter");
        assertCaught("Y15_THE_MEMBER_IS_NOT_ASKED", this::aDiskThatWorksAgainInTheLastMomentStays, "members");
    }

    private void restartWhileItRecovers(int machine) {
        SimProcess former = cluster.process(machine);
        inflict(Fault.Kind.CRASH, machine, 1);
        pass(20);
        assertThat(cluster.process(machine)).isNotSameAs(former);
        assertThat(cluster.process(machine).core().shards())
                .anyMatch(shard -> shard.replica().recovering().count() > 0);
    }

    private void pause(boolean paused) {
        ChangeOutcome outcome = ask(1, (core, done) -> core.whole().topology().pause(paused, PATIENCE, done));
        assertThat(outcome).isInstanceOf(ChangeOutcome.Committed.class);
    }

    private ChangeOutcome admit(int machine) {
        String host = "m" + machine;
        Newcomer empty = new Newcomer("empty", 1, "dc", "rack", host, host + ":1", host + ":2", host + ":3");
        return ask(1, (core, done) -> core.whole().admit(empty, PATIENCE, done));
    }

    private ChangeOutcome vacate(int member, boolean unsafe) {
        return ask(3, (core, done) -> core.whole().replacements().vacate(new NodeId(member), unsafe, PATIENCE, done));
    }
}
