package dev.quorate.simulation;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientIndexQuery.FieldRange;
import dev.quorate.core.operation.ClientIndexQuery.IndexAnswer;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Queries return what a sorted list of the values would, for fields of all types and with all options. */
class IndexQueryLawTest {
    private static final int KEYS = 30;
    private static final String LONG = "x".repeat(500);
    private static final List<String> TEXTS = List.of("", "a", "a\0", "a\1", "ab", "b", "ü", LONG + "a", LONG + "b");
    private static final List<String> NUMBERS = List.of("-1e30", "-2", "-1.5", "0", "1", "1.0", "9", "10", "1e99");

    /** Each character is one byte. */
    private static final List<String> BINARIES = List.of("", "\0", "\0\0", "\1", "a", "\377", "\377\377", "\377\0");

    /** @param fields the operands of its fields, by their place. Only the first may have none or several */
    private record Document(String key, String json, List<List<Bytes>> fields) {}

    private SimRandom random;
    private Index index;

    @Test
    void queriesAgreeWithASortedList() {
        forEachSeed(10, seed -> {
            random = new SimRandom(seed);
            index = new Index("any", fields("p", (int) (seed % 3)), fields("s", 1 + random.nextInt(3)));
            IndexStory.Site site = new IndexStory.Site().founders(4);
            site.loops = seed % 2 == 1 ? SimLoops.MAX : 1;
            IndexStory story = site.with(index);
            SortedMap<String, Document> documents = new TreeMap<>();
            for (int write = 0; write < 2 * KEYS; write++) {
                Document document = document("k" + random.nextInt(KEYS));
                boolean deletes = random.chance(0.1);
                story.put(1 + random.nextInt(4), document.key, deletes ? null : document.json);
                documents.compute(document.key, (key, former) -> deletes ? null : document);
            }
            int found = 0;
            for (int round = 0; round < 60; round++) {
                found += check(story, documents, query(random.pick(List.copyOf(documents.values()))));
            }
            assertThat(found).isPositive();
            story.pass(500);
            assertThat(story.cluster.serving()).map(SimProcess::heldBytes).containsOnly(0L);
        });
    }

    private List<IndexField> fields(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(place -> new IndexField("/" + prefix + place, random.pick(List.of(FieldType.values()))))
                .toList();
    }

    /** Partition fields have few values, so that partitions have several keys. */
    private Bytes operand(int place) {
        FieldType type = index.fields().get(place).type();
        List<String> all = type == FieldType.TEXT ? TEXTS : type == FieldType.NUMBER ? NUMBERS : BINARIES;
        String text = random.pick(place < index.partition().size() ? all.subList(3, 6) : all);
        return Bytes.owning(
                text.getBytes(type == FieldType.BYTES ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8));
    }

    private Document document(String key) {
        List<List<Bytes>> fields = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (int place = 0; place < index.fields().size(); place++) {
            IndexField field = index.fields().get(place);
            boolean isArray = place == 0 && !index.partition().isEmpty() && random.chance(0.5);
            List<Bytes> operands = new ArrayList<>();
            for (int left = isArray ? random.nextInt(4) : 1; left > 0; left--) {
                operands.add(operand(place));
            }
            List<String> json = operands.stream()
                    .map(operand -> json(field.type(), operand))
                    .toList();
            members.add('"' + field.path().substring(1) + "\":" + (isArray ? json.toString() : json.get(0)));
            fields.add(operands);
        }
        // Only a value that ends with its brace is compressed.
        return new Document(key, "{" + String.join(",", members) + random.pick(List.of("}", "} ")), fields);
    }

    private static String json(FieldType type, Bytes operand) {
        return switch (type) {
            case TEXT -> '"' + operand.utf8().replace("\0", "\\u0000").replace("\1", "\\u0001") + '"';
            case NUMBER -> operand.utf8();
            case BYTES -> '"' + Base64.getEncoder().encodeToString(operand.unsafeArray()) + '"';
        };
    }

    /** Its equal fields are mostly those of that document. */
    private ClientIndexQuery query(Document like) {
        List<Bytes> equal = new ArrayList<>();
        while (equal.size() < index.partition().size()
                || equal.size() < index.fields().size() && random.chance(0.3)) {
            List<Bytes> own = like.fields.get(equal.size());
            equal.add(own.isEmpty() || random.chance(0.1) ? operand(equal.size()) : own.get(0));
        }
        return new ClientIndexQuery(
                IndexStory.BUCKET,
                index.name(),
                equal,
                equal.size() == index.fields().size() ? FieldRange.ALL : range(equal.size()),
                random.chance(0.5),
                random.pick(List.of(0, 1, 2, 5)),
                random.chance(0.2),
                false,
                Bytes.EMPTY,
                null);
    }

