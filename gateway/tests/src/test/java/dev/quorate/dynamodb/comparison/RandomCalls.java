package dev.quorate.dynamodb.comparison;

import static dev.quorate.dynamodb.comparison.RandomValues.object;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Seeded calls on the items of two tables. About a sixth have a mistake, and none has two. */
public final class RandomCalls {
    /**
     * @param mistake empty if there is none
     * @param targets the items that it may write
     * @param order the attributes by which a query of an index sorts; empty for any other call
     */
    public record Call(String operation, ObjectNode body, String mistake, List<Target> targets, List<String> order) {}

    public record Target(String table, ObjectNode key) {}

    /** @param operator as the legacy parameters name it */
    record KeyClause(String attribute, String operator, List<JsonNode> values) {}

    static final List<String> OPERATIONS = List.of(
            "GetItem",
            "PutItem",
            "PutItem",
            "PutItem",
            "UpdateItem",
            "UpdateItem",
            "UpdateItem",
            "UpdateItem",
            "DeleteItem",
            "BatchGetItem",
            "BatchWriteItem",
            "Query",
            "Query",
            "Query",
            "Scan",
            "TransactWriteItems",
            "TransactWriteItems",
            "TransactGetItems");

    private final Dice dice;
    private final RandomValues values;
    private final List<RandomTable> tables;
    private final String prefix;
    private final List<Call> transactions = new ArrayList<>();
    private List<Target> targets = new ArrayList<>();
    private List<String> order = List.of();

    /** @param prefix of the names of its tables and of its tokens */
    public RandomCalls(long seed, String prefix) {
        this.prefix = prefix;
        dice = new Dice(seed);
        values = new RandomValues(dice);
        tables = List.of(
                new RandomTable(prefix + "-plain", false, dice, values),
                new RandomTable(prefix + "-sorted", true, dice, values));
    }

    /** The bodies of {@code CreateTable}. */
    public List<ObjectNode> creations() {
        return tables.stream().map(RandomTable::creation).toList();
    }

    public Call next() {
        String operation = dice.among(OPERATIONS);
        if (operation.equals("TransactWriteItems") && !transactions.isEmpty() && dice.oneIn(8)) {
            return repetition();
        }
        dice.beginCall(true);
        targets = new ArrayList<>();
        order = List.of();
        RandomTable table = dice.among(tables);
        ObjectNode body = switch (operation) {
            case "GetItem" -> consistent(projected(keyed(table), table, table.attributes(), dice.oneIn(4)));
            case "PutItem", "UpdateItem", "DeleteItem" -> write(operation, table);
            case "BatchGetItem" -> batchGet();
            case "BatchWriteItem" -> batchWrite();
            case "Query", "Scan" -> page(operation.equals("Query"), table);
            case "TransactWriteItems" -> transactWrite();
            default -> transactGet();
        };
        choose(body, "ReturnConsumedCapacity", "TOTAL", "INDEXES", "NONE");
        boolean writes = operation.matches("(Put|Update|Delete|BatchWrite|TransactWrite).*");
        if (writes) {
            choose(body, "ReturnItemCollectionMetrics", "SIZE", "NONE");
        }
        Call call = new Call(operation, body, dice.mistake(), writes ? targets : List.of(), order);
        if (body.has("ClientRequestToken") && call.mistake().isEmpty()) {
            transactions.add(call);
        }
        return call;
    }

    /** A recent token, with its own actions or those of another transaction. */
    private Call repetition() {
        List<Call> recent = transactions.subList(Math.max(0, transactions.size() - 3), transactions.size());
        Call earlier = dice.among(recent);
        ObjectNode body = earlier.body()
                .deepCopy()
                .set("ClientRequestToken", dice.among(recent).body().get("ClientRequestToken"));
        return new Call(earlier.operation(), body.without("ReturnConsumedCapacity"), "", earlier.targets(), List.of());
    }

    private void choose(ObjectNode body, String parameter, String... choices) {
        if (dice.oneIn(2)) {
            body.put(parameter, dice.oneIn(4) && dice.errs("an unknown choice") ? "OTHER" : dice.of(choices));
        }
    }

    private ObjectNode consistent(ObjectNode body) {
        return dice.oneIn(2) ? body : body.put("ConsistentRead", dice.oneIn(2));
    }

    private String nameOf(RandomTable table) {
        return dice.oneIn(4) && dice.errs("a wrong table") ? dice.of("absent", "x", "no name") : table.name;
    }

    /** A key that the call does not have yet, unless that is its mistake. Null if none was found. */
    private ObjectNode newKey(RandomTable table) {
        Target target = new Target(table.name, table.validKey());
        // Keys seldom repeat, so this mistake gets two chances.
        if (targets.contains(target) && IntStream.range(0, 2).noneMatch(chance -> dice.errs("a repeated key"))) {
            return null;
        }
        targets.add(target);
        return target.key();
    }

