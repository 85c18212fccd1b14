package dev.quorate.integration.sdk;

import com.google.gson.JsonElement;
import dev.quorate.integration.sdk.JavaDriver.Step;
import dev.quorate.sdk.ActionOptions;
import dev.quorate.sdk.ActionResult;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.ItemValues;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The steps of the {@link JavaDriver} for transactions. Their values are texts. */
final class JavaTransactionSteps {
    private JavaTransactionSteps() {}

    static Map<String, ?> commit(Step step, QuorateClient client) {
        Transaction transaction = client.transaction().timeout(step.millis("timeout"));
        step.optional("requestId").map(JsonElement::getAsString).ifPresent(transaction::requestId);
        for (Step action : actionsOf(step)) {
            Item<String> item = itemOf(step, action, client);
            ActionOptions options = optionsOf(action);
            switch (action.text("op")) {
                case "put" -> transaction.put(item, action.text("value"), options);
                case "delete" -> transaction.delete(item, options);
                case "increment" -> transaction.increment(item, Long.parseLong(action.text("by")), options);
                default -> transaction.check(item, options);
            }
        }
        List<ActionResult> results = transaction.commit();
        return Map.of(
                "existed", results.stream().map(ActionResult::existed).toList(),
                "numbers",
                        results.stream()
                                .map(ActionResult::number)
                                .filter(Objects::nonNull)
                                .map(String::valueOf)
                                .toList(),
                "version", Long.toString(results.get(0).version()));
    }

    static Map<String, ?> get(Step step, QuorateClient client) {
        List<Item<String>> items = actionsOf(step).stream()
                .map(action -> itemOf(step, action, client))
                .toList();
        ItemValues seen = client.transactGet(items, step.millis("timeout"));
        return Map.of(
                "values",
                items.stream().map(item -> seen.get(item).valueOrNull()).toList(),
                "version",
                Long.toString(seen.get(items.get(0)).version()));
    }

    private static List<Step> actionsOf(Step step) {
        return step.fields().getAsJsonArray("actions").asList().stream()
                .map(action -> new Step(action.getAsJsonObject()))
                .toList();
    }

    private static Item<String> itemOf(Step step, Step action, QuorateClient client) {
        Bucket<String> bucket =
                client.bucket((action.fields().has("bucket") ? action : step).text("bucket"), Codec.utf8());
        return action.fields().has("partition")
                ? bucket.partition(action.text("partition"))
                        .item(JavaPartitionSteps.sortKey(action.fields().get("sortKey")))
                : bucket.item(action.text("key"));
    }

    private static ActionOptions optionsOf(Step action) {
        ActionOptions options = action.fields().has("ifAbsent")
                ? ActionOptions.ifAbsent()
                : action.fields().has("ifPresent")
                        ? ActionOptions.ifPresent()
                        : action.fields().has("ifVersion")
                                ? ActionOptions.ifVersion(Long.parseLong(action.text("ifVersion")))
                                : ActionOptions.DEFAULT;
        Duration ttl = action.millis("ttl");
        return ttl == null ? options : options.withTtl(ttl);
    }
}
