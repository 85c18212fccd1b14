package dev.quorate.fields;

import static dev.quorate.core.Seeds.forEachSeed;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.coordination.index.FieldReader.FieldValue;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Generates each value together with its tree. Names are few, so that they repeat and paths overlap. */
class JsonFieldReaderLawTest {
    private static final FieldReader READER = new JsonFieldReader();
    private static final List<String> NAMES = List.of("a", "0", "1", "ü/~");

    /** @param operands what a query names to find this scalar, for each type that takes it. Bytes are in hexadecimal */
    private record Node(String json, Map<FieldType, String> operands, Map<String, Node> children, List<Node> elements) {
        static Node scalar(String json, Map<FieldType, String> operands) {
            return new Node(json, operands, Map.of(), List.of());
        }
    }

    private static final Node NULL = Node.scalar("null", Map.of());

    private static final List<Node> SCALARS = List.of(
            NULL,
            Node.scalar("false", Map.of(FieldType.TEXT, "false")),
            Node.scalar("-1.50", Map.of(FieldType.TEXT, "-1.50", FieldType.NUMBER, "-15e-1")),
            Node.scalar("\"1e3\"", Map.of(FieldType.TEXT, "1e3", FieldType.NUMBER, "1000", FieldType.BYTES, "d5ed")),
            Node.scalar("\"QUI=\"", Map.of(FieldType.TEXT, "QUI=", FieldType.BYTES, "4142")),
            Node.scalar("\"]}\\\"é\\n\\\\\"", Map.of(FieldType.TEXT, "]}\"é\n\\")));

    @Test
    void findsInOnePassWhatEachPathFindsInTheTree() {
        forEachSeed(3_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Node root = anyContainer(random, 3);
            List<IndexField> fields = new ArrayList<>();
            List<FieldValue> expected = new ArrayList<>();
            for (int count = random.nextInt(30); count > 0; count--) {
                StringBuilder path = new StringBuilder();
                Node node = root;
                for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
                    String name = pick(random, NAMES);
                    path.append('/').append(name.replace("~", "~0").replace("/", "~1"));
                    node = node.children().getOrDefault(name, NULL);
                }
                FieldType type = pick(random, List.of(FieldType.values()));
                fields.add(new IndexField(path.toString(), type));
                expected.add(valueOf(node, type));
            }
            byte[] record = Bytes.utf8("[[" + root.json() + "x").toByteArray();
            assertThat(READER.readerOf(fields).read(Bytes.partOf(record, 2, record.length - 3)))
                    .as("%s in %s", fields, root.json())
                    .isEqualTo(expected);
        });
    }

    @Test
    void depthDoesNotChangeWhetherAValueIsJson() {
        FieldReader.Fields reader = READER.readerOf(List.of(new IndexField("/1", FieldType.TEXT)));
        forEachSeed(500, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            StringBuilder inner = new StringBuilder(anyContainer(random, 3).json());
            if (random.nextBoolean()) {
                inner.setCharAt(random.nextInt(inner.length()), "[]{}\"\\, ".charAt(random.nextInt(8)));
            }
            int aroundALayer = 1024 * (1 + random.nextInt(2)) - random.nextInt(5);
            assertThat(reader.read(nested(inner, aroundALayer)))
                    .as("%s", inner)
                    .isEqualTo(reader.read(nested(inner, 10)));
        });
    }

    private static Bytes nested(CharSequence inner, int depth) {
        return Bytes.utf8("[".repeat(depth) + inner + "]".repeat(depth - 1) + ",1]");
    }

    private static FieldValue valueOf(Node node, FieldType type) {
        boolean isArray = node.json().startsWith("[");
        List<Bytes> encoded = (isArray ? node.elements() : List.of(node))
                .stream()
                        .map(each -> each.operands().get(type))
                        .filter(Objects::nonNull)
                        .map(operand -> type == FieldType.BYTES
                                ? Bytes.owning(HexFormat.of().parseHex(operand))
                                : Bytes.utf8(operand))
                        .map(operand -> READER.encode(type, operand))
                        .toList();
        return new FieldValue(encoded, isArray);
    }

    private static Node anyContainer(SplittableRandom random, int depth) {
        boolean isArray = random.nextInt(3) == 0;
        Map<String, Node> children = new HashMap<>();
        List<Node> elements = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (int i = 0, size = random.nextInt(6); i < size; i++) {
            Node child = depth > 1 && random.nextBoolean() ? anyContainer(random, depth - 1) : pick(random, SCALARS);
            String name = isArray ? Integer.toString(i) : pick(random, NAMES);
            children.put(name, child);
            elements.add(child);
            members.add((isArray ? "" : quoted(random, name) + ":") + child.json());
        }
        String inside = String.join(random.nextBoolean() ? "," : " ,\n", members);
        return new Node(isArray ? "[" + inside + "]" : "{" + inside + "}", Map.of(), children, elements);
    }

    private static String quoted(SplittableRandom random, String name) {
        return name.chars()
                .mapToObj(unit -> random.nextInt(4) == 0 ? "\\u%04x".formatted(unit) : Character.toString(unit))
                .collect(joining("", "\"", "\""));
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
