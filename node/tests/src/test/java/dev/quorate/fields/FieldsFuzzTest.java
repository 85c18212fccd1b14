package dev.quorate.fields;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.coordination.index.FieldReader.FieldValue;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any client that may write can put any bytes into an indexed bucket. */
class FieldsFuzzTest {
    private static final int LARGEST_VALUE = 1 << 20;
    private static final FieldReader READER = new JsonFieldReader();

    private static final List<IndexField> FIELDS = Stream.of("/a", "/a/b", "/a/1", "/1")
            .flatMap(path -> Stream.of(FieldType.values()).map(type -> new IndexField(path, type)))
            .toList();

    @Test
    void values() throws Exception {
        List<byte[]> valid = new ArrayList<>();
        FieldVectorsTest.vectors().forEach(vector -> valid.add(vector.value().toByteArray()));
        valid.add(Bytes.utf8("[".repeat(1100) + "\"]\"" + "]".repeat(1100)).toByteArray());
        FieldReader.Fields reader = READER.readerOf(FIELDS);
        Fuzzing.of(bytes -> assertThat(reader.read(Bytes.owning(bytes))).hasSameSizeAs(FIELDS))
                .from(valid);
    }

    @Test
    void operandsAreTheNumbersThatBigDecimalTakes() throws Exception {
        Fuzzing.of(
                        bytes -> {
                            Bytes encoded = READER.encode(FieldType.NUMBER, Bytes.owning(bytes));
                            BigDecimal number = new BigDecimal(new String(bytes, ISO_8859_1));
                            assertThat(encoded).isNotNull().isEqualTo(encode(FieldType.NUMBER, number.toString()));
                        },
                        NumberFormatException.class)
                .from(Stream.of("-12.50e+3", "1e999999999", ".5", "007")
                        .map(text -> text.getBytes(ISO_8859_1))
                        .toList());
    }

    @Test
    @Tag("full")
    void nothingElseInALargeValueHidesAField() {
        StringBuilder collidingNames = new StringBuilder("{\"\":0");
        for (int bits = 0; bits < 1 << 15; bits++) {
            // Jackson's hash of names is the same for both pairs of letters.
            String name =
                    Integer.toBinaryString(bits | 1 << 15).replace("0", "Ab").replace("1", "BA");
            collidingNames.append(",\"").append(name).append("\":0");
        }
        for (String other : List.of(
                "[".repeat(LARGEST_VALUE / 2) + "]".repeat(LARGEST_VALUE / 2),
                "{\"\":".repeat(LARGEST_VALUE / 5) + "0" + "}".repeat(LARGEST_VALUE / 5),
                "[".repeat(1023) + "[],".repeat(LARGEST_VALUE / 3) + "[[]]" + "]".repeat(1023),
                "\"" + "x".repeat(LARGEST_VALUE) + "\"",
                "{\"" + "x".repeat(LARGEST_VALUE) + "\":0}",
                "9".repeat(LARGEST_VALUE),
                "1e" + "9".repeat(LARGEST_VALUE),
                collidingNames + "}")) {
            assertThat(read("/a", FieldType.TEXT, "{\"b\":" + other + ",\"a\":\"found\"}")
                            .encoded())
                    .containsExactly(encode(FieldType.TEXT, "found"));
        }
    }

    @Test
    @Tag("full")
    void largeFieldsAreReadWhole() {
        String digits = "9".repeat(LARGEST_VALUE);
        assertThat(read("/0", FieldType.TEXT, "[" + digits + "]").encoded())
                .containsExactly(encode(FieldType.TEXT, digits));
        assertThat(read("/0", FieldType.NUMBER, "[" + digits + "]")
                        .encoded()
                        .get(0)
                        .length())
                .isEqualTo(4 + LARGEST_VALUE / 2);
        assertThat(read("/0", FieldType.BYTES, "[\"" + digits + "\"]")
                        .encoded()
                        .get(0)
                        .length())
                .isEqualTo(LARGEST_VALUE / 4 * 3 + 1);
        assertThat(read("/0", FieldType.NUMBER, "[1e" + digits + "]")).isEqualTo(FieldValue.MISSING);
        List<Bytes> elements = read("/0", FieldType.NUMBER, "[[" + "1,".repeat(LARGEST_VALUE / 2) + "2]]")
                .encoded();
        assertThat(elements.size()).isEqualTo(LARGEST_VALUE / 2 + 1);
        assertThat(elements.get(LARGEST_VALUE / 2)).isEqualTo(encode(FieldType.NUMBER, "2"));
    }

    @Test
    void bracketsThatDoNotMatchAreNoJson() {
        for (String brackets : List.of(
                "[".repeat(LARGEST_VALUE), "]".repeat(LARGEST_VALUE), "[".repeat(5000) + "}" + "]".repeat(5000))) {
            assertThat(read("/0", FieldType.TEXT, "[1," + brackets)).isEqualTo(FieldValue.MISSING);
        }
    }

    @Test
    void theDeepestPathFindsItsFieldBesideDeeperParts() {
        int depth = IndexField.MAX_PATH_BYTES;
        String json = "{\"\":".repeat(depth) + "[7," + "[".repeat(3000) + "]".repeat(3001) + "}".repeat(depth);
        assertThat(read("/".repeat(depth), FieldType.NUMBER, json))
                .isEqualTo(new FieldValue(List.of(encode(FieldType.NUMBER, "7")), true));
    }

    private static FieldValue read(String path, FieldType type, String json) {
        return READER.readerOf(List.of(new IndexField(path, type)))
                .read(Bytes.utf8(json))
                .get(0);
    }

    private static Bytes encode(FieldType type, String operand) {
        return READER.encode(type, Bytes.utf8(operand));
    }
}
