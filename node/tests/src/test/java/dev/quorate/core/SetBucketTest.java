package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.List;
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
