package dev.quorate.benchmarks.features;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Values for measurements that depend on their content; the same in every run. */
enum SampleValues {
    JSON_100("JSON of 100 B", 100),
    JSON_1000("JSON of 1000 B", 1_000),
    RANDOM_1000("random bytes, 1000 B", 1_000);

    private static final List<String> WORDS = List.of(
            "apple", "bridge", "candle", "garden", "harbour", "lantern", "meadow", "orchard", "paper", "river",
            "silver", "station", "summer", "table", "velvet", "window");
    private static final int LONGEST_ITEM = 70;

    /** More than fit into the processor's caches. */
    private static final int DIFFERENT = 4_096;

    private final String text;
    private final int size;

    SampleValues(String text, int size) {
        this.text = text;
        this.size = size;
    }

    String text() {
        return text;
    }

    int size() {
        return size;
    }

    /** For names of buckets and files. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The value of a key: one of some thousand. */
    UnaryOperator<byte[]> byKey() {
        byte[][] values = IntStream.range(0, DIFFERENT).mapToObj(this::value).toArray(byte[][]::new);
        return key -> values[Math.floorMod(Arrays.hashCode(key), DIFFERENT)];
    }

    /** Samples for a dictionary: values of the same kind, but none of those that are written. */
    List<byte[]> samples() {
        // Random bytes have nothing in common that a dictionary could hold.
        SampleValues like = this == RANDOM_1000 ? JSON_1000 : this;
        return IntStream.range(DIFFERENT, 2 * DIFFERENT).mapToObj(like::value).toList();
    }

    private byte[] value(int number) {
        SplittableRandom random = new SplittableRandom(number);
        if (this == RANDOM_1000) {
            byte[] noise = new byte[size];
            random.nextBytes(noise);
            return noise;
        }
        StringBuilder json = new StringBuilder(size)
                .append("{\"customer\":")
                .append(random.nextInt(10_000_000))
                .append(",\"items\":[");
        while (json.length() < size - LONGEST_ITEM) {
            json.append(json.charAt(json.length() - 1) == '[' ? "" : ",")
                    .append("{\"sku\":\"")
                    .append(word(random))
                    .append('-')
                    .append(random.nextInt(10_000))
                    .append("\",\"quantity\":")
                    .append(1 + random.nextInt(9))
                    .append(",\"cents\":")
                    .append(random.nextInt(100_000))
                    .append('}');
        }
        json.append("],\"note\":\"");
        while (json.length() < size) {
            json.append(word(random)).append(' ');
        }
        json.setLength(size - 2);
        return json.append("\"}").toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static String word(SplittableRandom random) {
        return WORDS.get(random.nextInt(WORDS.size()));
    }
}
