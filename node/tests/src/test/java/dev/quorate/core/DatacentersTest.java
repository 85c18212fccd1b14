package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.operation.Consistency.LOCAL_QUORUM;
import static dev.quorate.core.operation.Consistency.ONE;
import static dev.quorate.core.operation.Consistency.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** East has n1 to n4, west n5 to n8, north n9. The first three nodes of west and of east own all keys. */
class DatacentersTest {
    private final ManualCluster cluster = inThreeDatacenters();

    @Test
    void aLocalQuorumWaitsForNoOtherDatacenterWhichStillGetsTheWrite() {
        cluster.hold(message -> message.to().number() > 4);
        Report report = answer(put(4, LOCAL_QUORUM, Mode.STRICT, 1)).report();
        assertThat(report.required()).isEqualTo(2);
        assertThat(report.acknowledged()).hasSize(2).isSubsetOf(nodes(1, 2, 3));
        for (int node = 1; node <= 4; node++) {
            assertThat(values(get(node, LOCAL_QUORUM, Mode.STRICT))).containsExactly("v");
        }

        cluster.releaseAll();
        for (int node = 5; node <= 7; node++) {
            assertThat(values(get(node, ONE, Mode.STRICT))).containsExactly("v");
        }
    }

    @Test
    void answersOfAnotherDatacenterDoNotCount() {
        cluster.hold(message -> nodes(2, 3).contains(message.to()));
        var put = put(1, LOCAL_QUORUM, Mode.STRICT, 1);
        var get = get(1, LOCAL_QUORUM, Mode.STRICT);
        cluster.pass(Duration.ofSeconds(3));
        // No near partner has taken the offer, so not even the coordinator has stored it.
        assertThat(failure(put).details()).containsEntry("acknowledged", "0").containsEntry("replicas", "n1,n2,n3");
        assertThat(failure(get).details()).containsEntry("acknowledged", "1").containsEntry("replicas", "n1,n2,n3");
    }

