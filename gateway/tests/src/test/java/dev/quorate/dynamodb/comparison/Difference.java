package dev.quorate.dynamodb.comparison;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A call to which the gateway and the emulator react differently.
 *
 * @param request the call's body, or one action of it
 * @param ours the answer as {@link Results} reduces it; if both answers are the same, the item that the call has left
 * @param before the request's items before it, which both had
 */
record Difference(RandomCalls.Call call, JsonNode request, JsonNode ours, JsonNode theirs, List<JsonNode> before) {
    private static final int MAX_SHOWN_CHARS = 1500;

    /** Of two cancellations, one for each action whose reasons differ. */
    List<Difference> parts() {
        JsonNode ourReasons = ours.path("CancellationReasons");
        JsonNode theirReasons = theirs.path("CancellationReasons");
        if (ourReasons.isEmpty() || ourReasons.size() != theirReasons.size() || ourReasons.equals(theirReasons)) {
            return List.of(this);
        }
        return IntStream.range(0, ourReasons.size())
                .filter(i -> !ourReasons.get(i).equals(theirReasons.get(i)))
                .mapToObj(i -> new Difference(
                        call,
                        request.get("TransactItems").get(i),
                        resultOf(ourReasons.get(i)),
                        resultOf(theirReasons.get(i)),
                        before.stream().skip(i).limit(1).toList()))
                .toList();
    }

    private static JsonNode resultOf(JsonNode reason) {
        ObjectNode result = RandomValues.object();
        return reason.get("Code").asString().equals("None")
                ? result
                : result.put("error", reason.toString()).set("message", reason.get("Message"));
    }

    boolean hasMistake(String names) {
        return call.mistake().matches(names);
    }

    boolean hasSameError() {
        return ours.has("error") && ours.get("error").equals(theirs.get("error"));
    }

    boolean isOf(String operations) {
        return call.operation().matches(operations);
    }

    /** Whether the request's JSON has this text. */
    boolean sends(String pattern) {
        return Pattern.compile(pattern).matcher(request.toString()).find();
    }

    /** Whether the messages of both errors contain these patterns. That of a success is empty. */
    boolean says(String ourPattern, String theirPattern) {
        return says(ours, ourPattern) && says(theirs, theirPattern);
    }

    /** Whether the results are the same once both are changed in this way. */
    boolean vanishes(Consumer<JsonNode> change) {
        List<JsonNode> copies = List.of(ours.deepCopy(), theirs.deepCopy());
        copies.forEach(change);
        return copies.get(0).equals(copies.get(1));
    }

    /** Whether the results differ only in members of this name. */
    boolean isOnlyIn(String member) {
        return vanishes(result -> result.findParents(member).forEach(parent -> ((ObjectNode) parent).remove(member)));
    }

    /** Differences with the same kind probably have one cause. */
    String kind() {
        return (call.mistake() + "|" + messageOf(ours) + "|" + messageOf(theirs)
                        + (ours.has("error") || theirs.has("error")
                                ? ""
                                : call.operation() + firstDifference(ours, theirs)))
                .replaceAll("[0-9]+|: [^A-Z|][^|]*", "");
    }

    @Override
    public String toString() {
        return "%s with %s: %s%n  before: %s%n  at %s%n  gateway:  %s%n  emulator: %s"
                .formatted(
                        call.operation(),
                        call.mistake().isEmpty() ? "no mistake" : call.mistake(),
                        shown(request),
                        shown(before),
                        firstDifference(ours, theirs),
                        shown(ours),
                        shown(theirs));
    }

    private static String firstDifference(JsonNode first, JsonNode second) {
        for (String name : Stream.concat(first.propertyNames().stream(), second.propertyNames().stream())
                .toList()) {
            if (!first.path(name).equals(second.path(name))) {
                return "/" + name
                        + (name.matches("Item|Attributes") ? "" : firstDifference(first.path(name), second.path(name)));
            }
        }
        return "";
    }

    private static boolean says(JsonNode result, String pattern) {
        return Pattern.compile(pattern).matcher(messageOf(result)).find();
    }

    /** That of a cancellation is the messages of its reasons. */
    private static String messageOf(JsonNode result) {
        return result.has("CancellationReasons")
                ? String.join(" ", result.get("CancellationReasons").findValuesAsString("Message"))
                        .strip()
                : result.path("message").asString("");
    }

    private static String shown(Object json) {
        String text = json.toString().replaceAll("(long |AAAA){9,}+", "$1...");
        return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "...";
    }
}