    private ObjectNode keyed(RandomTable table) {
        return keyed(table, newKey(table));
    }

    private ObjectNode keyed(RandomTable table, ObjectNode key) {
        return object().put("TableName", nameOf(table)).set("Key", table.spoiled(key, true));
    }

    private ObjectNode projected(ObjectNode body, RandomTable table, List<String> attributes, boolean legacy) {
        if (dice.oneIn(2)) {
            if (legacy) {
                new RandomLegacy(dice, values, table, body).addProjection(attributes);
            } else {
                new RandomExpressions(dice, values, table, body).addProjection(attributes);
            }
        }
        return body;
    }

    private ObjectNode write(String operation, RandomTable table) {
        ObjectNode body = action(operation.replace("Item", ""), table, newKey(table), dice.oneIn(5));
        if (operation.equals("UpdateItem") || dice.errs("return values of an update")) {
            choose(body, "ReturnValues", "ALL_NEW", "UPDATED_OLD", "UPDATED_NEW", "ALL_OLD", "NONE");
        } else {
            choose(body, "ReturnValues", "ALL_OLD", "NONE");
        }
        return body;
    }

    private ObjectNode action(String kind, RandomTable table, ObjectNode key, boolean legacy) {
        ObjectNode body = kind.equals("Put")
                ? object().put("TableName", nameOf(table)).set("Item", table.item(key))
                : keyed(table, key);
        RandomExpressions expressions = new RandomExpressions(dice, values, table, body);
        RandomLegacy parameters = new RandomLegacy(dice, values, table, body);
        if (kind.equals("Update")) {
            (legacy ? (Runnable) parameters::addUpdates : (Runnable) expressions::addUpdate).run();
        }
        if (kind.equals("ConditionCheck") || dice.oneIn(3)) {
            if (legacy) {
                parameters.addConditions("Expected", table.attributes());
            } else {
                expressions.addCondition("ConditionExpression", table.attributes());
            }
            choose(body, "ReturnValuesOnConditionCheckFailure", "ALL_OLD", "NONE");
        }
        return body;
    }

    /** Passes new keys of any table. */
    private void forSomeKeys(int most, BiConsumer<RandomTable, ObjectNode> action) {
        for (int left = 1 + dice.below(most); left > 0; left--) {
            RandomTable table = dice.among(tables);
            ObjectNode key = newKey(table);
            if (key != null) {
                action.accept(table, key);
            }
        }
    }

    private ObjectNode batchGet() {
        ObjectNode entries = object();
        boolean legacy = dice.oneIn(4);
        forSomeKeys(dice.of(3, 30), (table, key) -> {
            if (!entries.has(table.name)) {
                entries.set(table.name, consistent(projected(object(), table, table.attributes(), legacy)));
            }
            entries.withObjectProperty(table.name)
                    .withArray("Keys")
                    .add(dice.oneIn(4) ? table.spoiled(key, true) : key);
        });
        return batch(entries);
    }

    private ObjectNode batchWrite() {
        ObjectNode entries = object();
        forSomeKeys(6, (table, key) -> {
            ObjectNode request = entries.withArray(table.name).addObject();
            if (dice.oneIn(4)) {
                request.putObject("DeleteRequest").set("Key", table.spoiled(key, true));
            } else if (!dice.errs("no write")) {
                request.putObject("PutRequest").set("Item", table.item(key));
            }
        });
        return batch(entries);
    }

    private ObjectNode batch(ObjectNode entries) {
        if (dice.errs("an empty batch")) {
            entries.removeAll();
        } else if (dice.errs("an absent table")) {
            entries.set("absent", entries.iterator().next());
        }
        return object().set("RequestItems", entries);
    }

    private ObjectNode transactWrite() {
        ObjectNode body = object();
        forSomeKeys(4, (table, key) -> {
            String kind = dice.of("Put", "Put", "Update", "Update", "Delete", "ConditionCheck");
            ObjectNode action = body.withArray("TransactItems").addObject().set(kind, action(kind, table, key, false));
            if (dice.oneIn(3) && dice.errs("no action")) {
                action.removeAll();
            }
        });
        return dice.oneIn(2)
                ? body
                : body.put(
                        "ClientRequestToken",
                        prefix + "-" + transactions.size() + dice.mistake().length());
    }

    private ObjectNode transactGet() {
        ObjectNode body = object();
        forSomeKeys(
                4,
                (table, key) -> body.withArray("TransactItems")
                        .addObject()
                        .set("Get", projected(keyed(table, key), table, table.attributes(), false)));
        return body;
    }

