package dev.quorate.core.monitoring;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.monitoring.KeySampler.Sample;
import dev.quorate.core.monitoring.KeySampler.Use;
import dev.quorate.core.runtime.RandomSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeySamplerLawTest {
    private static final Bytes HOT = Bytes.utf8("hot");
    private static final Bytes WARM = Bytes.utf8("warm");

    private record Seeded(Random random) implements RandomSource {
        @Override
        public long nextLong() {
            return random.nextLong();
        }

        @Override
        public int nextInt(int boundExclusive) {
            return random.nextInt(boundExclusive);
        }

        @Override
        public double nextDouble() {
            return random.nextDouble();
        }
    }

    private static KeySampler sampler(long seed) {
        return new KeySampler(new Seeded(new Random(seed)));
    }

    private static List<Busiest<Bytes>> busiest(KeySampler sampler) {
        return Busiest.of(sampler.samples(), Sample::key, 10);
    }

    @Test
    void fewOperationsAreCountedExactly() {
        KeySampler sampler = sampler(1);
        sampler.note("", WARM, Use.WRITE);
        sampler.note("", HOT, Use.GET);
        sampler.endWindow();
        sampler.note("", HOT, Use.WRITE);
        assertThat(busiest(sampler)).containsExactly(new Busiest<>(HOT, 1, 1, 0, 2), new Busiest<>(WARM, 0, 1, 0, 1));
    }

    /** The keys come in a cycle of 16, which a fixed stride would hit at the same place each time. */
    @Test
    void hotKeysAreFoundAmongManyInBoundedMemory() {
        int perWindow = 32_000;
        forEachSeed(20, seed -> {
            KeySampler sampler = sampler(seed);
            for (int i = 0; i < KeySampler.ENDED_WINDOWS * perWindow; i++) {
                sampler.note(
                        "",
                        i % 4 == 1 ? HOT : i % 16 == 2 ? WARM : Bytes.utf8("k" + i),
                        i % 4 == 1 ? Use.WRITE : Use.GET);
                if ((i + 1) % perWindow == 0) {
                    sampler.endWindow();
                }
            }
            assertThat(sampler.samples()).hasSizeLessThan(KeySampler.ENDED_WINDOWS * KeySampler.WINDOW_SAMPLES);
            List<Busiest<Bytes>> found = busiest(sampler);
            assertThat(found).extracting(Busiest::subject).containsExactly(HOT, WARM);
            assertThat(found.get(0).writes()).isCloseTo(48_000, withinPercentage(20));
            assertThat(found.get(1).gets()).isCloseTo(12_000, withinPercentage(40));
        });
    }

    @Test
    void aKeyIsForgottenAfterAMinute() {
        KeySampler sampler = sampler(1);
        sampler.note("", HOT, Use.GET);
        for (int window = 0; window < KeySampler.ENDED_WINDOWS; window++) {
            sampler.endWindow();
        }
        assertThat(sampler.samples()).hasSize(1);
        assertThat(sampler.endedTime()).hasMinutes(1);
        sampler.endWindow();
        assertThat(sampler.samples()).isEmpty();
    }

    @Test
    void keysAndNamesThatAreTooLongAreNotKept() {
        KeySampler sampler = sampler(1);
        sampler.note("", Bytes.owning(new byte[Key.MAX_LENGTH + 1]), Use.GET);
        sampler.note("b".repeat(65), HOT, Use.GET);
        assertThat(sampler.samples()).isEmpty();
    }
}
