package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatestBucketTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final MergingWorld world = new MergingWorld(BucketType.LATEST);

    /** Each write and each read lacks a random minority of the nodes, and no hint is delivered. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void sequentialWritesReadBackTheLastWithClocksAnHourApart(int n) {
        ManualCluster cluster = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(n + 1), n, 3)));
        BucketCatalog buckets = cluster.committedRing()
                .buckets()
                .or(cluster.node(1).core().shard().replica().keyspace().buckets())
                .with(MergingWorld.typed(BucketType.LATEST, n));
        cluster.commit(edit -> edit.buckets(buckets));
        cluster.allAdoptTheRing();
        cluster.nodes().forEach(node -> node.clockAhead = HOUR.multipliedBy(node.id.number()));
        ClientGet get = new ClientGet(
                MergingWorld.TYPED,
                Bytes.utf8(LifecycleWorld.KEY),
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                null);
        Random random = new Random(n);
        world.w = n / 2 + 1;
        for (int i = 0; i < Seeds.rounds(10_000); i++) {
            String value = random.nextInt(4) == 0 ? null : "v" + i;
            ClientCalls.wrote(cluster, anyOfAMajority(cluster, n, random), world.writing(value, null));
            var read = cluster.node(anyOfAMajority(cluster, n, random))
                    .core()
                    .router()
                    .get(get, null)
                    .toCompletableFuture();
            cluster.deliver();
            assertThat(ClientCalls.values(read))
                    .as("write %d", i)
                    .isEqualTo(Stream.ofNullable(value).toList());
        }
        assertThat(cluster.nodes().stream()
                        .mapToLong(node -> node.count(n == 3 ? "offers_rebuilt_total" : "reads_coordinated_total"))
                        .sum())
                .isGreaterThan(Seeds.rounds(100));
    }

    private static NodeId anyOfAMajority(ManualCluster cluster, int n, Random random) {
        List<Integer> numbers =
                new ArrayList<>(IntStream.rangeClosed(1, n + 1).boxed().toList());
        Collections.shuffle(numbers, random);
        cluster.isolate(numbers.subList(0, n / 2).toArray(Integer[]::new));
        return new NodeId(numbers.get(n));
    }

    @Test
    void theContextOfAReadOrdersAWriteOfOneCopy() {
        world.cluster.node(world.a).clockAhead = HOUR;
        world.without(world.c, () -> world.putAt(world.a, "old"));
        world.apart(world.c, () -> {
            Bytes context = ClientCalls.answer(world.get(world.a, 1, null)).contextToken();
            world.wrote(world.c, world.writing("new", null, context, "", 1));
        });
        assertThat(world.values()).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void belowTheLevelOfOffersARetryBeatsAFastClockToo(boolean firstAttemptArrived) {
        MergingWorld world = new MergingWorld(BucketType.LATEST, Feature.OFFERS.level() - 1);
        world.cluster.node(world.a).clockAhead = HOUR;
        world.without(world.c, () -> world.putAt(world.a, "old"));
        if (firstAttemptArrived) {
            world.apart(world.c, () -> world.wrote(world.c, world.writing("new", null, Bytes.EMPTY, "id", 1)));
        }
        assertThat(world.wrote(world.c, world.writing("new", null, Bytes.EMPTY, "id", 2))
                        .report()
                        .overwrite())
                .isEqualTo(Overwrite.REWRITTEN);
        assertThat(world.values()).containsExactly("new");
    }

    @Test
    void noOlderValueShowsThroughAnExpiredOne() {
        world.putAt(world.a, "old");
        world.without(world.c, () -> world.wrote(world.a, world.writing("new", Duration.ofSeconds(1))));
        world.skip(Duration.ofSeconds(3));
        assertThat(world.scan(ClientScan.Detail.KEY)).isEmpty();
        assertThat(world.values()).isEmpty();
    }

    @Test
    void aTouchExtendsTheValueAndLosesToAnyLaterWrite() {
        world.wrote(world.a, world.writing("old", Duration.ofSeconds(5)));
        world.without(world.c, () -> ClientCalls.answer(world.get(world.a, 2, HOUR)));
        world.skip(Duration.ofSeconds(10));
        assertThat(world.values()).containsExactly("old");
        world.apart(world.c, () -> {
            world.putAt(world.c, "new");
            world.skip(Duration.ofSeconds(10));
            ClientCalls.answer(world.get(world.a, 2, HOUR.multipliedBy(2)));
        });
        assertThat(world.values()).containsExactly("new");
    }

    @Test
    void aTombstoneIsCollectedOnceItsTimeHasCome() {
        world.cluster.node(world.c).clockAhead = HOUR;
        world.deleteAt(world.c);
        world.collect();
        assertThat(world.entries(Table.DATA)).isEqualTo(3);
        world.skip(HOUR);
        world.collect();
        assertThat(world.entries(Table.DATA)).isZero();
    }
}
