package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A request of {@code UpdateTable}. */
public final class TableUpdate implements TableChange {
    private final String tableName;
    private final TableSettings.Change settings;
    private final List<IndexDefinition> created = new ArrayList<>();
    private final List<String> deleted = new ArrayList<>();

    /** By the name of each index that the request names. */
    private final Map<String, Throughput> throughputs = new LinkedHashMap<>();

    private TableUpdate(Parameters request) {
        tableName = Names.table(request);
        settings = TableSettings.Change.read(request);
    }

    public static TableUpdate read(Parameters request) {
        TableUpdate update = new TableUpdate(request);
        SchemaReader schema = new SchemaReader(
                request.optional("AttributeDefinitions").map(Parameter::list).orElse(List.of()));
        for (Parameter element : request.optional("GlobalSecondaryIndexUpdates")
                .map(Parameter::list)
                .orElse(List.of())) {
            if (!element.structure(actions -> update.readActions(actions, schema))) {
                throw invalidParameter(
                        "One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create, GlobalSecondaryIndexUpdate.Delete must not be null");
            }
            if (update.created.size() + update.deleted.size() > 1) {
                throw onlyOneIndex();
            }
        }
        if (update.settings.isEmpty()
                && update.throughputs.isEmpty()
                && !request.has("StreamSpecification")
                && !request.has("SSESpecification")) {
            throw validation(
                    "At least one of ProvisionedThroughput, BillingMode, UpdateStreamEnabled, GlobalSecondaryIndexUpdates or SSESpecification or ReplicaUpdates is required");
        }
        return update;
    }

    /** Returns whether there was any. */
    private boolean readActions(Parameters actions, SchemaReader schema) {
        int before = throughputs.size();
        actions.optional("Create").ifPresent(create -> {
            SchemaReader.NewIndex given = create.structure(members -> schema.index(members, true));
            created.add(given.index());
            note(given.index().name(), given.throughput());
        });
        actions.optional("Update")
                .ifPresent(change -> change.structure(members -> note(indexName(members), Throughput.read(members))));
        actions.optional("Delete")
                .ifPresent(delete -> deleted.add(note(delete.structure(TableUpdate::indexName), Throughput.NONE)));
        return throughputs.size() > before;
    }

    private static String indexName(Parameters action) {
        return Names.name(action.required("IndexName"));
    }

    private String note(String indexName, Throughput throughput) {
        if (throughputs.put(indexName, throughput) != null) {
            throw invalidParameter(
                    "Only one global secondary index update per index is allowed simultaneously. Index: " + indexName);
        }
        return indexName;
    }

    private static DynamoException onlyOneIndex() {
        return new DynamoException(
                ErrorType.LIMIT_EXCEEDED,
                "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table");
    }

    @Override
    public String tableName() {
        return tableName;
    }

    @Override
    public TableDefinition applyTo(TableDefinition table) {
        table.checkActive();
        TableSettings changed = settings.applyTo(table.settings());
        checkThroughput(table.settings(), changed);
        checkIndexes(table);
        List<IndexDefinition> indexes = Stream.concat(
                        table.indexes().stream(), created.stream().map(index -> withStoredTypes(index, table)))
                .map(index ->
                        deleted.contains(index.name()) ? index.withStatus(IndexDefinition.Status.DELETING) : index)
                .map(index -> index.withThroughput(
                        throughputs.getOrDefault(index.name(), Throughput.NONE), changed.billingMode()))
                .toList();
        SchemaReader.checkTogether(indexes);
        return table.withSettings(changed).withIndexes(indexes);
    }

    private void checkThroughput(TableSettings old, TableSettings changed) {
        if (changed.billingMode() == TableSettings.BillingMode.PROVISIONED
                && !changed.throughput().provisions()) {
            throw invalidParameter("ProvisionedThroughput must be specified when BillingMode is PROVISIONED");
        }
        if (settings.throughput().provisions() && changed.equals(old) && throughputs.isEmpty()) {
            Throughput.Units units = old.throughput().provisioned();
            throw validation(
                    ("The provisioned throughput for the table will not change. The requested value equals the current value. "
                                    + "Current ReadCapacityUnits provisioned for the table: %1$d. Requested ReadCapacityUnits: %1$d. "
                                    + "Current WriteCapacityUnits provisioned for the table: %2$d. Requested WriteCapacityUnits: %2$d. "
                                    + "Refer to the Amazon DynamoDB Developer Guide for current limits and how to request higher limits.")
                            .formatted(units.read(), units.write()));
        }
    }

    private void checkIndexes(TableDefinition table) {
        for (String name : throughputs.keySet()) {
            IndexDefinition index = table.index(name);
            boolean creates = created.stream().anyMatch(each -> each.name().equals(name));
            if (creates && index != null) {
                throw validation("Attempting to create an index which already exists");
            }
            if (!creates && (index == null || !index.global())) {
                throw new DynamoException(
                        ErrorType.RESOURCE_NOT_FOUND,
                        "Requested resource not found: Index " + name + " for table " + tableName);
            }
        }
        // The deletion of an index that is being built cancels the build.
        boolean otherChanges = table.indexes().stream()
                .anyMatch(index -> index.status() != IndexDefinition.Status.ACTIVE && !deleted.contains(index.name()));
        if (otherChanges && created.size() + deleted.size() > 0) {
            throw onlyOneIndex();
        }
    }

    /** As in DynamoDB, an attribute that is already part of a key keeps its type, whatever the request declares. */
    private static IndexDefinition withStoredTypes(IndexDefinition index, TableDefinition table) {
        Map<String, KeyAttribute> stored =
                table.attributes().stream().collect(Collectors.toMap(KeyAttribute::name, attribute -> attribute));
        UnaryOperator<List<KeyAttribute>> retyped = attributes -> attributes.stream()
                .map(attribute -> stored.getOrDefault(attribute.name(), attribute))
                .toList();
        KeySchema keys = new KeySchema(
                retyped.apply(index.keys().partition()),
                retyped.apply(index.keys().sort()));
        return new IndexDefinition(
                index.name(),
                index.global(),
                keys,
                index.projection(),
                index.included(),
                index.throughput(),
                index.status());
    }
}
