package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Machines die and return, and nobody gives a command. Collection takes seconds. */
@Tag("full")
class UnattendedClusterTest extends UnattendedCluster {
    @Test
    void threeNodesKeepCollectingWhileOneIsDeadAndItServesAgainAfterItsReturn() {
        found(3);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        write("deleted", "old", null);
        pass(1);
        cluster.kill(3);
        write("deleted", null, null);

        workUntil("n3 is vacant", () -> ring().isVacant(new NodeId(3)));
        pass(40);

        assertThat(keysStored()).as("expired keys are collected").containsExactlyInAnyOrderElementsOf(acknowledged);
        assertThat(gaps()).singleElement().asString().startsWith("n3 is vacant");

        cluster.revive(3);
        workUntil("n3 has a disk", () -> ring().vacant().isEmpty());
        pass(30);

        assertThat(keysStored()).containsExactlyInAnyOrderElementsOf(acknowledged);
        assertAllWritesHaveThreeReplicas();
        assertThat(gaps()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Y6_COLLECTION_ASKS_VACANT_MEMBERS", "Y6_THE_FLOOR_WAITS_FOR_VACANT_MEMBERS"})
    @WithMistakes
    void aWaitForTheVacantMemberIsCaught(String mistake) {
        assertThatThrownBy(() -> Planted.during(
                        mistake, this::threeNodesKeepCollectingWhileOneIsDeadAndItServesAgainAfterItsReturn))
                .hasMessageContaining("expired keys are collected");
    }

    @Test
    void whileTheDisksHaveRoomThreeNodesKeepTheDeadOnesDiskAndSayWhy() {
        found(3);
        cluster.kill(3);

        work(3 * REPLACE_AFTER_SECONDS);

        assertThat(ring().vacant()).isEmpty();
        assertThat(gaps())
                .containsExactly(
                        "n3 is down. The cluster does not replace it, because a slot needs 3 owners on different"
                                + " hosts, and 2 hosts would be left; start its machine, or a new one."
                                + " If another node's disk fills meanwhile, the cluster vacates n3, so that deleted keys are collected.");
    }

    @Test
    void theStatusAnnouncesAReplacement() {
        found(4);
        cluster.kill(3);

        workUntil("a verdict", () -> !gaps().isEmpty());
        pass(5);
        assertThat(gaps()).singleElement().asString().matches("n3 is down. The cluster replaces it in 1\\d s, .*");

        workUntil(
                "n3 is replaced",
                () -> ring().isGone(new NodeId(3)) && ring().moves().isEmpty());
        pass(10);
        assertAllWritesHaveThreeReplicas();
    }

    @Test
    void aDamagedSurvivorRecoversWithoutTheVacantMember() {
        found(3);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        cluster.kill(3);
        workUntil("n3 is vacant", () -> ring().isVacant(new NodeId(3)));

        long pulled = fleet.metrics().total("anti_entropy_keys_pulled_total");
        inflict(Fault.Kind.DAMAGED_BLOCK, 2, 1);
        pass(30);

        assertThat(acknowledged).as("readable keys").allMatch(key -> cluster.answersReads(new NodeId(2), keyOf(key)));
        assertThat(fleet.metrics().total("anti_entropy_keys_pulled_total")).isGreaterThan(pulled);
    }

    @Test
    @WithMistakes
    void aRecoveryThatWaitsForTheVacantMemberIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "A7_RECOVERY_WAITS_FOR_VACANT_MEMBERS", this::aDamagedSurvivorRecoversWithoutTheVacantMember))
                .hasMessageContaining("readable keys");
    }

    @Test
    void aDamagedRecordKeepsTheDeadMembersDiskFromBeingGivenUp() {
        found(3);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        String key = Setup.key(0).bytes().utf8();
        write(key, "value", null);
        pass(1);
        cluster.kill(3);
        inflict(Fault.Kind.DAMAGED_RECORD, 2, 1000);
        pass(1);
        write(key, "other", null);

        work(3 * REPLACE_AFTER_SECONDS);
        assertThat(gaps()).singleElement().asString().contains("n2 is recovering");

        cluster.onAny(node ->
                node.core().whole().replacements().vacate(new NodeId(3), false, Duration.ofSeconds(1), outcome -> {}));
        pass(1);
        assertThat(ring().vacant()).isEmpty();
    }

    @Test
    void aDamagedRecordIsRepairedWithoutTheVacantMember() {
        found(3);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        String key = Setup.key(0).bytes().utf8();
        write(key, "value", null);
        pass(1);
        cluster.kill(3);
        workUntil("n3 is vacant", () -> ring().isVacant(new NodeId(3)));

        inflict(Fault.Kind.DAMAGED_RECORD, 2, 1000);
        pass(1);
        write(key, "other", null);
        pass(2);

        assertThat(fleet.metrics().total("records_rescued_total")).isEqualTo(1);
    }

    @Test
    void aVacantMemberLosesItsSeatAmongTheVotersIfAnotherNodeCanTakeIt() {
        found(4);
        cluster.kill(3);
        pass(15);
        assertThat(ring().voters()).contains(new NodeId(3));

        cluster.onAny(node ->
                node.core().whole().replacements().vacate(new NodeId(3), false, Duration.ofSeconds(1), outcome -> {}));
        pass(4);

        assertThat(ring().voters()).containsExactly(new NodeId(1), new NodeId(2), new NodeId(4));
    }

    @Test
    void aNodeThatWasGivenUpBringsNoDeletedValueBackThroughALink() {
        found(List.of(spec(1, 4, List.of()), spec(2, 1, List.of())));
        write("deleted", "old", null);
        pass(3);
        Key key = keyOf("deleted");
        int outcast =
                cluster.owners(key).stream().mapToInt(NodeId::number).max().orElseThrow();
        // The machine is cut off from its own cluster only.
        cluster.inflict(new Fault(0, Fault.Kind.ABSENCE, 0, 1000_000 * MILLI, outcast, outcast, 0, 1, 4));
        workUntil(
                "it is replaced",
                () -> ring().isGone(new NodeId(outcast)) && ring().moves().isEmpty());

        write("deleted", null, null);
        pass(40);

        assertThat(fleet.clusters().stream().flatMap(SimCluster::records))
                .as("records of both clusters")
                .noneMatch(record -> record.key().equals(key));
    }

    @Test
    @WithMistakes
    void aLinkThatTrustsSuchANodeIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "Y8_LINKS_NEED_NO_PROOF", this::aNodeThatWasGivenUpBringsNoDeletedValueBackThroughALink))
                .hasMessageContainingAll("records of both clusters", "deleted");
    }

    @Test
    void aClusterThatReturnsNodeByNodeGivesUpNoNode() {
        found(5);
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        work(5);
        IntStream.rangeClosed(1, 5).forEach(cluster::kill);

        for (int machine = 1; machine <= 4; machine++) {
            pass(5 * REPLACE_AFTER_SECONDS);
            cluster.revive(machine);
        }
        pass(REPLACE_AFTER_SECONDS - 1);
        cluster.revive(5);
        pass(3 * REPLACE_AFTER_SECONDS);

        assertThat(ring().withDisks()).hasSize(5);
        assertThat(ring().replacements().diskChanges()).isZero();
    }

    @Test
    void aClusterThatHasLostAZoneGivesUpNoNode() {
        found(6, List.of(0, 1, 2, 0, 1, 2));
        inflict(Fault.Kind.CROWDED_DISKS, 1, 1000);
        inflict(Fault.Kind.DATACENTER_LOST, 3, 1000);

        work(5 * REPLACE_AFTER_SECONDS);

        assertThat(ring().withDisks()).hasSize(6);
        assertThat(gaps()).singleElement().asString().contains("n3 is down", "n6 is down too");
    }

    @Test
    void thirtyNodesLoseFiveMachinesInTurn() {
        found(30);
        for (int machine : List.of(1, 9, 10, 17, 2)) {
            cluster.kill(machine);
            int before = writes;
            workUntil(
                    "n" + machine + " is replaced",
                    () -> ring().isGone(new NodeId(machine)) && ring().moves().isEmpty());
            int sessions = writes - before;
            work(20);
            // Even the sessions of this outage have gone.
            assertThat(keysStored().size() - acknowledged.size()).isLessThan(sessions / 2);
        }
        pass(30);

        assertThat(ring().withDisks()).hasSize(25);
        assertThat(keysStored()).containsExactlyInAnyOrderElementsOf(acknowledged);
        assertAllWritesHaveThreeReplicas();
    }
}