    private FieldRange range(int place) {
        boolean ofNumbers = index.fields().get(place).type() == FieldType.NUMBER;
        List<Bytes> bounds = Stream.of(operand(place), operand(place))
                .map(bound -> !ofNumbers && random.chance(0.15) ? bound.concat(Bytes.utf8("a".repeat(3000))) : bound)
                .sorted((one, other) -> compare(place, one, other))
                .toList();
        if (!ofNumbers && random.chance(0.3)) {
            return new FieldRange(null, false, null, false, random.pick(bounds));
        }
        return new FieldRange(
                random.chance(0.6) ? bounds.get(0) : null,
                random.chance(0.5),
                random.chance(0.6) ? bounds.get(1) : null,
                random.chance(0.5),
                Bytes.EMPTY);
    }

    private int compare(int place, Bytes one, Bytes other) {
        return index.fields().get(place).type() == FieldType.NUMBER
                ? new BigDecimal(one.utf8()).compareTo(new BigDecimal(other.utf8()))
                : one.compareTo(other);
    }

    private int compareSortFields(Document one, Document other) {
        return IntStream.range(index.partition().size(), index.fields().size())
                .map(place -> compare(
                        place,
                        one.fields.get(place).get(0),
                        other.fields.get(place).get(0)))
                .filter(order -> order != 0)
                .findFirst()
                .orElse(0);
    }

    private boolean matches(Document document, ClientIndexQuery query) {
        int next = query.equal().size();
        boolean isEqual = IntStream.range(0, next)
                .allMatch(place -> document.fields.get(place).stream()
                        .anyMatch(
                                element -> compare(place, element, query.equal().get(place)) == 0));
        if (!isEqual || next == index.fields().size()) {
            return isEqual;
        }
        Bytes value = document.fields.get(next).get(0);
        FieldRange range = query.range();
        return value.hex().startsWith(range.prefix().hex())
                && (range.start() == null || compare(next, value, range.start()) >= (range.startExclusive() ? 1 : 0))
                && (range.end() == null || compare(next, range.end(), value) >= (range.endInclusive() ? 0 : 1));
    }

    /** Returns the number of keys that it has found. */
    private int check(IndexStory story, SortedMap<String, Document> documents, ClientIndexQuery query) {
        List<IndexAnswer> pages = story.pages(1 + random.nextInt(4), query);
        List<ScannedKey> keys = keysOf(pages);
        List<Document> shown =
                keys.stream().map(key -> documents.get(key.key().utf8())).toList();

        Comparator<Document> order = this::compareSortFields;
        assertThat(shown)
                .as("%s of %s", query, index)
                .containsExactlyInAnyOrderElementsOf(documents.values().stream()
                        .filter(each -> matches(each, query))
                        .toList())
                .isSortedAccordingTo(query.reverse() ? order.reversed() : order);
        assertThat(pages).allMatch(page -> query.limit() == 0 || page.keys().size() <= query.limit());
        for (ScannedKey key : keys) {
            assertThat(key.siblings().stream()
                            .map(value -> value.value().utf8())
                            .toList())
                    .isEqualTo(
                            query.keysOnly()
                                    ? List.of()
                                    : List.of(documents.get(key.key().utf8()).json));
        }

        List<IndexAnswer> counts = story.pages(1, varied(query, true, null));
        assertThat(counts.stream().mapToLong(IndexAnswer::count).sum()).isEqualTo(keys.size());
        assertThat(keysOf(counts)).isEmpty();
        if (!keys.isEmpty()) {
            int passed = random.nextInt(keys.size());
            var after = new ClientIndexQuery.IndexPosition(keys.get(passed).key(), Bytes.utf8(shown.get(passed).json));
            assertThat(keysOf(story.pages(2, varied(query, false, after))).stream()
                            .map(ScannedKey::key)
                            .toList())
                    .isEqualTo(
                            keys.stream().skip(passed + 1L).map(ScannedKey::key).toList());
        }
        return keys.size();
    }

    private static List<ScannedKey> keysOf(List<IndexAnswer> pages) {
        return pages.stream().flatMap(page -> page.keys().stream()).toList();
    }

    private static ClientIndexQuery varied(
            ClientIndexQuery query, boolean counts, ClientIndexQuery.IndexPosition after) {
        return new ClientIndexQuery(
                query.bucket(),
                query.index(),
                query.equal(),
                query.range(),
                query.reverse(),
                0,
                false,
                counts,
                Bytes.EMPTY,
                after);
    }
}
