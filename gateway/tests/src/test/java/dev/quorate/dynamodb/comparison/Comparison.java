package dev.quorate.dynamodb.comparison;

import static dev.quorate.dynamodb.comparison.RandomValues.object;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends the same seeded calls to a gateway and to the emulator, and compares the answers, and the items that each write leaves. */
public final class Comparison {
    private final Endpoint theirs;
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final Map<String, Integer> excused = new TreeMap<>();
    private final Map<RandomCalls.Target, JsonNode> items = new HashMap<>();

    public Comparison(Endpoint theirs) {
        this.theirs = theirs;
    }

    /** Fails with an example of each kind of difference that is not among the {@link KnownDifferences}. */
    public void run(Endpoint ours, long seed, int count) {
        Collection<Difference> unknown = unknownDifferences(ours, seed, count);
        assertThat(unknown.isEmpty())
                .withFailMessage(
                        () -> unknown.stream().map(Difference::toString).collect(joining("\n\n")))
                .isTrue();
    }

    Collection<Difference> unknownDifferences(Endpoint ours, long seed, int count) {
        RandomCalls calls = new RandomCalls(seed, "seed" + seed);
        List<ObjectNode> names = calls.creations().stream()
                .map(creation -> creation.retain("TableName"))
                .toList();
        for (Endpoint endpoint : List.of(ours, theirs)) {
            calls.creations().forEach(creation -> require(endpoint, "CreateTable", creation));
        }
        items.clear();
        Map<String, Difference> unknown = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            compare(calls.next(), ours).stream()
                    .flatMap(whole -> whole.parts().stream())
                    .forEach(difference -> KnownDifferences.reasonFor(difference)
                            .ifPresentOrElse(
                                    reason -> excused.merge(reason, 1, Integer::sum),
                                    () -> unknown.putIfAbsent(difference.kind(), difference)));
        }
        for (Endpoint endpoint : List.of(ours, theirs)) {
            names.forEach(name -> require(endpoint, "DeleteTable", name));
        }
        return unknown.values();
    }

    /** How often the gateway has given each operation each type of error, or success. */
    public Map<String, Integer> outcomes() {
        return outcomes;
    }

    /** How often each of the known differences has occurred, by its reason. */
    public Map<String, Integer> excused() {
        return excused;
    }

    private Optional<Difference> compare(RandomCalls.Call call, Endpoint ours) {
        List<JsonNode> before = call.targets().stream()
                .map(target -> items.getOrDefault(target, object()))
                .toList();
        ObjectNode ourResult = Results.of(call, ours);
        ObjectNode theirResult = Results.of(call, theirs);
        outcomes.merge(call.operation() + " " + ourResult.path("error").asString("succeeds"), 1, Integer::sum);
        Optional<Difference> found = ourResult.equals(theirResult)
                ? Optional.empty()
                : Optional.of(new Difference(call, call.body(), ourResult, theirResult, before));
        for (RandomCalls.Target target : call.targets()) {
            JsonNode ourItem = read(ours, target);
            // An error of the emulator may follow some writes of a batch.
            JsonNode theirItem = theirResult.has("error") && !call.operation().equals("BatchWriteItem")
                    ? items.getOrDefault(target, object())
                    : read(theirs, target);
            items.put(target, ourItem);
            if (!ourItem.equals(theirItem)) {
                found = found.or(() -> Optional.of(new Difference(call, call.body(), ourItem, theirItem, before)));
                overwrite(target, ourItem);
            }
        }
        return found;
    }

    /** So that one difference does not cause further ones. */
    private void overwrite(RandomCalls.Target target, JsonNode read) {
        ObjectNode request = object().put("TableName", target.table());
        if (read.has("Item")) {
            require(theirs, "PutItem", request.set("Item", read.get("Item")));
        } else {
            require(theirs, "DeleteItem", request.set("Key", target.key()));
        }
    }

    private static JsonNode read(Endpoint endpoint, RandomCalls.Target target) {
        return Results.sorted(
                require(
                        endpoint,
                        "GetItem",
                        object().put("TableName", target.table()).set("Key", target.key())),
                "");
    }

    private static JsonNode require(Endpoint endpoint, String operation, JsonNode body) {
        Answer answer = Results.send(endpoint, operation, body);
        assertThat(answer.error()).as("%s %s: %s", operation, body, answer).isEmpty();
        return answer.body();
    }
}
