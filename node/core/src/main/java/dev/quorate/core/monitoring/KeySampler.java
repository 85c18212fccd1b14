package dev.quorate.core.monitoring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.runtime.RandomSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A uniform sample of the keys of the last minute's operations, in bounded memory. Confined to the event loop.
 *
 * <p>Each window begins by taking every operation. Whenever it is full, it drops half of its samples and takes half as many from then on.
 * So few operations are counted exactly, and most of many operations cost one decrement.
 */
public final class KeySampler {
    /** The caller ends a window this often. */
    public static final Duration WINDOW = Duration.ofSeconds(10);

    static final int ENDED_WINDOWS = 6;
    static final int WINDOW_SAMPLES = 512;

    /** Longer keys and names are refused by the node, and must not be kept. */
    private static final int LONGEST_BUCKET_NAME = 64;

    /** What an operation does with its key. For a query, the key is its prefix. */
    public enum Use {
        GET,
        WRITE,
        QUERY
    }

    /** @param operations that this sample stands for */
    public record Sample(String bucket, Bytes key, Use use, int operations) {}

    private final RandomSource random;
    private final ArrayDeque<List<Sample>> ended = new ArrayDeque<>();
    private List<Sample> window = new ArrayList<>();
    private int stride = 1;
    private int untilNext = 1;

    public KeySampler(RandomSource random) {
        this.random = random;
    }

    public void note(String bucket, Bytes key, Use use) {
        if (--untilNext == 0) {
            take(bucket, key, use);
        }
    }

    private void take(String bucket, Bytes key, Use use) {
        if (key.length() <= Key.MAX_LENGTH && bucket.length() <= LONGEST_BUCKET_NAME) {
            window.add(new Sample(bucket, key, use, stride));
        }
        if (window.size() == WINDOW_SAMPLES) {
            thinOut();
        }
        // Random, or a client that cycles through its keys could be sampled at the same one each time.
        untilNext = 1 + random.nextInt(2 * stride - 1);
    }

    private void thinOut() {
        stride *= 2;
        List<Sample> half = new ArrayList<>();
        for (int pair = 0; pair < window.size(); pair += 2) {
            Sample kept = window.get(pair + random.nextInt(2));
            half.add(new Sample(kept.bucket, kept.key, kept.use, stride));
        }
        window = half;
    }

    public void endWindow() {
        if (ended.size() == ENDED_WINDOWS) {
            ended.remove();
        }
        ended.add(window);
        window = new ArrayList<>();
        stride = 1;
        untilNext = 1;
    }

    /** Of the present window and the six before it. */
    public List<Sample> samples() {
        List<Sample> all = new ArrayList<>(window);
        ended.forEach(all::addAll);
        return all;
    }

    /** The time that {@link #samples} cover, without the present window. */
    public Duration endedTime() {
        return WINDOW.multipliedBy(ended.size());
    }
}
