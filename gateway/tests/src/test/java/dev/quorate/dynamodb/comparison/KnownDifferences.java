package dev.quorate.dynamodb.comparison;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Where the gateway and the emulator differ on purpose, each with its reason. */
final class KnownDifferences {
    private record Known(String reason, Predicate<Difference> covers) {}

    private static final String SUCCESS = "^$";
    private static final String ANYTHING = "";
    private static final String FALSE_CONDITION = "The conditional request failed";
    private static final String UNFIT_UPDATE =
            "path provided in the update expression is invalid|refers to an attribute that does not exist|has an incorrect data type|Type mismatch for attribute"
                    + "|Number overflow|Number underflow|more than 38 significant digits";

    /** The emulator departs from AWS's API reference, or from tests that others have run against DynamoDB. */
    private static final List<Known> OF_RESULTS = List.of(
            new Known(
                    "An update that only removes something creates no item, as the reference says of the legacy DELETE. The emulator creates one",
                    difference -> difference.says(SUCCESS, SUCCESS) && onlyRemovesFromAnAbsentItem(difference)),
            new Known(
                    "ALL_OLD of an update that creates its item returns nothing. The emulator returns the key",
                    difference -> difference.isOf("UpdateItem")
                            && difference.sends("ALL_OLD")
                            && difference.before().get(0).isEmpty()
                            && !difference.ours().has("Attributes")
                            && isOnlyInAttributes(difference)),
            new Known(
                    "UPDATED_OLD and UPDATED_NEW return only the named elements of a list. The emulator returns all",
                    difference -> difference.sends("UPDATED_")
                            && difference.sends("UpdateExpression\":\"[^\"]*\\[")
                            && isOnlyInAttributes(difference)),
            new Known(
                    "The legacy NOT_CONTAINS is false for a missing attribute. In the emulator it is true",
                    KnownDifferences::missesTheAttributeOfNotContains),
            new Known(
                    "TransactGetItems returns only the attributes of a projection. The emulator adds the key",
                    difference -> difference.isOf("TransactGetItems")
                            && difference.sends("ProjectionExpression")
                            && difference.vanishes(result -> result.findValues("Item")
                                    .forEach(item -> ((ObjectNode) item).remove(List.of("pk", "sk"))))),
            new Known(
                    "TransactWriteItems reports ItemCollectionMetrics. The emulator has none for it",
                    difference -> difference.isOf("TransactWriteItems")
                            && !difference.theirs().has("ItemCollectionMetrics")
                            && difference.isOnlyIn("ItemCollectionMetrics")),
            new Known(
                    "A number in ItemCollectionKey has its shortest form. The emulator repeats the request's spelling",
                    difference -> difference.vanishes(KnownDifferences::shortenCollectionKeys)),
            new Known(
                    "A query of a table without a sort key continues behind its starting key. The emulator returns that item again",
                    difference -> difference.isOf("Query")
                            && difference.sends("-plain")
                            && !difference.sends("IndexName")
                            && difference.ours().findParents("ScannedCount").stream()
                                    .anyMatch(page -> page.get("ScannedCount").asInt() == 0)
                            && difference.sends("ExclusiveStartKey|Limit\":1\\b")
                            && difference.says(SUCCESS, SUCCESS)),
            new Known(
                    "A read of a local index is charged to that index, and each item that it fetches to the table. The emulator charges a scan to the table, and rounds once",
                    difference -> difference.sends("by-l1")
                            && (difference.isOf("Scan") || difference.sends("ALL_ATTRIBUTES"))
                            && difference.isOnlyIn("ConsumedCapacity")),
            new Known(
                    "A scan of a local index with ALL_ATTRIBUTES fetches whole items. The emulator returns the projected attributes",
                    difference -> difference.isOf("Scan")
                            && difference.sends("by-l1")
                            && difference.sends("ALL_ATTRIBUTES")
                            && difference.says(SUCCESS, SUCCESS)
                            && difference
                                    .ours()
                                    .get("ScannedCount")
                                    .equals(difference.theirs().get("ScannedCount"))));

    /** The emulator lacks a check that DynamoDB has, so it runs the call, or finds the mistake only in an item. */
    private static final List<Known> OF_CHECKS = List.of(
            refused(
                    "The key of an index has the limits of a table's key",
                    "a key of a wrong length",
                    "Size limit exceeded for Index Key"),
            refused(
                    "A key in a query may be neither empty nor too long",
                    "a key of a wrong length",
                    "cannot contain an empty|Size of hashkey|size of all range keys",
                    "Query|Scan"),
            refused(
                    "The names of functions are in lower case",
                    "a malformed condition",
                    "Invalid function name; function: ATTRIBUTE_EXISTS"),
            refused(
                    "An attribute cannot be compared with itself",
                    "a malformed condition",
                    "The first operand must be distinct"),
            refused(
                    "A path cannot be both a list and a map",
                    "a malformed (projection|update)",
                    "Two document paths conflict"),
            refused(
                    "No update changes a key attribute, also not in a transaction",
                    "a malformed update|a legacy update of the key",
                    "This attribute is part of the key"),
            refused(
                    "An undefined placeholder is refused before any item is read",
                    "a malformed (update|condition)",
                    "is not defined",
                    "TransactWriteItems|Query|Scan"),
            refused(
                    "An empty set in AttributeUpdates is refused before the item is read",
                    "an invalid value",
                    "sets? .*not be empty",
                    "UpdateItem"),
            refused(
                    "The type of a constant must fit its operator or function",
                    "an order of another type|an unknown type|a prefix of another type|an? (ADD or DELETE|sum|append) of another type",
                    "Incorrect operand type for operator or function|Invalid attribute type name"),
            refused(
                    "The type of an operand in Expected must fit its operator",
                    "a legacy (operand|prefix) of another type",
                    "ComparisonOperator \\w+ is not valid for"),
            refused(
                    "The bounds of BETWEEN have one type, and the lower comes first",
                    "bounds .*",
                    "The BETWEEN operator requires"));