    private ObjectNode page(boolean isQuery, RandomTable table) {
        RandomTable.Source source = dice.oneIn(3) ? table.itself : dice.among(table.sources);
        ObjectNode body = object().put("TableName", nameOf(table));
        boolean legacy = dice.oneIn(4);
        if (!source.index().isEmpty()) {
            body.put("IndexName", dice.errs("an absent index") ? "absent" : source.index());
        }
        if (!source.global() || dice.errs("a consistent global index")) {
            body.put("ConsistentRead", source.global() || (dice.mistake().isEmpty() && dice.oneIn(2)));
        }
        if (dice.oneIn(2)) {
            body.put(
                    "Limit",
                    dice.errs("no limit")
                            ? 0
                            : dice.<Integer>of(1, 2, 3, 5, 8, 100).intValue());
        }
        List<String> visible = source.projected() == null ? table.attributes() : source.projected();
        select(projected(body, table, visible, legacy), source);
        List<String> filtered = isQuery
                ? visible.stream()
                        .filter(attribute -> !source.keys().contains(attribute))
                        .toList()
                : table.attributes();
        if (!filtered.isEmpty() && dice.oneIn(2)) {
            filtered = isQuery && dice.errs("a filter on the key")
                    ? source.partition().subList(0, 1)
                    : filtered;
            if (legacy) {
                new RandomLegacy(dice, values, table, body)
                        .addConditions(isQuery ? "QueryFilter" : "ScanFilter", filtered);
            } else {
                new RandomExpressions(dice, values, table, body).addCondition("FilterExpression", filtered);
            }
        }
        return isQuery ? query(body, table, source, legacy) : scan(body, table);
    }

    private void select(ObjectNode body, RandomTable.Source source) {
        if (dice.errs("any selection")) {
            body.put("Select", dice.of("ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES", "SPECIFIC_ATTRIBUTES", "COUNT"));
        } else if (body.has("ProjectionExpression") || body.has("AttributesToGet")) {
            choose(body, "Select", "SPECIFIC_ATTRIBUTES");
        } else {
            choose(
                    body,
                    "Select",
                    "COUNT",
                    source.global() && source.projected() != null ? "COUNT" : "ALL_ATTRIBUTES",
                    source.index().isEmpty() ? "ALL_ATTRIBUTES" : "ALL_PROJECTED_ATTRIBUTES");
        }
    }

    private ObjectNode query(ObjectNode body, RandomTable table, RandomTable.Source source, boolean legacy) {
        List<KeyClause> clauses = new ArrayList<>();
        int named = source.partition().size()
                + (dice.oneIn(3) ? 0 : dice.below(source.sort().size() + 1));
        for (String attribute : source.keys().subList(0, named)) {
            boolean isLastOfSort = clauses.size() == named - 1 && source.sort().contains(attribute);
            clauses.add(keyClause(table, attribute, isLastOfSort || dice.errs("a range of a leading key")));
        }
        if (dice.errs("a key condition on another attribute")) {
            clauses.set(dice.below(clauses.size()), new KeyClause("s", "EQ", List.of(RandomValues.typed("S", "a"))));
        }
        if (legacy) {
            new RandomLegacy(dice, values, table, body).addKeyConditions(clauses);
        } else {
            new RandomExpressions(dice, values, table, body).addKeyCondition(clauses);
        }
        if (dice.oneIn(2)) {
            body.put("ScanIndexForward", dice.oneIn(2));
        }
        if (dice.mistake().isEmpty() && dice.oneIn(5)) {
            ObjectNode start = table.validKey();
            source.keys().forEach(attribute -> start.set(attribute, table.keyValue(attribute)));
            clauses.stream()
                    .filter(clause -> clause.operator().equals("EQ") && !dice.oneIn(10))
                    .forEach(clause ->
                            start.set(clause.attribute(), clause.values().get(0)));
            body.set("ExclusiveStartKey", table.spoiled(start, true));
        }
        order = source.index().isEmpty() ? List.of() : source.keys();
        return body;
    }

    private KeyClause keyClause(RandomTable table, String attribute, boolean mayBeRange) {
        String type = table.types.get(attribute);
        String operator = mayBeRange
                ? dice.of("EQ", "LT", "LE", "GT", "GE", "BETWEEN", type.equals("N") ? "BETWEEN" : "BEGINS_WITH")
                : "EQ";
        return new KeyClause(
                attribute,
                operator,
                operator.equals("BETWEEN")
                        ? List.copyOf(values.ascending(type))
                        : List.of(
                                operator.equals("EQ")
                                        ? table.keyValueOrMistake(attribute)
                                        : table.keyValue(attribute)));
    }

    private ObjectNode scan(ObjectNode body, RandomTable table) {
        if (dice.oneIn(3)) {
            int total = 1 + dice.below(4);
            body.put("TotalSegments", total).put("Segment", dice.errs("a segment beyond the total") ? total : 0);
            if (dice.errs("half of the segment's parameters")) {
                body.remove(dice.of("TotalSegments", "Segment"));
            }
        } else if (!body.has("IndexName") && dice.oneIn(5)) {
            body.set("ExclusiveStartKey", table.spoiled(table.validKey(), true));
        }
        return body;
    }
}
