package dev.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.version.CounterReplicas.Known;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The base of a counter, compared with the model of {@link CounterReplicas}, and the room that increments leave (rules.md N10, N11). */
class CounterBaseLawTest {
    private static final Key KEY = new Key(2, Bytes.utf8("k"));
    private static final int NEVER = Sibling.NO_EXPIRY;
    private static final int NOW = 100;

    @Test
    void theLatestPutAndEachUndeletedIncrementCountOnceUntilTheyExpire() {
        Seeds.forEachSeed(2000, seed -> assertThat(firstWrongStep(seed)).isNegative());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "T2_THE_OWN_CLOCK_DECIDES",
                "N3_A_DELETE_SUBTRACTS",
                "N5_THE_BASE_GIVES_NO_EXPIRY",
                "N8_THE_BASE_GETS_NO_EXPIRY",
                "N8_A_MERGE_KEEPS_THE_LATER_EXPIRY",
                "N10_A_NUMBER_BEATS_AN_EMPTY_BASE",
                "N10_AN_EXPIRED_BASE_IS_DROPPED"
            })
    @WithMistakes
    void theModelCatches(String mistake) {
        assertThat(Planted.with(mistake, () -> IntStream.range(0, 2000).anyMatch(seed -> firstWrongStep(seed) >= 0)))
                .isTrue();
    }

    /** -1 if all steps are right. Each replica begins to write bases at a step of its own, or when it has received one, as in an upgrade. */
    private static int firstWrongStep(long seed) {
        Random random = new Random(seed);
        CounterReplicas replicas = new CounterReplicas();
        int[] upgradeSteps = random.ints(3, -20, 40).toArray();
        List<Known> earlier = new ArrayList<>();
        for (int step = 0; step < 60; step++) {
            int at = random.nextInt(3);
            replicas.now += random.nextInt(4);
            replicas.boots[at] += random.nextInt(20) / 19;
            int expiry = random.nextInt(3) == 0 ? NEVER : replicas.now + 1 + random.nextInt(40);
            int choice = earlier.isEmpty() ? 0 : random.nextInt(9);
            long number = choice == 4 ? 0 : 1L << step;
            if (choice < 2) {
                replicas.write(at, false, number, expiry, expiry != NEVER && random.nextBoolean());
            } else if (choice > 4) {
                replicas.merge(at, earlier.get(random.nextInt(earlier.size())));
            } else if (step >= upgradeSteps[at] || replicas.state(at).base() != null) {
                // The clocks differ, and often show equal times.
                replicas.reset(at, number, expiry, step / 4 + random.nextInt(5));
            } else {
                replicas.write(at, true, number, expiry, false);
            }
            if (!replicas.agreesWithModel(at)) {
                return step;
            }
            earlier.add(replicas.known[at]);
        }
        return -1;
    }

    @Test
    void sixteenCoordinatorsThatKnowNothingOfEachOtherNeverWrapAround() {
        Seeds.forEachSeed(300, seed -> assertThat(staysExact(seed)).isTrue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"N11_NO_ROOM_IS_LEFT", "N11_THE_BASE_IS_ADDED_IN_64_BITS"})
    @WithMistakes
    void theExactSumCatches(String mistake) {
        assertThat(Planted.with(mistake, () -> IntStream.range(0, 300).allMatch(CounterBaseLawTest::staysExact)))
                .isFalse();
    }

    /** All begin with the increments at one end of the room, and go as far towards the other end as they may. */
    private static boolean staysExact(long seed) {
        Random random = new Random(seed);
        CounterRules rules = new CounterRules();
        int sign = random.nextBoolean() ? 1 : -1;
        long number = random.nextLong();
        Dot dot = new Dot(new Actor(1, 99, 1), 1);
        long first = -sign * CounterRules.MAX_INCREMENTS_SUM;
        StoredRecord put = rules.reset(null, KEY, new CounterBase(1, dot, number, NEVER), NOW, NOW);
        StoredRecord shared = increment(rules, put, new Dot(dot.actor(), 2), first);
        BigInteger expected = BigInteger.valueOf(number).add(BigInteger.valueOf(first));
        VersionedObject all = shared.object();
        for (int node = 1; node <= 16; node++) {
            StoredRecord own = new StoredRecord(KEY, shared.object(), null);
            for (int bit = 62; bit >= 0; bit--) {
                long amount = sign * (1L << bit);
                if (random.nextInt(8) > 0 && rules.hasRoom(CounterRules.stateOf(own, NOW), amount)) {
                    own = increment(rules, own, new Dot(new Actor(1, node, 1), 64 - bit), amount);
                    expected = expected.add(BigInteger.valueOf(amount));
                }
            }
            all = rules.merge(all, own.object());
        }
        return VersionedObject.decode(all.encoded()).counter().exactValue().equals(expected);
    }

    private static StoredRecord increment(CounterRules rules, StoredRecord held, Dot dot, long amount) {
        return rules.write(
                held,
                KEY,
                new CounterRules.CounterWrite(false, OptionalLong.of(amount), dot, 1, NEVER, false),
                NOW,
                NOW);
    }
}
