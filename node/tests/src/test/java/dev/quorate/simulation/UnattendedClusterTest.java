package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ProtectionGap;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Watched;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Subject;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Machines die and return, and nobody gives a command. Collection takes seconds. */
class UnattendedClusterTest {
    private static final long MILLI = 1_000_000;
    private static final int REPLACE_AFTER_SECONDS = 20;
    private static final Duration SESSION = Duration.ofSeconds(2);

    private final List<String> acknowledged = new ArrayList<>();
    private Fleet fleet;
    private SimCluster cluster;
    private int writes;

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
                                + " hosts, and 2 hosts would be left; start its machine, or a new one. If a disk fills meanwhile, the cluster gives up that of n3.");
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

        cluster.onAny(
                node -> node.core().whole().replacements().vacate(new NodeId(3), Duration.ofSeconds(1), outcome -> {}));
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

        cluster.onAny(
                node -> node.core().whole().replacements().vacate(new NodeId(3), Duration.ofSeconds(1), outcome -> {}));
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
    @Tag("full")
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

    private void assertAllWritesHaveThreeReplicas() {
        assertThat(acknowledged)
                .isNotEmpty()
                .allSatisfy(key -> assertThat(cluster.replicas(keyOf(key)))
                        .as(key)
                        .hasSize(3)
                        .allMatch(siblings -> siblings.size() == 1));
        assertThat(cluster.serving()).hasSameSizeAs(ring().withDisks());
    }

    private void found(int nodes) {
        found(nodes, List.of());
    }

    private void found(int nodes, List<Integer> datacenters) {
        found(List.of(spec(1, nodes, datacenters)));
    }

    private static ClusterSpec spec(int number, int nodes, List<Integer> datacenters) {
        int n = Math.min(3, nodes);
        Setup setup = new Setup(
                number,
                nodes,
                n,
                n / 2 + 1,
                n / 2 + 1,
                nodes > 10 ? 7 : 3,
                1,
                1,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                MILLI,
                false,
                2 * MILLI,
                0,
                MILLI,
                Deployment.SKEW_MILLIS,
                0,
                20 * MILLI,
                0.1,
                32,
                0,
                0,
                false,
                Mode.STRICT,
                Mode.SLOPPY,
                Bucket.Repair.ASYNC,
                1 << 20,
                nodes);
        Deployment usual = Deployment.WITH_EXPIRY;
        LinkConfig links = new LinkConfig(1 << 20, 1000, Duration.ofMillis(200), Duration.ofSeconds(5));
        Tuning tuning = new Tuning(links, Duration.ofHours(1), Duration.ofSeconds(nodes))
                .replacingAfter(Duration.ofSeconds(REPLACE_AFTER_SECONDS));
        Deployment deployment = new Deployment(datacenters, usual.level(), 0, 0, usual.lifecycle());
        return new ClusterSpec(number, setup, deployment, tuning, 1, List.of(), List.of());
    }

    /** Several clusters are linked. The tests break and use the first one. */
    private void found(List<ClusterSpec> clusters) {
        LinkSpec links = new LinkSpec(LinkSpec.Shape.MESH, false, false, 20 * MILLI, 0);
        fleet = new Fleet(new SimWorld(1), clusters, links, spec -> List.of(), new Subject());
        cluster = fleet.first();
        fleet.clusters().forEach(SimCluster::startAll);
        pass(12);
        while (fleet.addMissingLinks().isPresent()) {
            pass(1);
        }
    }

    private void inflict(Fault.Kind kind, int machine, int seconds) {
        cluster.inflict(new Fault(0, kind, 0, seconds * 1000 * MILLI, machine, machine, 0, 1, 1));
    }

    private RingState ring() {
        return cluster.ring().latest();
    }

    private List<String> gaps() {
        return ProtectionGap.of(cluster.serving().get(0).core()).stream()
                .map(ProtectionGap::text)
                .toList();
    }

    private List<String> keysStored() {
        return cluster.records()
                .map(record -> record.key().bytes().utf8())
                .distinct()
                .toList();
    }

    private static Key keyOf(String key) {
        return new Key(1, Bytes.utf8(key));
    }

    private void pass(int seconds) {
        fleet.world().pass(seconds * 1000 * MILLI);
    }

    private void workUntil(String what, BooleanSupplier done) {
        for (int second = 0; second < 10 * REPLACE_AFTER_SECONDS && !done.getAsBoolean(); second++) {
            work(1);
        }
        assertThat(done.getAsBoolean()).as(what).isTrue();
    }

    /** Each second brings four sessions, and one key that stays. */
    private void work(int seconds) {
        for (int second = 0; second < seconds; second++) {
            IntStream.range(0, 4).forEach(session -> write("session" + writes, "value", SESSION));
            write("order" + writes, "value", null);
            pass(1);
        }
    }

    /** @param value null deletes */
    private void write(String key, String value, Duration ttl) {
        // A former disk may serve for a moment, and cannot acknowledge anything.
        List<SimProcess> members = cluster.serving().stream()
                .filter(process -> cluster.hasMember(process.machine()))
                .toList();
        SimProcess process = members.get(writes++ % members.size());
        ClientWrite write = new ClientWrite(
                Bucket.DEFAULT_NAME,
                Bytes.utf8(key),
                value == null ? null : Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null,
                false,
                ttl);
        process.loop()
                .run(() -> Watched.whenComplete(
                        process.core().router().write(write, null), process.loop(), (result, failure) -> {
                            if (key.startsWith("order") && result instanceof Result.Answered) {
                                acknowledged.add(key);
                            }
                        }));
    }
}
