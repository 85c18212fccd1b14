package dev.quorate.dynamodb.items;

import static dev.quorate.core.Seeds.forEachSeed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.Examples;
import dev.quorate.dynamodb.items.AttributeValue.BinaryValue;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KeyFormatTest {
    static List<String> vectors() throws IOException {
        try (InputStream file = requireNonNull(KeyFormatTest.class.getResourceAsStream("keys.txt"))) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("vectors")
    void keepsItsVectors(String vector) {
        List<String> columns = Stream.of(vector.split("\\|")).map(String::strip).toList();
        ByteString key = KeyFormat.key(columns.subList(0, 2).stream()
                .filter(column -> !column.isEmpty())
                .map(KeyFormatTest::scalar)
                .toList());
        assertThat(HexFormat.of().formatHex(key.toByteArray()))
                .isEqualTo(Stream.of(columns.get(2).split(" +"))
                        .map(KeyFormatTest::expanded)
                        .collect(joining()));
        assertThat(key.size()).isLessThanOrEqualTo(2048);
    }

    private static Scalar scalar(String column) {
        String text = expanded(column.substring(2));
        return switch (column.charAt(0)) {
            case 'S' -> new StringValue(text);
            case 'N' -> NumberValue.parse(text);
            default -> new BinaryValue(ByteString.fromHex(text));
        };
    }

    private static String expanded(String text) {
        String[] parts = text.split("\\*");
        return parts.length == 1 ? text : parts[0].repeat(Integer.parseInt(parts[1]));
    }

    @Test
    void theKeysOfAPartitionHaveTheOrderOfTheirValues() {
        forEachSeed(2000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Scalar partition = Examples.anyScalar(random, Examples.anyScalarType(random));
            AttributeType type = Examples.anyScalarType(random);
            Scalar first = Examples.anyScalar(random, type);
            Scalar second = Examples.anyScalar(random, type);
            assertThat(compare(KeyFormat.key(List.of(partition, first)), KeyFormat.key(List.of(partition, second))))
                    .isEqualTo(Integer.signum(first.compareTo(second)));
        });
    }

    @Test
    void aStoredRangeHasExactlyTheKeysOfItsCondition() {
        forEachSeed(500, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            AttributeType partitionType = Examples.anyScalarType(random);
            AttributeType sortType = Examples.anyScalarType(random);
            List<Scalar> partitions = Stream.generate(() -> Examples.anyScalar(random, partitionType))
                    .limit(4)
                    .toList();
            List<Scalar> sortKeys = Stream.generate(() -> Examples.anyScalar(random, sortType))
                    .limit(12)
                    .toList();
            KeyRange range = anyRange(random, partitions.get(0), sortKeys);
            KeyFormat.StoredRange stored = KeyFormat.range(range);
            for (Scalar partition : partitions) {
                for (Scalar sortKey : sortKeys) {
                    ByteString key = KeyFormat.key(List.of(partition, sortKey));
                    boolean found = key.startsWith(stored.prefix())
                            && (stored.start() == null || compare(key, stored.start()) >= 0)
                            && (stored.end() == null || compare(key, stored.end()) < 0);
                    assertThat(found).isEqualTo(range.contains(List.of(partition, sortKey)));
                }
            }
        });
    }

    private static KeyRange anyRange(SplittableRandom random, Scalar partition, List<Scalar> sortKeys) {
        Scalar some = sortKeys.get(0);
        if (random.nextInt(5) == 0) {
            return new KeyRange(List.of(partition, some), null, null, null);
        }
        if (random.nextInt(4) == 0 && some.type() != AttributeType.N) {
            return new KeyRange(List.of(partition), null, null, some);
        }
        return new KeyRange(
                List.of(partition),
                random.nextBoolean() ? null : new KeyRange.Bound(some, random.nextBoolean()),
                random.nextBoolean() ? null : new KeyRange.Bound(sortKeys.get(1), random.nextBoolean()),
                null);
    }

    private static int compare(ByteString first, ByteString second) {
        return Integer.signum(ByteString.unsignedLexicographicalComparator().compare(first, second));
    }
}
