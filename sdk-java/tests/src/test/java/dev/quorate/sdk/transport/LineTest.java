package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class LineTest {
    private record Queued(long ticket, int number) {}

    @Test
    void servesInOrderWhoeverHasNotLeft() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Line<Integer> line = new Line<>();
            List<Queued> expected = new ArrayList<>();
            List<Long> gone = new ArrayList<>();
            for (int step = 0; step < 2_000; step++) {
                switch (random.nextInt(seed % 2 == 0 ? 4 : 3)) {
                    case 0, 3 -> expected.add(new Queued(line.join(step), step));
                    case 1 -> {
                        Integer next = line.next();
                        assertThat(next)
                                .as("seed %d, step %d", seed, step)
                                .isEqualTo(
                                        expected.isEmpty()
                                                ? null
                                                : expected.get(0).number());
                        if (!expected.isEmpty()) {
                            gone.add(expected.remove(0).ticket());
                        }
                    }
                    default -> {
                        if (!expected.isEmpty()) {
                            Queued leaving = expected.remove(random.nextInt(expected.size()));
                            line.leave(leaving.ticket());
                            gone.add(leaving.ticket());
                        }
                        if (!gone.isEmpty()) {
                            line.leave(gone.get(random.nextInt(gone.size()))); // once more, or after its turn
                        }
                    }
                }
                assertThat(line.size()).isEqualTo(expected.size());
            }
        }
    }

    /** From the last to the first, as calls end whose time is up. A search for each would take hours. */
    @Test
    void aMillionMayGiveUpAtOnce() {
        Assertions.assertTimeoutPreemptively(Patience.LIMIT, () -> {
            Line<Integer> line = new Line<>();
            for (int i = 0; i < 1_000_000; i++) {
                line.join(i);
            }
            for (int i = 999_999; i > 0; i--) {
                line.leave(i);
            }
            assertThat(line.next()).isZero();
            assertThat(line.isEmpty()).isTrue();
        });
    }
}
