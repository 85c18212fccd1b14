package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.kv.v1.MergedValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The other languages are held to the same bytes by the conformance suite. */
class MergedValuesLawTest {
    private static final MergedValue EMPTY =
            MergedValue.newBuilder().setKind(MergedValue.Kind.KIND_MAP).build();

    /** Few names, values and times, so that equal stamps are common. */
    private static MergedValue edited(MergedValue value, Random random) {
        for (int edits = random.nextInt(6); edits > 0; edits--) {
            Map<String, String> wanted = new HashMap<>(MergedValues.live(value));
            wanted.compute(
                    "n" + random.nextInt(4),
                    (name, old) -> random.nextBoolean() ? null : "v".repeat(random.nextInt(3)));
            value = MergedValues.changed(value, wanted, random.nextInt(4));
            assertThat(MergedValues.live(value)).isEqualTo(wanted);
        }
        return value;
    }

    private static MergedValue join(MergedValue... values) {
        return MergedValues.join(List.of(values));
    }

    @Test
    void joiningIsCommutativeAssociativeAndIdempotentAndKeepsLaterChanges() {
        for (long seed = 0; seed < SeedCount.scaled(2_000); seed++) {
            Random random = new Random(seed);
            MergedValue base = edited(EMPTY, random);
            MergedValue a = edited(base, random);
            MergedValue b = edited(base, random);
            MergedValue c = edited(base, random);

            assertThat(join(a, b)).as("seed %d", seed).isEqualTo(join(b, a));
            assertThat(join(join(a, b), c)).as("seed %d", seed).isEqualTo(join(a, join(b, c)));
            assertThat(join(a, a, base)).as("seed %d", seed).isEqualTo(a);
        }
    }

    @Test
    @Tag("full")
    void aValueWithEndlessRemovalsStaysSmallAndKeepsTheNewest() {
        MergedValue value = EMPTY;
        MergedValue stale = EMPTY;
        for (int item = 0; item < 1_000; item++) {
            value = MergedValues.changed(value, Map.of("item" + item, ""), item);
            stale = item == 900 ? value : stale;
        }

        assertThat(value.getSerializedSize()).isLessThan(4096);
        assertThat(MergedValues.live(join(value, stale))).containsOnlyKeys("item999");
    }
}