    @Test
    void aLocalQuorumGoesOnWithoutTheOtherDatacentersWhichCatchUpByHints() {
        cluster.separate((from, to) -> (from <= 4) != (to <= 4));
        assertThat(failure(get(1, QUORUM, Mode.STRICT)).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(answer(put(1, LOCAL_QUORUM, Mode.SLOPPY, 1)).report().strict())
                .isTrue();
        assertThat(values(get(2, LOCAL_QUORUM, Mode.STRICT))).containsExactly("v");

        cluster.heal();
        cluster.pass(Duration.ofSeconds(30));
        assertThat(values(get(5, LOCAL_QUORUM, Mode.STRICT))).containsExactly("v");
    }

    @Test
    void theNearFallbackIsKeptForANearOwner() {
        disconnect(2, 3, 5, 6, 7, 8, 9);
        assertThat(answer(put(1, LOCAL_QUORUM, Mode.SLOPPY, 1)).report().acknowledged())
                .containsExactlyInAnyOrderElementsOf(nodes(1, 4));
        assertThat(values(get(1, LOCAL_QUORUM, Mode.SLOPPY))).containsExactly("v");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void noFarNodeStandsInOrCoordinates(int lastInEast) {
        disconnect(2, 3, 5 - lastInEast);
        assertThat(failure(put(lastInEast, LOCAL_QUORUM, Mode.SLOPPY, 1)).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(failure(get(lastInEast, LOCAL_QUORUM, Mode.SLOPPY)).kind())
                .isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    void aRetryIsNotAnsweredByTheFarReplicasOfItsFirstAttempt() {
        // An owner takes no offer whose attempt is as old as its process.
        cluster.pass(Duration.ofSeconds(1));
        cluster.hold(message -> nodes(2, 3).contains(message.to()));
        var first = put(1, QUORUM, Mode.STRICT, 1);
        cluster.pass(Duration.ofMillis(100));
        answer(first);
        var retry = put(1, LOCAL_QUORUM, Mode.STRICT, 2);
        assertThat(retry).isNotDone();
        cluster.releaseAll();
        assertThat(answer(retry).report().acknowledged()).isSubsetOf(nodes(1, 2, 3));
    }

    @Test
    void aRepetitionInAnotherDatacenterDoesNotReportWhatHeldOnlyInTheFirst() {
        cluster.pass(Duration.ofSeconds(1));
        cluster.hold(message -> message.from().number() > 4 && message.to().number() <= 4);
        answer(send(5, write("west", "other", LOCAL_QUORUM, Mode.STRICT, 1)));
        assertThat(answer(put(1, LOCAL_QUORUM, Mode.STRICT, 1)).report().overwrite())
                .isEqualTo(Overwrite.AT_ONCE);
        cluster.pass(Duration.ofMillis(100));

        var repetition = send(6, write("v", "id", LOCAL_QUORUM, Mode.STRICT, 2).withCallAge(200));

        assertThat(answer(repetition).report().overwrite()).isEqualTo(Overwrite.UNKNOWN);
        assertThat(values(get(6, LOCAL_QUORUM, Mode.STRICT))).containsExactlyInAnyOrder("v", "west");
    }

    @Test
    void isRefusedWhereTheKeyHasNoReplica() {
        assertThat(failure(get(9, LOCAL_QUORUM, Mode.SLOPPY)).details().get("cause"))
                .contains("datacenter north");
        assertThat(failure(put(9, LOCAL_QUORUM, Mode.SLOPPY, 1)).kind()).isEqualTo(Failure.Kind.QUORUM_INVALID);
        assertThat(values(get(9, QUORUM, Mode.STRICT))).isEmpty();
    }

    @Test
    void readsAndForwardsGoToNearOwnersFirst() {
        // Until the shares of new nodes are full, they count for more than the distance.
        cluster.pass(Duration.ofSeconds(32));
        assertThat(answer(put(4, QUORUM, Mode.STRICT, 1)).report().coordinator())
                .isIn(nodes(1, 2, 3));
        assertThat(answer(get(1, QUORUM, Mode.STRICT)).report().acknowledged()).containsAll(nodes(1, 2, 3));
        Set<NodeId> read = new TreeSet<>();
        for (int i = 0; i < 30; i++) {
            read.addAll(answer(get(4, ONE, Mode.STRICT)).report().acknowledged());
        }
        assertThat(read).containsExactlyElementsOf(nodes(1, 2, 3));

        disconnect(1, 2, 3);
        assertThat(values(get(4, ONE, Mode.STRICT))).containsExactly("v");
    }

    private static ManualCluster inThreeDatacenters() {
        List<String> names = List.of("east", "west", "north");
        List<Member> members = IntStream.range(0, 9)
                .mapToObj(i -> new Member(new NodeId(i + 1), 1, names.get(i / 4), "r" + i, "h" + i))
                .toList();
        return new ManualCluster(RingState.of(SlotTable.of(1, 0, members, List.of(nodes(5, 6, 7, 1, 2, 3)))));
    }

    private static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    private void disconnect(int... numbers) {
        nodes(numbers).forEach(node -> cluster.node(node).disconnect());
    }

    private CompletableFuture<Result<ClientAnswer>> put(int node, Consistency level, Mode mode, int attempt) {
        return send(node, write("v", "id", level, mode, attempt));
    }

    private CompletableFuture<Result<ClientAnswer>> send(int node, ClientWrite write) {
        return ClientCalls.write(cluster, new NodeId(node), write);
    }

    private static ClientWrite write(String value, String id, Consistency level, Mode mode, int attempt) {
        return new ClientWrite(
                "",
                Bytes.utf8("k"),
                Bytes.utf8(value),
                Bytes.EMPTY,
                level,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.utf8(id),
                attempt,
                mode);
    }

    private CompletableFuture<Result<ClientAnswer>> get(int node, Consistency level, Mode mode) {
        ClientGet get = new ClientGet("", Bytes.utf8("k"), level, OptionalInt.empty(), OptionalInt.empty(), mode);
        var done = cluster.node(node).core().router().get(get, null).toCompletableFuture();
        cluster.deliver();
        return done;
    }
}
