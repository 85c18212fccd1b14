package dev.quorate.core.peer;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CallsByIdLawTest {
    private static final class Call extends CallsById.NumberedCall<Call> {
        Call(long id) {
            super(id);
        }
    }

    @Test
    void behavesLikeASortedMapWhileItGrowsAndCallsSharePlaces() {
        forEachSeed(50, seed -> {
            Random random = new Random(seed);
            CallsById<Call> calls = new CallsById<>();
            TreeMap<Long, Call> expected = new TreeMap<>();
            for (long id = 1; id <= 3_000; id++) {
                Call call = new Call(id);
                calls.add(call);
                expected.put(id, call);
                long other = 1 + random.nextInt((int) id + 9);
                assertThat(calls.get(other)).isSameAs(expected.get(other));
                assertThat(calls.remove(new Call(other))).isEqualTo(expected.remove(other) != null);
            }
            assertThat(calls.size()).isEqualTo(expected.size());
            assertThat(calls.matching(any -> true)).isEqualTo(List.copyOf(expected.values()));
        });
    }
}
