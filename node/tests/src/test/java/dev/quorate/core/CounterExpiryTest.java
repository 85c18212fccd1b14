package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.CounterRules;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counters with an expiry in a cluster: their resets, and the expiry that an increment gives to a number without one. */
class CounterExpiryTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration MONTH = Duration.ofDays(30);

    private final MergingWorld world = new MergingWorld(BucketType.COUNTER);

    @Test
    void aCounterDoesNotFillUpWithItsResets() {
        List<NodeId> owners = List.of(world.a, world.b, world.c);
        for (int reset = 0; reset <= CounterRules.MAX_SHARES; reset++) {
            assertThat(world.wrote(owners.get(reset % 3), world.incrementing(1, MONTH))
                            .number())
                    .isOne();
            world.wrote(
                    owners.get(reset % 2), world.writing(reset % 5 == 0 ? null : "0", reset % 5 == 0 ? null : MONTH));
            world.skip(Duration.ofSeconds(1));
        }
        assertThat(world.shares(world.c)).isEqualTo(3);
    }

    @Test
    void twoNodesGiveANumberAnExpiryAndItCountsOnceUntilThen() {
        assertThat(world.wrote(world.a, world.incrementing(100, null)).expiryMillis())
                .isZero();
        world.apart(world.a, () -> {
            world.wrote(world.a, ensuring("at a", 1));
            world.wrote(world.d, ensuring("at d", 1));
        });
        assertThat(world.values()).containsExactly("102");

        world.skip(MINUTE.plusSeconds(1));

        assertThat(world.values()).isEmpty();
        assertThat(world.wrote(world.b, ensuring("next", 1)).number()).isOne();
    }

    @Test
    void aFoldedNumberGetsAnExpiryAndIsCollected() {
        world.increment(world.a, 100);
        world.ageShares();
        world.collect();
        world.increment(world.b, 10);
        world.wrote(world.c, ensuring("id", 1));
        world.ageShares();
        world.collect();
        assertThat(world.shares(world.c)).as("only the one that expires").isOne();
        assertThat(world.values()).containsExactly("111");

        world.skip(MINUTE.multipliedBy(2));
        assertThat(world.values()).isEmpty();
        world.collect();

        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void anIncrementAndItsRetryTellTheExpiryOfTheFirstIncrement() {
        ClientAnswer first = world.wrote(world.a, ensuring("first", 1));
        assertThat(first.expiryMillis() - first.timeMillis()).isBetween(60_000L, 61_000L);
        world.skip(Duration.ofSeconds(2));

        for (int attempt = 1; attempt <= 2; attempt++) {
            assertThat(world.wrote(world.b, ensuring("second", attempt)).expiryMillis())
                    .isEqualTo(first.expiryMillis());
        }
        assertThat(world.values()).containsExactly("2");
    }

    private ClientWrite ensuring(String id, int attempt) {
        return world.writing("", MINUTE, Bytes.EMPTY, id, attempt).with(new Mutation.Increment(1, true));
    }
}