    /** Both refuse the call. */
    private static final List<Known> OF_MESSAGES = List.of(
            new Known(
                    "Of several actions of an update that do not fit the item, either may be reported",
                    difference -> difference.says(UNFIT_UPDATE, UNFIT_UPDATE)),
            new Known(
                    "A transaction with an invalid key is cancelled without reading its other items, so they get no reasons",
                    difference -> !difference.request().has("TransactItems")
                            && difference.isOf("TransactWriteItems")
                            && difference.hasMistake("a (missing|surplus) key|a key of .*|a malformed update")
                            && difference.says(SUCCESS, FALSE_CONDITION + "|" + UNFIT_UPDATE)),
            new Known(
                    "The emulator describes some malformed expressions in its own words, or points at another token",
                    difference -> difference.hasMistake("a malformed .*|a key condition with another operator")
                            && difference.hasSameError()
                            && difference.says("^Invalid \\w+Expression: ", ANYTHING)),
            new Known(
                    "DynamoDB's regions have two wordings of a broken constraint, an invalid set or number, and a scan's starting key. The gateway has one of them",
                    difference -> difference.hasSameError()
                            && (difference.says("failed to satisfy constraint", "ailed to satisfy constraint")
                                    || difference.says(
                                            "Input collection|sets? .*not be empty", "Input collection|empty")
                                    || difference.says("numeric value: $", "numeric value$")
                                    || difference.says("starting key is invalid", "Type mismatch for Index Key"))),
            new Known(
                    "The emulator has no text of DynamoDB's for invalid Base64, a number in place of a string, and a token of other actions",
                    difference -> difference.hasSameError()
                            && difference.says("Base64|NUMBER_VALUE|ClientRequestToken", ANYTHING)));

    private static final List<Known> ALL =
            Stream.of(OF_RESULTS, OF_CHECKS, OF_MESSAGES).flatMap(List::stream).toList();

    private KnownDifferences() {}

    static List<String> reasons() {
        return ALL.stream().map(Known::reason).toList();
    }

    static Optional<String> reasonFor(Difference difference) {
        return ALL.stream()
                .filter(known -> known.covers.test(difference))
                .map(Known::reason)
                .findFirst();
    }

    private static Known refused(String reason, String mistakes, String message) {
        return refused(reason, mistakes, message, ".*");
    }

    private static Known refused(String reason, String mistakes, String message, String operations) {
        return new Known(
                reason,
                difference -> difference.hasMistake(mistakes)
                        && difference.isOf(operations)
                        && difference.says(message, ANYTHING));
    }

    private static boolean onlyRemovesFromAnAbsentItem(Difference difference) {
        JsonNode request = difference.request();
        List<JsonNode> actions = request.has("TransactItems")
                ? request.get("TransactItems")
                        .valueStream()
                        .map(action -> action.path("Update"))
                        .toList()
                : List.of(request);
        return IntStream.range(0, Math.min(actions.size(), difference.before().size()))
                .anyMatch(i -> difference.before().get(i).isEmpty() && onlyRemoves(actions.get(i)));
    }

    private static boolean onlyRemoves(JsonNode update) {
        return update.has("UpdateExpression")
                ? !update.get("UpdateExpression").asString().matches("(?i).*\\b(SET|ADD)\\b.*")
                : update.has("AttributeUpdates")
                        && update.get("AttributeUpdates")
                                .valueStream()
                                .allMatch(
                                        each -> each.path("Action").asString("").equals("DELETE"));
    }

    private static boolean missesTheAttributeOfNotContains(Difference difference) {
        if (difference.isOf("Query|Scan")) {
            return difference.sends("NOT_CONTAINS") && countOf(difference.ours()) < countOf(difference.theirs());
        }
        return difference.says(FALSE_CONDITION, ANYTHING)
                && difference
                        .request()
                        .path("Expected")
                        .propertyStream()
                        .anyMatch(condition -> condition.getValue().toString().contains("NOT_CONTAINS")
                                && !difference.before().get(0).path("Item").has(condition.getKey()));
    }

    /** The spelling of a number in ItemCollectionKey may differ in the same answer. */
    private static boolean isOnlyInAttributes(Difference difference) {
        return !difference.ours().path("Attributes").equals(difference.theirs().path("Attributes"))
                && difference.vanishes(result -> shortenCollectionKeys(((ObjectNode) result).without("Attributes")));
    }

    private static void shortenCollectionKeys(JsonNode result) {
        for (JsonNode key : result.findValues("ItemCollectionKey")) {
            if (key.get("pk") instanceof ObjectNode value && value.has("N")) {
                value.put(
                        "N",
                        new BigDecimal(value.get("N").asString())
                                .stripTrailingZeros()
                                .toPlainString());
            }
        }
    }

    private static int countOf(JsonNode result) {
        return result.findValues("Count").stream().mapToInt(JsonNode::asInt).sum();
    }
}
