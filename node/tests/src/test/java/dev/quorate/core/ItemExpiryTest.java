package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.BucketType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** One write gives each item of a set its own expiry. It goes through a node that forwards it. */
class ItemExpiryTest {
    private final MergingWorld world = new MergingWorld(BucketType.SET);
    private final int now = world.replica(world.a).nowSeconds();

    @Test
    void eachItemEndsAtItsOwnTime() {
        world.wrote(world.d, adding(List.of("late", "early"), List.of(60, 30), null));

        assertThat(lives()).isEqualTo(Map.of("early", 30, "late", 60));
        world.skip(Duration.ofSeconds(45));
        assertThat(world.values()).containsExactly("late");
    }

    @Test
    void theLifeOfTheWriteBoundsAllItems() {
        world.wrote(world.d, adding(List.of("late", "early"), List.of(600, 30), Duration.ofSeconds(100)));

        assertThat(lives()).isEqualTo(Map.of("early", 30, "late", 101));
    }

    @Test
    void anItemThatIsNamedTwiceGetsTheLaterTime() {
        world.wrote(world.d, adding(List.of("item", "item"), List.of(60, 30), null));

        assertThat(lives()).isEqualTo(Map.of("item", 60));
    }

    @Test
    void anAddThatAlsoRemovesItsItemShortensALifeThatItsCoordinatorHasMissed() {
        world.without(world.c, () -> world.add(world.a, "item"));
        List<Bytes> item = List.of(Bytes.utf8("item"));

        world.wrote(world.c, world.writing("", null).with(new Mutation.SetUpdate(item, item, List.of(now + 30))));

        assertThat(lives()).isEqualTo(Map.of("item", 30));
    }

    @Test
    void timesForOnlySomeItemsAreRefused() {
        Failure refused = world.refused(world.d, adding(List.of("one", "two"), List.of(30), null));

        assertThat(refused.kind()).isEqualTo(Failure.Kind.REQUEST_INVALID);
        assertThat(world.values()).isEmpty();
    }

    private ClientWrite adding(List<String> items, List<Integer> lifeSeconds, Duration lifeOfWrite) {
        return world.writing("", lifeOfWrite)
                .with(new Mutation.SetUpdate(
                        items.stream().map(Bytes::utf8).toList(),
                        List.of(),
                        lifeSeconds.stream().map(life -> now + life).toList()));
    }

    private Map<String, Integer> lives() {
        return ClientCalls.answer(world.get(world.a, 3, null)).siblings().stream()
                .collect(Collectors.toMap(item -> item.value().utf8(), item -> item.expirySeconds() - now));
    }
}
