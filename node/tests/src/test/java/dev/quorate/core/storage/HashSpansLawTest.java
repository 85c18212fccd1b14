package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.ring.ShardRange;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HashSpansLawTest {
    private static final int BITS = 5;

    @Test
    void spansBehaveLikeSets() {
        Seeds.forEachSeed(300, seed -> {
            Random random = new Random(seed);
            int one = random.nextInt();
            int other = random.nextInt();
            assertThat(of(one).plus(of(other))).isEqualTo(of(one | other));
            assertThat(of(one).minus(of(other))).isEqualTo(of(one & ~other));
            assertThat(of(one).within(new ShardRange(1, 2, BITS))).isEqualTo(of(one & 0xffff0000));
            assertThat(of(one).slots(BITS)).isEqualTo(bits(one));
            assertThat(of(one).widenedTo(3).ranges()).hasSizeLessThanOrEqualTo(3);
            assertThat(of(one).minus(of(one).widenedTo(3))).isEqualTo(HashSpans.NONE);
        });
    }

    private static BitSet bits(int slots) {
        return BitSet.valueOf(new long[] {Integer.toUnsignedLong(slots)});
    }

    private static HashSpans of(int slots) {
        return new HashSpans(bits(slots).stream()
                .mapToObj(slot -> HashRange.ofSlot(slot, BITS))
                .toList());
    }
}
