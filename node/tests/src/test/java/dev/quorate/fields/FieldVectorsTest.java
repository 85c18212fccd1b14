package dev.quorate.fields;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.coordination.index.FieldReader.FieldValue;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** A release that fails here would miss keys in the indexes that another release has stored. */
class FieldVectorsTest {
    private static final FieldReader READER = new JsonFieldReader();

    record Vector(String line, Bytes value, String path, FieldType type, String expected) {
        static Vector of(String line) {
            String[] columns = line.split(" \\| ", -1);
            String eachByteAsChar = new String(columns[0].getBytes(UTF_8), ISO_8859_1).replace("+", "%2b");
            Bytes value =
                    Bytes.owning(URLDecoder.decode(eachByteAsChar, ISO_8859_1).getBytes(ISO_8859_1));
            return new Vector(
                    line, value, columns[1], FieldType.valueOf(columns[2].toUpperCase(Locale.ROOT)), columns[3]);
        }
    }

    static List<Vector> vectors() throws IOException {
        try (InputStream file = FieldVectorsTest.class.getResourceAsStream("vectors.txt")) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Vector::of)
                    .toList();
        }
    }

    @Test
    void readsAndEncodesAsTheVectorsSay() throws IOException {
        assertThat(vectors())
                .isNotEmpty()
                .allSatisfy(
                        vector -> assertThat(actual(vector)).as(vector.line()).isEqualTo(vector.expected()));
    }

    private static String actual(Vector vector) {
        if (vector.path().isEmpty()) {
            Bytes encoded = READER.encode(vector.type(), vector.value());
            return encoded == null ? "none" : encoded.hex();
        }
        FieldValue field = READER.readerOf(List.of(new IndexField(vector.path(), vector.type())))
                .read(vector.value())
                .get(0);
        String encoded = field.encoded().stream().map(Bytes::hex).collect(joining(" "));
        if (field.isArray()) {
            return "[" + encoded + "]";
        }
        return encoded.isEmpty() ? "none" : encoded;
    }
}
