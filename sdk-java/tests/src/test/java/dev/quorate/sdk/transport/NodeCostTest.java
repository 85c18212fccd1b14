package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeCostTest {
    private static final long MS = 1_000_000;

    private final NodeCost cost = new NodeCost(new Outbox(), new Outstanding());

    @Test
    void aQuickErrorDoesNotLowerTheCostAndASlowOneRaisesIt() {
        cost.served(2 * MS, 0);
        cost.failed(MS / 100, 0);
        assertThat(cost.ofCall()).isEqualTo(2.0 * MS);
        cost.failed(100 * MS, 0);
        assertThat(cost.ofCall()).isGreaterThan(2.0 * MS);
    }

    @Test
    void aNodeThatRefusesAllCallsIsExpensiveUntilItHasBeenLeftAloneForAWhile() {
        cost.served(2 * MS, 0);
        for (int i = 0; i < 1000; i++) {
            cost.refused();
        }
        assertThat(cost.ofCall()).isBetween(100.0 * MS, 201.0 * MS);
        for (int second = 2; second < 4; second++) {
            cost.upkeep(TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(cost.ofCall()).isLessThan(2.0 * MS);
    }
}
