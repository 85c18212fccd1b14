package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;

import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A checked request of {@code CreateTable}. */
public record TableCreation(
        String tableName,
        List<KeyAttribute> attributes,
        KeySchema keys,
        List<IndexDefinition> indexes,
        TableSettings settings,
        SortedMap<String, String> tags) {
    public static TableCreation read(Parameters request) {
        String name = Names.table(request);
        TableSettings settings = TableSettings.Change.read(request).applyTo(TableSettings.DEFAULT);
        SchemaReader schema =
                new SchemaReader(request.required("AttributeDefinitions").list());
        KeySchema keys = schema.keySchema(request, false);
        if (settings.billingMode() == TableSettings.BillingMode.PROVISIONED
                && !settings.throughput().provisions()) {
            throw invalidParameter(
                    "ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED");
        }
        List<IndexDefinition> indexes = new ArrayList<>(indexes(request, false, schema, settings));
        indexes.forEach(local -> checkLocal(local, keys));
        indexes.addAll(indexes(request, true, schema, settings));
        SchemaReader.checkTogether(indexes);
        checkAllUsed(schema.declared(), keys, indexes);
        SortedMap<String, String> tags = Tagging.checkCount(
                Tagging.tags(request.optional("Tags").map(Parameter::list).orElse(List.of())));
        return new TableCreation(name, schema.declared(), keys, List.copyOf(indexes), settings, tags);
    }

    private static List<IndexDefinition> indexes(
            Parameters request, boolean global, SchemaReader schema, TableSettings settings) {
        String parameter = global ? "GlobalSecondaryIndexes" : "LocalSecondaryIndexes";
        if (!request.has(parameter)) {
            return List.of();
        }
        List<Parameter> elements = request.required(parameter).list();
        if (elements.isEmpty()) {
            throw invalidParameter("List of " + parameter + " is empty");
        }
        SchemaReader.checkCount(elements.size(), global);
        return elements.stream()
                .map(element -> element.structure(members -> schema.index(members, global)))
                .map(given -> given.index().withThroughput(given.throughput(), settings.billingMode()))
                .toList();
    }

    private static void checkLocal(IndexDefinition index, KeySchema keys) {
        if (keys.sort().isEmpty()) {
            throw invalidParameter(
                    "Table KeySchema does not have a range key, which is required when specifying a LocalSecondaryIndex");
        }
        if (index.keys().sort().isEmpty()) {
            throw invalidParameter("Index KeySchema does not have a range key for index: " + index.name());
        }
        if (!index.keys().partition().equals(keys.partition())) {
            throw invalidParameter(
                    "Index KeySchema does not have the same leading hash key as table KeySchema for index: %s. index hash key: %s, table hash key: %s"
                            .formatted(
                                    index.name(),
                                    index.keys().partition().get(0).name(),
                                    keys.partition().get(0).name()));
        }
    }

    private static void checkAllUsed(List<KeyAttribute> declared, KeySchema keys, List<IndexDefinition> indexes) {
        Set<KeyAttribute> used = TableDefinition.keyAttributes(keys, indexes);
        if (used.size() < declared.size()) {
            throw invalidParameter(
                    indexes.isEmpty()
                            ? "Number of attributes in KeySchema does not exactly match number of attributes defined in AttributeDefinitions"
                            : "Some AttributeDefinitions are not used. AttributeDefinitions: "
                                    + declared.stream().map(KeyAttribute::name).toList() + ", keys used: "
                                    + used.stream().map(KeyAttribute::name).toList());
        }
    }

    /**
     * The first definition of the table.
     *
     * @param stored what the catalog has under its name; null for nothing
     * @param id a new UUID
     * @throws DynamoException if the table exists
     */
    public TableDefinition define(@Nullable TableDefinition stored, String id, long nowMillis) {
        if (stored != null && stored.status() != TableDefinition.Status.DELETED) {
            throw new DynamoException(ErrorType.RESOURCE_IN_USE, "Table already exists: " + tableName);
        }
        boolean followsOther = stored != null
                && (!stored.keys().equals(keys)
                        || !stored.timeToLive().equals(TimeToLive.OFF)
                        || !stored.indexes().stream()
                                .allMatch(former -> indexes.stream().anyMatch(former::hasSameForm)));
        return new TableDefinition(
                tableName,
                id,
                nowMillis,
                TableDefinition.Status.CREATING,
                0,
                followsOther,
                attributes,
                keys,
                indexes,
                settings,
                TimeToLive.OFF,
                tags);
    }
}
