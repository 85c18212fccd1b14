package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SetBucketTest {
    private final MergingWorld world = new MergingWorld(BucketType.SET);

    @Test
    void aConcurrentAddWinsAndEqualItemsShowOnce() {
        world.add(world.a, "book");
        world.apart(world.a, () -> {
            world.add(world.a, "book");
            world.remove(world.b, "book");
            world.add(world.a, "pen");
            world.add(world.b, "pen");
        });
        assertThat(world.scan(ClientScan.Detail.ALL_VALUES).get(0).siblings()).hasSize(2);
        assertThat(world.values()).containsExactly("book", "pen");
        assertThat(world.cluster.node(world.a).count("reads_with_siblings_total"))
                .isZero();
    }

    @Test
    void aRemovalFindsAnItemThatItsCoordinatorMissed() {
        world.without(world.c, () -> world.add(world.a, "book"));
        world.remove(world.c, "book");
        assertThat(world.values()).isEmpty();
        world.collect();
        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void anAddKeepsAnItemWhoseTouchItsCoordinatorMissed() {
        world.wrote(world.a, world.updating(List.of("book"), List.of(), Duration.ofSeconds(5)));
        world.without(world.c, () -> ClientCalls.answer(world.get(world.a, 2, Duration.ofMinutes(1))));
        world.skip(Duration.ofSeconds(10));
        world.add(world.c, "pen");
        assertThat(world.values()).containsExactly("book", "pen");
        world.skip(Duration.ofMinutes(1));
        world.add(world.c, "pen");
        assertThat(world.copyFrom(world.a).object().siblingCount()).isOne();
    }

    @Test
    void anAddKeepsAnItemWhoseTouchIsUnderWayAtItsExpiry() {
        CompletableFuture<Result<ClientAnswer>> touch = touchAcrossTheExpiryBesideAnAdd(Duration.ofMillis(500));
        assertThat(ClientCalls.values(touch)).containsExactly("book");
        assertThat(world.values()).containsExactly("book", "pen");
    }

    @Test
    void aTouchFailsIfItEndsSoLongAfterTheExpiryThatAnAddMayHaveDroppedTheItem() {
        CompletableFuture<Result<ClientAnswer>> touch = touchAcrossTheExpiryBesideAnAdd(Duration.ofSeconds(8));
        assertThat(ClientCalls.failure(touch).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(world.values()).containsExactly("pen");
    }

    /** Only its coordinator has the touch when the other two owners take an add, so long after the expiry. */
    private CompletableFuture<Result<ClientAnswer>> touchAcrossTheExpiryBesideAnAdd(Duration afterExpiry) {
        world.wrote(world.a, world.updating(List.of("book"), List.of(), Duration.ofSeconds(5)));
        long expiryMillis = world.copyFrom(world.a).object().siblings().get(0).expiryMillis();
        CoreNode toucher = world.cluster.node(world.a);
        long nowMillis = toucher.core().whole().clock().wallMillis();
        world.cluster.pass(Duration.ofMillis(expiryMillis - nowMillis - 100));
        List<Integer> apart = List.of(world.a.number(), world.c.number());
        world.cluster.separate((one, other) -> apart.contains(one) && apart.contains(other) && !one.equals(other));
        world.cluster.hold(message -> message.isRequest()
                && message.from().equals(world.a)
                && message.request() instanceof PeerRequest.Replicate);
        ClientGet get = new ClientGet(
                MergingWorld.TYPED,
                Bytes.utf8(MergingWorld.KEY),
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                null,
                Duration.ofMinutes(1));
        CompletableFuture<Result<ClientAnswer>> touch =
                toucher.core().router().get(get, Duration.ofSeconds(20)).toCompletableFuture();
        world.cluster.pass(afterExpiry.plusMillis(100));
        world.add(world.c, "pen");
        world.cluster.releaseAll();
        world.cluster.heal();
        world.cluster.deliver();
        return touch;
    }

    @Test
    void aFullSetTakesOnlyWritesThatDoNotEnlargeIt() {
        List<String> items =
                IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
        world.apart(world.a, () -> {
            world.wrote(world.a, world.updating(items, List.of(), null));
            world.add(world.b, "x");
            world.add(world.b, "y");
        });
        assertThat(world.values()).hasSize(1002);
        assertThat(world.refused(world.a, world.updating(List.of("z"), List.of(), null))
                        .toString())
                .contains("1003 items");
        world.add(world.a, "x");
        world.remove(world.a, "y");
        assertThat(world.values()).hasSize(1001);
    }

    @Test
    void theCopyOfSuchASetIsAcceptedFromLevel12() {
        List<String> items =
                IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
        MergingWorld former = new MergingWorld(BucketType.SET, Feature.OVERSIZE_COPIES.level() - 1);
        ClientWrite rest = world.updating(List.of("x", "y"), List.of(), null).allowingOversize();
        world.wrote(world.a, world.updating(items, List.of(), null));
        former.wrote(former.a, former.updating(items, List.of(), null));

        world.wrote(world.d, rest);

        assertThat(world.values()).hasSize(1002);
        assertThat(former.refused(former.d, rest).kind()).isEqualTo(Failure.Kind.TOO_MANY_SIBLINGS);
    }

    @Test
    void aCopyMustFitIntoOneAnswer() {
        List<String> items = IntStream.range(0, 420)
                .mapToObj(number -> "x".repeat(10_000) + number)
                .toList();

        assertThat(world.refused(world.a, world.updating(items, List.of(), null).allowingOversize())
                        .kind())
                .isEqualTo(Failure.Kind.TOO_MANY_SIBLINGS);
    }

    @Test
    void theItemsTakeNoMoreThanTheSiblingsOfAnOrdinaryKey() {
        String large = "x".repeat(10_200);
        IntStream.range(0, 32).forEach(number -> world.add(world.a, large + number));
        assertThat(world.refused(world.a, world.updating(List.of(large), List.of(), null))
                        .toString())
                .contains("bytes, and the limit is 327680");
    }

    @Test
    void fullDisksTakeRemovalsAndNoAdds() {
        world.add(world.a, "book");
        world.add(world.a, "pen");
        world.cluster.nodes().forEach(node -> node.storage.fill(true));
        assertThat(world.refused(world.a, world.updating(List.of("ink"), List.of(), null))
                        .kind())
                .isEqualTo(Failure.Kind.STORAGE_FULL);
        world.without(world.c, () -> world.remove(world.a, "pen"));
        world.deliverHints();
        assertThat(world.copyFrom(world.c).object().values()).hasSize(1);
        assertThat(world.values()).containsExactly("book");
    }
}
