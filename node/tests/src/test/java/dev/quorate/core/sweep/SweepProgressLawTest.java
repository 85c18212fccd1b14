package dev.quorate.core.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SweepProgressLawTest {
    private static final int KEYS = 12;

    @Test
    void everyKeyIsSweptOnceAfterTheLastDropAndNoStoredFieldClaimsTooMuch() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            int[] sweptFor = new int[KEYS];
            SweepProgress progress = SweepProgress.completed(0);
            int wanted = 1;
            for (int step = 0; step < 40 || !progress.isComplete(); step++) {
                wanted += step < 40 && random.nextInt(8) == 0 ? 1 : 0;
                progress = SweepProgress.decode(progress.towards(wanted).encode());
                if (progress.isComplete()) {
                    continue;
                }
                Storage.KeyRange rest = progress.rest();
                int next = IntStream.range(0, KEYS)
                        .filter(key -> rest.contains(key(key)))
                        .findFirst()
                        .orElse(-1);
                if (next >= 0) {
                    assertThat(sweptFor[next]).as("seed %d", seed).isLessThan(wanted);
                    sweptFor[next] = wanted;
                }
                progress = progress.after(next < 0 ? null : key(next));
                for (int key = 0; key < KEYS; key++) {
                    int claimed = key(key).compareTo(progress.position()) <= 0 ? progress.goal() : progress.reached();
                    assertThat(sweptFor[key]).as("seed %d", seed).isGreaterThanOrEqualTo(claimed);
                }
            }
            assertThat(sweptFor).as("seed %d", seed).containsOnly(wanted);
        }
    }

    @Test
    void continuesTheSweepOfAnEarlierReleaseAfterAnotherDrop() {
        SweepProgress progress =
                SweepProgress.decode(Bytes.owning(new byte[] {1, 2, 1, 7})).towards(3);

        assertThat(progress.rest()).isEqualTo(Storage.KeyRange.ALL.after(key(7)));
        assertThat(progress.encode().toByteArray()).startsWith(1, 2, 1, 7);
    }

    private static Bytes key(int number) {
        return Bytes.owning(new byte[] {(byte) number});
    }
}
