package dev.quorate.dynamodb.comparison;

import static dev.quorate.dynamodb.comparison.RandomValues.object;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A table with random key types and indexes, and keys and items for it. */
final class RandomTable {
    /**
     * The table itself, or one of its indexes.
     *
     * @param index empty for the table
     * @param projected null for all attributes
     */
    record Source(String index, boolean global, List<String> partition, List<String> sort, List<String> projected) {
        List<String> keys() {
            return Stream.concat(partition.stream(), sort.stream()).toList();
        }
    }

    private static final List<String> INCLUDED = List.of("s", "n", "m");

    final String name;
    final Source itself;
    final List<Source> sources = new ArrayList<>();

    /** Of the key attributes of the table and its indexes. */
    final Map<String, String> types = new LinkedHashMap<>();

    private final Dice dice;
    private final RandomValues values;

    RandomTable(String name, boolean sorted, Dice dice, RandomValues values) {
        this.name = name;
        this.dice = dice;
        this.values = values;
        itself = new Source("", false, List.of("pk"), sorted ? List.of("sk") : List.of(), null);
        sources.add(itself);
        addIndex("by-g1", true, List.of("g1"), dice.oneIn(3) ? List.of() : List.of("g2"));
        if (sorted) {
            addIndex("by-l1", false, List.of("pk"), List.of("l1"));
            addIndex("inverted", true, List.of("sk"), List.of("pk"));
        } else {
            addIndex("by-many", true, List.of("g1", "g3"), List.of("g2", "l1"));
        }
        sources.forEach(source ->
                source.keys().forEach(key -> types.computeIfAbsent(key, first -> dice.among(RandomValues.SCALARS))));
    }

    private void addIndex(String index, boolean global, List<String> partition, List<String> sort) {
        List<String> projected = Stream.of(itself.keys(), partition, sort, dice.oneIn(2) ? INCLUDED : List.<String>of())
                .flatMap(List::stream)
                .distinct()
                .toList();
        sources.add(new Source(index, global, partition, sort, dice.oneIn(2) ? null : projected));
    }

    ObjectNode creation() {
        ObjectNode table = object().put("TableName", name).put("BillingMode", "PAY_PER_REQUEST");
        types.forEach((key, type) -> table.withArray("AttributeDefinitions")
                .addObject()
                .put("AttributeName", key)
                .put("AttributeType", type));
        for (Source source : sources) {
            ObjectNode owner = source.equals(itself)
                    ? table
                    : table.withArray(source.global() ? "GlobalSecondaryIndexes" : "LocalSecondaryIndexes")
                            .addObject();
            source.keys()
                    .forEach(key -> owner.withArray("KeySchema")
                            .addObject()
                            .put("AttributeName", key)
                            .put("KeyType", source.sort().contains(key) ? "RANGE" : "HASH"));
            if (!source.equals(itself)) {
                ObjectNode projection = owner.put("IndexName", source.index()).putObject("Projection");
                boolean includes =
                        source.projected() != null && source.projected().containsAll(INCLUDED);
                projection.put(
                        "ProjectionType", source.projected() == null ? "ALL" : includes ? "INCLUDE" : "KEYS_ONLY");
                INCLUDED.stream()
                        .filter(attribute -> includes)
                        .forEach(attribute ->
                                projection.withArray("NonKeyAttributes").add(attribute));
            }
        }
        return table;
    }

    /** Partitions are few, so that queries find several items. */
    ObjectNode keyValue(String attribute) {
        boolean isPartition = attribute.equals("g1")
                || attribute.equals("g3")
                || (attribute.equals("pk") && !itself.sort().isEmpty());
        return values.key(types.get(attribute), isPartition ? 2 : Integer.MAX_VALUE);
    }

    /** Rarely of another type, empty or too long. */
    JsonNode keyValueOrMistake(String attribute) {
        String type = types.get(attribute);
        if (dice.errs("a key of another type")) {
            return values.valid(
                    dice.among(RandomValues.TYPES.stream()
                            .filter(other -> !other.equals(type))
                            .toList()),
                    1);
        }
        return !type.equals("N") && dice.errs("a key of a wrong length")
                ? RandomValues.typed(type, "AAAA".repeat(dice.of(0, 700)))
                : keyValue(attribute);
    }

    ObjectNode validKey() {
        ObjectNode key = object();
        itself.keys().forEach(attribute -> key.set(attribute, keyValue(attribute)));
        return key;
    }

    /** A copy that rarely has a mistake. */
    ObjectNode spoiled(ObjectNode valid, boolean isKey) {
        ObjectNode key = valid.deepCopy();
        String attribute = dice.among(itself.keys());
        if (dice.errs("a missing key")) {
            key.remove(attribute);
        } else if (isKey && dice.errs("a surplus key")) {
            key.set("s", values.valid("S", 0));
        } else if (dice.mistake().isEmpty()) {
            JsonNode other = keyValueOrMistake(attribute);
            if (!dice.mistake().isEmpty()) {
                key.set(attribute, other);
            }
        }
        return key;
    }

    ObjectNode item(ObjectNode key) {
        ObjectNode item = spoiled(key, false);
        indexAttributes().stream()
                .filter(attribute -> !dice.oneIn(5))
                .forEach(attribute ->
                        item.set(attribute, dice.oneIn(4) ? keyValueOrMistake(attribute) : keyValue(attribute)));
        for (String attribute : RandomValues.ATTRIBUTES) {
            if (!dice.oneIn(4)) {
                item.set(
                        attribute,
                        dice.oneIn(6)
                                ? values.value(values.typeOf(attribute))
                                : values.valid(values.typeOf(attribute), 0));
            }
        }
        return item;
    }

    List<String> indexAttributes() {
        return types.keySet().stream()
                .filter(attribute -> !itself.keys().contains(attribute))
                .toList();
    }

    List<String> attributes() {
        return Stream.concat(RandomValues.ATTRIBUTES.stream(), types.keySet().stream())
                .toList();
    }
}
