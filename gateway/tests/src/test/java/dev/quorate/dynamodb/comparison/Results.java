package dev.quorate.dynamodb.comparison;

import static dev.quorate.dynamodb.comparison.RandomValues.object;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends a call, and reduces its answers to what DynamoDB's API promises. The orders of sets, of scans and of equal keys of an index are no part of that. */
final class Results {
    private static final int MAX_PAGES = 100;
    private static final Set<String> UNORDERED = Set.of("SS", "NS", "BS", "ConsumedCapacity");

    /** DynamoDB's regions differ in whether a message has these words around it. */
    private static final Pattern ENVELOPE = Pattern.compile(
            "^1 validation error detected: |^One or more parameter values were invalid: |ExpressionAttributeValues contains invalid value: (One or more parameter values were invalid: )?| for key :\\w+$");

    private Results() {}

    static Answer send(Endpoint endpoint, String operation, JsonNode body) {
        return endpoint.call(operation, Answer.JSON.writeValueAsBytes(body));
    }

    /** A query or a scan is followed to its end, and a scan through all its segments. */
    static ObjectNode of(RandomCalls.Call call, Endpoint endpoint) {
        Answer first = send(endpoint, call.operation(), call.body());
        if (first.status() != 200) {
            return errorOf(first);
        }
        ObjectNode result = switch (call.operation()) {
            case "Query", "Scan" -> summaryOf(call, pagesOf(call, endpoint, first));
            default -> (ObjectNode) first.body();
        };
        return (ObjectNode) sorted(call.operation().startsWith("Batch") ? withSortedTables(result) : result, "");
    }

    private static ObjectNode errorOf(Answer answer) {
        ObjectNode error = object().put("status", answer.status())
                .put("error", answer.error())
                .put("message", bare(answer.message()));
        error.setAll(((ObjectNode) answer.body()).without(List.of("__type", "message", "Message")));
        error.path("CancellationReasons")
                .forEach(reason -> ((ObjectNode) reason)
                        .put("Message", bare(reason.path("Message").asString(""))));
        return (ObjectNode) sorted(error, "");
    }

    private static String bare(String message) {
        return ENVELOPE.matcher(ENVELOPE.matcher(message).replaceAll("")).replaceAll("");
    }

    private static List<JsonNode> pagesOf(RandomCalls.Call call, Endpoint endpoint, Answer first) {
        List<JsonNode> pages = new ArrayList<>();
        ObjectNode body = call.body().deepCopy();
        Answer answer = first;
        while (true) {
            assertThat(answer.error())
                    .as("a later page of %s: %s", body, answer)
                    .isEmpty();
            assertThat(pages.size()).as("the pages of %s", body).isLessThan(MAX_PAGES);
            pages.add(answer.body());
            int nextSegment = body.path("Segment").asInt(0) + 1;
            JsonNode position = answer.body().get("LastEvaluatedKey");
            // A page that does not get ahead shows as a difference.
            if (position != null && !position.equals(body.get("ExclusiveStartKey"))) {
                body.set("ExclusiveStartKey", position);
            } else if (nextSegment < body.path("TotalSegments").asInt(1)) {
                body.put("Segment", nextSegment).remove("ExclusiveStartKey");
            } else {
                return pages;
            }
            answer = send(endpoint, call.operation(), body);
        }
    }

    private static ObjectNode summaryOf(RandomCalls.Call call, List<JsonNode> pages) {
        ObjectNode summary = object();
        if (call.operation().equals("Query") && call.order().isEmpty()) {
            summary.putArray("pages").addAll(pages);
            return summary;
        }
        if (call.body().has("ExclusiveStartKey")) {
            // What follows a given key depends on the order.
            return summary;
        }
        List<JsonNode> items =
                pages.stream().flatMap(page -> page.path("Items").valueStream()).toList();
        summary.set("Items", ordered(items.stream()));
        summary.put(
                "Count",
                pages.stream().mapToInt(page -> page.get("Count").asInt()).sum());
        summary.put(
                "ScannedCount",
                pages.stream()
                        .mapToInt(page -> page.get("ScannedCount").asInt())
                        .sum());
        // Only the leading attributes that a projection has kept are in an order.
        for (JsonNode item : items) {
            call.order().stream()
                    .takeWhile(item::has)
                    .forEach(attribute -> summary.withArray("order").add(item.get(attribute)));
        }
        if (!call.body().has("Segment")) {
            for (JsonNode page : pages) {
                summary.withArray("pages")
                        .add(page.get("ScannedCount"))
                        .add(new TreeSet<>(page.path("LastEvaluatedKey").propertyNames()).toString());
            }
            if (pages.size() == 1 && pages.get(0).has("ConsumedCapacity")) {
                summary.set("ConsumedCapacity", pages.get(0).get("ConsumedCapacity"));
            }
        }
        return summary;
    }

    private static ObjectNode withSortedTables(ObjectNode answer) {
        for (String member : List.of("Responses", "ItemCollectionMetrics")) {
            answer.path(member)
                    .properties()
                    .forEach(table -> table.setValue(ordered(table.getValue().valueStream())));
        }
        return answer;
    }

    private static ArrayNode ordered(Stream<JsonNode> elements) {
        return Answer.JSON
                .createArrayNode()
                .addAll(elements.map(element -> sorted(element, ""))
                        .sorted(Comparator.comparing(JsonNode::toString))
                        .toList());
    }

    static JsonNode sorted(JsonNode node, String name) {
        if (node.isObject()) {
            ObjectNode copy = object();
            new TreeSet<>(node.propertyNames()).forEach(member -> copy.set(member, sorted(node.get(member), member)));
            return copy;
        }
        if (!node.isArray()) {
            return node;
        }
        return UNORDERED.contains(name)
                ? ordered(node.valueStream())
                : Answer.JSON
                        .createArrayNode()
                        .addAll(node.valueStream()
                                .map(element -> sorted(element, ""))
                                .toList());
    }
}
