package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CarriedContextsLawTest {
    /** These have the same hash code, and so have all names of the same length that are made of them. */
    private static final String[] COLLIDING = {"Aa", "BB"};

    @Test
    void behavesAsAMapThatDropsItsOldestEntries() {
        long onlySeed = Long.getLong("seed", -1);
        for (long seed = Math.max(0, onlySeed); seed <= (onlySeed < 0 ? SeedCount.scaled(100) : onlySeed); seed++) {
            compareWithAMap(seed);
        }
    }

    private static void compareWithAMap(long seed) {
        String replay = "seed %d (run with -Dseed=%d)".formatted(seed, seed);
        Random random = new Random(seed);
        int maxContexts = 1 + random.nextInt(200);
        int maxBytes = 1 + random.nextInt(4_000);
        CarriedContexts carried = new CarriedContexts(maxContexts, maxBytes);
        Map<LaneKey, ByteString> model = new LinkedHashMap<>();
        long evictions = 0;
        for (int step = 0; step < 1_000; step++) {
            LaneKey key = anyKey(random);
            assertThat(carried.take(key))
                    .as(replay)
                    .isEqualTo(Objects.requireNonNullElse(model.remove(key), ByteString.EMPTY));
            if (random.nextInt(5) > 0) {
                ByteString context = ByteString.copyFromUtf8(step + "x".repeat(random.nextInt(30)));
                carried.add(key, context);
                model.put(key, context);
            }
            for (Iterator<?> oldest = model.values().iterator();
                    model.size() > maxContexts || bytesOf(model) > maxBytes;
                    evictions++) {
                oldest.next();
                oldest.remove();
            }
            assertThat(carried.size()).as(replay).isEqualTo(model.size());
        }
        assertThat(carried.evictions()).as(replay).isEqualTo(evictions);
    }

    private static LaneKey anyKey(Random random) {
        String key = COLLIDING[random.nextInt(2)] + COLLIDING[random.nextInt(2)] + random.nextInt(40);
        return new LaneKey(COLLIDING[random.nextInt(2)], key.getBytes(StandardCharsets.UTF_8));
    }

    private static int bytesOf(Map<LaneKey, ByteString> contexts) {
        return contexts.values().stream().mapToInt(ByteString::size).sum();
    }
}
