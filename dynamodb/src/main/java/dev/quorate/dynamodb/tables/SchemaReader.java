package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the key schemas and the indexes of {@code CreateTable} and {@code UpdateTable}, whose attributes the same request must declare. */
final class SchemaReader {
    private static final int MAX_NAME_LENGTH = 255;

    /** Of the partition attributes of a global index, and of its sort attributes. */
    private static final int MAX_KEY_PARTS = 4;

    private static final int MAX_GLOBAL_INDEXES = 20;
    private static final int MAX_LOCAL_INDEXES = 5;
    private static final int MAX_INCLUDED_IN_INDEX = 20;
    private static final int MAX_INCLUDED_IN_TABLE = 100;

    private enum KeyType {
        HASH,
        RANGE
    }

    private enum ScalarType {
        B,
        N,
        S
    }

    private record Element(String name, KeyType type) {}

    private final Map<String, KeyAttribute> declared = new LinkedHashMap<>();

    /** @param definitions the elements of {@code AttributeDefinitions} */
    SchemaReader(List<Parameter> definitions) {
        for (Parameter definition : definitions) {
            KeyAttribute attribute = definition.structure(members -> new KeyAttribute(
                    attributeName(members),
                    AttributeType.valueOf(members.required("AttributeType")
                            .choice(ScalarType.class)
                            .name())));
            if (declared.put(attribute.name(), attribute) != null) {
                throw invalidParameter("Duplicate AttributeName in AttributeDefinitions: " + attribute.name());
            }
        }
    }

    static String attributeName(Parameters members) {
        return members.required("AttributeName").string(1, MAX_NAME_LENGTH);
    }

    List<KeyAttribute> declared() {
        return List.copyOf(declared.values());
    }

    /** @param global whether it may have several attributes of each kind */
    KeySchema keySchema(Parameters owner, boolean global) {
        List<Element> elements = owner.required("KeySchema").list(1, global ? 2 * MAX_KEY_PARTS : 2).stream()
                .map(element -> element.structure(members -> new Element(
                        attributeName(members), members.required("KeyType").choice(KeyType.class))))
                .toList();
        List<String> names = elements.stream().map(Element::name).toList();
        if (!declared.keySet().containsAll(names)) {
            throw declared.size() < names.size()
                    ? validation("Invalid KeySchema: Some index key attribute have no definition")
                    : invalidParameter("Some index key attributes are not defined in AttributeDefinitions. Keys: "
                            + names + ", AttributeDefinitions: " + declared.keySet());
        }
        if (elements.get(0).type() != KeyType.HASH) {
            throw validation("Invalid KeySchema: The first KeySchemaElement is not a HASH key type");
        }
        if (Set.copyOf(names).size() < names.size()) {
            throw validation(
                    names.size() == 2
                            ? "Both the Hash Key and the Range Key element in the KeySchema have the same name"
                            : "The KeySchema contains multiple key attributes with the same name");
        }
        KeySchema keys = new KeySchema(attributes(elements, KeyType.HASH), attributes(elements, KeyType.RANGE));
        if (!global && keys.partition().size() > 1) {
            throw validation("Invalid KeySchema: The second KeySchemaElement is not a RANGE key type");
        }
        if (!keys.attributes().stream().map(KeyAttribute::name).toList().equals(names)) {
            throw invalidParameter("All HASH key attributes must precede RANGE key attributes in the KeySchema");
        }
        return keys;
    }

    private List<KeyAttribute> attributes(List<Element> elements, KeyType type) {
        List<KeyAttribute> attributes = elements.stream()
                .filter(element -> element.type() == type)
                .map(element -> requireNonNull(declared.get(element.name())))
                .toList();
        if (attributes.size() > MAX_KEY_PARTS) {
            throw invalidParameter("The KeySchema exceeds the maximum allowed number of " + type + " key attributes");
        }
        return attributes;
    }

    /** An index as a request gives it, whose throughput is not yet checked against the billing mode. */
    record NewIndex(IndexDefinition index, Throughput throughput) {}

    NewIndex index(Parameters members, boolean global) {
        String name = Names.name(members.required("IndexName"));
        KeySchema keys = keySchema(members, global);
        NativeIndexes.checkPaths(keys);
        IndexDefinition index = members.required("Projection").structure(projection -> {
            IndexDefinition.ProjectionType type = projection
                    .optional("ProjectionType")
                    .orElseThrow(() -> invalidParameter("Unknown ProjectionType: null"))
                    .choice(IndexDefinition.ProjectionType.class);
            return new IndexDefinition(
                    name,
                    global,
                    keys,
                    type,
                    included(projection, type),
                    Throughput.NONE,
                    IndexDefinition.Status.CREATING);
        });
        return new NewIndex(index, global ? Throughput.read(members) : Throughput.NONE);
    }

    private static List<String> included(Parameters projection, IndexDefinition.ProjectionType type) {
        List<String> names = projection
                .optional("NonKeyAttributes")
                .map(list -> list.list(1, MAX_INCLUDED_IN_INDEX))
                .orElse(List.of())
                .stream()
                .map(name -> name.string(1, MAX_NAME_LENGTH))
                .toList();
        if (names.isEmpty() == (type == IndexDefinition.ProjectionType.INCLUDE)) {
            throw invalidParameter("ProjectionType is " + type + ", but NonKeyAttributes is "
                    + (names.isEmpty() ? "not specified" : "specified"));
        }
        return names;
    }

    static void checkCount(long indexes, boolean global) {
        if (global && indexes > MAX_GLOBAL_INDEXES) {
            throw invalidParameter("GlobalSecondaryIndex count exceeds the per-table limit of " + MAX_GLOBAL_INDEXES);
        }
        if (!global && indexes > MAX_LOCAL_INDEXES) {
            throw invalidParameter("Number of LocalSecondaryIndexes exceeds per-table limit of " + MAX_LOCAL_INDEXES);
        }
    }

    /** Checks the limits on all indexes of a table together. */
    static void checkTogether(List<IndexDefinition> indexes) {
        Set<String> names = new HashSet<>();
        for (IndexDefinition index : indexes) {
            if (!names.add(index.name())) {
                throw invalidParameter("Duplicate index name: " + index.name());
            }
        }
        long global = indexes.stream().filter(IndexDefinition::global).count();
        checkCount(global, true);
        checkCount(indexes.size() - global, false);
        int included =
                indexes.stream().mapToInt(index -> index.included().size()).sum();
        if (included > MAX_INCLUDED_IN_TABLE) {
            throw invalidParameter("Number of projected attributes in all indexes exceeds limit of "
                    + MAX_INCLUDED_IN_TABLE + ", number of projected attributes:" + included);
        }
    }
}
