package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.simulation.world.TestStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Refuses requests of clients and peers for which a node has no memory. */
class CapacityTest {
    /** A value that cannot be compressed. */
    private static final String VALUE =
            IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining());

    private final ManualCluster cluster = new ManualCluster(4, 3, BlindWrites.OVERWRITE_SEEN);
    private final List<NodeId> owners = cluster.owners("k");

    @BeforeEach
    void write() {
        CompletableFuture<Result<ClientAnswer>> put =
                cluster.write(owners.get(0), ManualCluster.put("k", VALUE, Bytes.EMPTY));
        cluster.deliver();
        assertThat(failure(put)).isNull();
    }

    @Test
    void valuesOfAReadCountUntilItsAnswerIsMade() {
        cluster.hold(message -> message.from().equals(owners.get(0)));
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(get).isNotDone();
        assertThat(capacity(0).heldBytes()).isEqualTo(VALUE.length());
        assertThat(capacity(0).operations()).isEqualTo(1);

        cluster.releaseAll();
        cluster.deliver();
        assertThat(failure(get)).isNull();
        assertThat(capacity(0).heldBytes()).isZero();
        assertThat(capacity(0).operations()).isZero();
    }

    @Test
    void theFirstAnswersOfManyReadsLeaveRoomForTheirSecond() {
        capacity(0).hold(Capacity.DEFAULT_BYTES - 10L * VALUE.length());
        List<CompletableFuture<Result<ClientAnswer>>> gets = IntStream.range(0, 20)
                .mapToObj(each -> cluster.get(owners.get(0), "k", 2))
                .toList();
        List<CompletableFuture<Result<ClientAnswer>>> begun =
                gets.stream().filter(get -> !get.isDone()).toList();
        cluster.deliver();

        assertThat(begun).isNotEmpty().allMatch(get -> failure(get) == null);
        long toldBytes = gets.get(19).join().match(answer -> 0L, Failure::valueBytes);
        assertThat(toldBytes).as("the size that a refusal tells").isEqualTo(VALUE.length());
    }

    @Test
    void aNodeWithoutRoomRefusesBeforeItReads() {
        capacity(0).hold(Capacity.DEFAULT_BYTES);
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(owners.get(0), "k", 1);
        assertThat(failure(get)).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(capacity(0).operations()).isZero();

        capacity(0).hold(-Capacity.DEFAULT_BYTES);
        CompletableFuture<Result<ClientAnswer>> again = cluster.get(owners.get(0), "k", 1);
        cluster.deliver();
        assertThat(failure(again)).isNull();
    }

    @Test
    void aReadUsesAnotherReplicaIfOneHasNoMemoryAndFailsIfTwoHaveNone() {
        capacity(1).hold(Capacity.DEFAULT_BYTES);
        CompletableFuture<Result<ClientAnswer>> beside = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(reported(beside))
                .as("requests of its own clients do not exclude peers")
                .contains(owners.get(1));

        capacity(1).holdForPeer(2 * Capacity.DEFAULT_BYTES);
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(reported(get)).containsExactly(owners.get(0), owners.get(2));

        capacity(2).holdForPeer(2 * Capacity.DEFAULT_BYTES);
        CompletableFuture<Result<ClientAnswer>> refused = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(failure(refused)).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(capacity(0).heldBytes()).isZero();
    }

    @Test
    void valuesThatWaitedForTheDiskTogetherAreRefusedBeyondTheMemory() {
        TestStorage storage = cluster.node(owners.get(0)).storage;
        storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(owners.get(0), "k", 1);
        assertThat(get).isNotDone();
        capacity(0).hold(Capacity.DEFAULT_BYTES);
        storage.releaseReads();
        cluster.deliver();
        assertThat(failure(get)).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(capacity(0).heldBytes()).isEqualTo(Capacity.DEFAULT_BYTES);
        assertThat(capacity(0).operations()).isZero();
    }

    @Test
    void aPeersReadIsRefusedIfMemoryIsFullWhenItsValueArrives() {
        TestStorage storage = cluster.node(owners.get(1)).storage;
        storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(get).isNotDone();
        capacity(1).holdForPeer(2 * Capacity.DEFAULT_BYTES);
        storage.releaseReads();
        cluster.deliver();
        assertThat(reported(get)).containsExactly(owners.get(0), owners.get(2));
    }

    @Test
    void ownersCoordinateNoReadsForAPeerThatDoesNotReceiveAnswers() {
        for (int owner = 0; owner < 3; owner++) {
            capacity(owner).holdForPeer(2 * Capacity.DEFAULT_BYTES);
        }
        CompletableFuture<Result<ClientAnswer>> get = cluster.get(outsider(), "k", 1);
        cluster.deliver();
        assertThat(failure(get)).isEqualTo(Failure.Kind.OVERLOADED);
    }

    @Test
    void largeAnswersToPeersLeaveRoomForSmallOnes() {
        for (int owner = 0; owner < 3; owner++) {
            capacity(owner).holdForPeer(2 * Capacity.DEFAULT_BYTES - VALUE.length());
        }
        CompletableFuture<Result<ClientAnswer>> large = cluster.get(owners.get(0), "k", 2);
        CompletableFuture<Result<ClientAnswer>> forwarded = cluster.get(outsider(), "k", 1);
        cluster.deliver();
        assertThat(List.of(large, forwarded)).allMatch(get -> failure(get) == Failure.Kind.OVERLOADED);

        CompletableFuture<Result<ClientAnswer>> put =
                cluster.write(owners.get(0), ManualCluster.put("k", "small", Bytes.EMPTY));
        cluster.deliver();
        CompletableFuture<Result<ClientAnswer>> small = cluster.get(owners.get(0), "k", 2);
        cluster.deliver();
        assertThat(List.of(put, small)).allMatch(each -> failure(each) == null);
    }

    @Test
    void largeValuesLeaveRoomForSmallOnes() {
        Capacity capacity = new Capacity(10_000, 32 << 20, new ManualTime());
        int served = 0;
        for (int i = 0; i < 1500; i++) {
            if (capacity.hasRoomFor(320_000, 0)) {
                capacity.hold(320_000);
                served++;
            }
        }
        assertThat(served).isBetween(80, 105);
        assertThat(capacity.hasRoomFor(10_000, 0)).isTrue();
        capacity.hold(-320_000);
        assertThat(capacity.hasRoomFor(320_000, 0)).isTrue();

        Capacity idle = new Capacity(10_000, 32 << 20, new ManualTime());
        idle.hold(40 << 20);
        assertThat(idle.hasRoomFor(40 << 20, 40 << 20))
                .as("a single read, whatever its size")
                .isTrue();
    }

    /**
     * An operation that never ended would count until the node's restart. One that ended twice would free room that
     * does not exist.
     */
    @Test
    void anOperationEndedByADefectIsNoLongerCounted() {
        TestStorage storage = cluster.node(owners.get(0)).storage;
        storage.breakReads(true);
        assertThatThrownBy(() -> cluster.get(owners.get(0), "k", 1)).hasMessage("broken");
        assertThat(capacity(0).operations()).isZero();

        PeerRequest forwarded = new PeerRequest.ForwardGet(
                new GetCommand(new Key(1, Bytes.utf8("k")), 1, 0, Mode.STRICT), PeerRequest.Keyed.ANY_ROW);
        NodeCore owner = cluster.node(owners.get(0)).core();
        assertThatThrownBy(
                        () -> owner.router().onPeerRequest(outsider(), forwarded, Duration.ofSeconds(1), reply -> {}))
                .hasMessage("broken");
        assertThat(capacity(0).operations()).isZero();

        storage.breakReads(false);
        cluster.pass(Duration.ofSeconds(10));
        assertThat(capacity(0).operations()).isZero();
    }

    private NodeId outsider() {
        return IntStream.rangeClosed(1, 4)
                .mapToObj(NodeId::new)
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void onlyTheSettingLimitsOperations() {
        Capacity many = new Capacity(100_000, 1000, new ManualTime());
        for (int i = 0; i < 99_999; i++) {
            many.began();
        }
        assertThat(many.isExhausted()).isFalse();
        many.began();
        assertThat(many.isExhausted()).isTrue();
        assertThat(many.load()).isEqualTo(100);
        assertThat(many.account()).contains("100000 of 100000");
    }

    @Test
    void aClientThatReadsNoAnswersLeavesMemoryForOthers() {
        Capacity capacity = new Capacity(10, 1000, new ManualTime());
        long greedy = 0;
        while (!capacity.isExhaustedFor(greedy)) {
            greedy += 10;
            capacity.hold(10);
        }
        assertThat(greedy).isBetween(330L, 350L);
        assertThat(capacity.isExhaustedFor(0)).isFalse();
        long second = 0;
        while (!capacity.isExhaustedFor(second)) {
            second += 10;
            capacity.hold(10);
        }
        assertThat(second).isBetween(210L, 230L);
        assertThat(capacity.isExhaustedFor(0)).isFalse();
    }

    private Capacity capacity(int owner) {
        return cluster.node(owners.get(owner)).capacity;
    }

    private static List<NodeId> reported(CompletableFuture<Result<ClientAnswer>> outcome) {
        assertThat(outcome).isDone();
        return outcome.join().match(answer -> answer.report().acknowledged(), failure -> List.of());
    }

    private static Failure.Kind failure(CompletableFuture<Result<ClientAnswer>> outcome) {
        assertThat(outcome).isDone();
        return outcome.join().match(answer -> null, Failure::kind);
    }
}
