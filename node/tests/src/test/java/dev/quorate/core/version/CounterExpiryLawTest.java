package dev.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.version.CounterReplicas.Known;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three replicas of a counter increment, reset, restart and merge old states while time passes. Each is compared with a model that keeps every increment
 * by itself. An increment adds a bit of its own, so a value names the increments that count.
 */
class CounterExpiryLawTest {
    private static final int NEVER = Sibling.NO_EXPIRY;
    private static final int DAY = 86_400;

    enum Mistake {
        A_SHARE_THAT_COUNTS_IS_REUSED,
        A_SHARE_IS_REUSED_FOR_A_SHORTER_LIFE,
        THE_DELETED_COPY_KEEPS_ITS_EXPIRY,
        LASTING_INCREMENTS_ARE_ADDED_AGAIN
    }

    @Test
    void everyIncrementCountsOnceUntilItIsDeletedOrExpires() {
        Seeds.forEachSeed(2000, seed -> assertThat(firstWrongStep(seed)).isNegative());
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void theLawCatches(Mistake mistake) {
        assertThat(Planted.with(mistake, () -> IntStream.range(0, 2000).anyMatch(seed -> firstWrongStep(seed) >= 0)))
                .isTrue();
    }

    /** -1 if all steps are right. */
    private static int firstWrongStep(long seed) {
        Random random = new Random(seed);
        CounterReplicas replicas = new CounterReplicas();
        List<Known> earlier = new ArrayList<>();
        for (int step = 0; step < 60; step++) {
            int at = random.nextInt(3);
            replicas.now += random.nextInt(4);
            replicas.boots[at] += random.nextInt(20) / 19;
            int expiry = random.nextInt(4) == 0 ? NEVER : replicas.now + 1 + random.nextInt(40);
            switch (earlier.isEmpty() ? 0 : random.nextInt(8)) {
                case 0, 1 -> replicas.write(at, false, 1L << step, expiry, expiry != NEVER && random.nextBoolean());
                case 2, 3 -> replicas.write(at, true, 1L << step, expiry, false);
                case 4 -> replicas.write(at, true, 0, NEVER, false);
                default -> replicas.merge(at, earlier.get(random.nextInt(earlier.size())));
            }
            if (!replicas.agreesWithModel(at)) {
                return step;
            }
            earlier.add(replicas.known[at]);
        }
        return -1;
    }

    @Test
    void resetsWithOneTtlNeedTwoSharesOfANodeEvenIfEachMissesAnIncrement() {
        assertThat(sharesAfterResets(minute -> 30 * DAY)).isLessThanOrEqualTo(6);
    }

    @Test
    @Tag("full")
    void resetsWithChangingTtlsKeepACounterSmall() {
        Random random = new Random(1);
        assertThat(sharesAfterResets(minute -> minute % 2 == 0 ? 30 * DAY : 10)).isLessThan(12);
        assertThat(sharesAfterResets(minute -> 30 * DAY + random.nextInt(3600))).isLessThan(80);
    }

    /** Once a minute a node sets the counter to 1, while another one increments it. */
    private static int sharesAfterResets(IntUnaryOperator ttl) {
        CounterReplicas replicas = new CounterReplicas();
        for (int minute = 0; minute < 2 * CounterRules.MAX_SHARES; minute++) {
            replicas.now += 60;
            int expiry = replicas.now + ttl.applyAsInt(minute);
            replicas.write(minute % 3, true, 1, expiry, false);
            replicas.write((minute + 1) % 3, false, 2, expiry, false);
            replicas.spread(minute % 3);
            replicas.spread((minute + 1) % 3);
            assertThat(replicas.state(0).value()).isEqualTo(3);
        }
        return replicas.state(0).added().shares().size();
    }

    @Test
    void aShareThatReturnsAfterTheClockWasSetBackIsNotContinued() {
        CounterReplicas replicas = new CounterReplicas();
        replicas.write(0, false, 1, 1100, false);
        Known older = replicas.known[0];
        replicas.write(0, false, 2, 1100, false);
        replicas.spread(0);
        replicas.now = 1200;
        replicas.merge(0, older);
        assertThat(replicas.record(0).object().counter()).isEqualTo(CounterState.EMPTY);

        replicas.now = 1000;
        replicas.merge(0, older);
        replicas.write(0, false, 4, 1100, false);
        replicas.merge(1, replicas.known[0]);

        assertThat(replicas.state(1).value()).isEqualTo(7);
    }

    @Test
    void aDeleteLeavesNothingScheduled() {
        CounterReplicas replicas = new CounterReplicas();
        replicas.write(0, false, 1, NEVER, false);
        replicas.write(0, false, 2, 1100, true);
        Known scheduled = replicas.known[0];
        assertThat(scheduled.record().object().siblings().get(0).value().hex())
                .as("the second, and a tally of the first share")
                .endsWith("0000" + "cc08" + "01" + "0101000101020100" + "00");

        replicas.write(0, true, 0, NEVER, false);
        replicas.merge(0, scheduled);

        assertThat(replicas.state(0).scheduled()).isEmpty();
    }
}
