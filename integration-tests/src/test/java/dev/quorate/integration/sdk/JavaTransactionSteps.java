package dev.quorate.integration.sdk;

import com.google.gson.JsonElement;
import dev.quorate.integration.sdk.JavaDriver.Step;
import dev.quorate.sdk.ActionOptions;
import dev.quorate.sdk.ActionResult;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.ItemValues;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Transaction;
import dev.quorate.sdk.TransactionScope;
import dev.quorate.sdk.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** One step of the {@link JavaDriver} for transactions. Its values are texts, unless the codec is {@code order}. */
final class JavaTransactionSteps {
    private static final class ScriptedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Step step;
    private final QuorateClient client;
    private final Function<String, Lease> leases;
    private final AtomicInteger runs = new AtomicInteger();
    private final Map<String, Object> result = new HashMap<>();

    /** @param leases those of the client, by key */
    JavaTransactionSteps(Step step, QuorateClient client, Function<String, Lease> leases) {
        this.step = step;
        this.client = client;
        this.leases = leases;
    }

    Map<String, ?> perform() {
        try {
            switch (step.text("op")) {
                case "transact" -> commit();
                case "transactGet" -> get();
                default -> result.put("values", transact());
            }
        } catch (ScriptedException own) {
            result.put("raised", true);
        } catch (QuorateException failure) {
            result.putAll(JavaDriver.describe(failure));
            result.put("key", failure.key().orElse(null));
            result.put("requestId", failure.requestId().orElse(null));
            result.put(
                    "failed",
                    failure.failed().stream()
                            .map(each -> List.<Object>of(each.index(), each.bucket(), each.key(), each.condition()))
                            .toList());
        }
        result.put("runs", runs.get());
        return result;
    }

    private void commit() {
        Transaction transaction = client.transaction().timeout(step.millis("timeout"));
        step.optional("requestId").map(JsonElement::getAsString).ifPresent(transaction::requestId);
        for (Step action : actions()) {
            Item<String> item = itemOf(action);
            ActionOptions options = optionsOf(action);
            switch (action.text("op")) {
                case "put" -> transaction.put(item, action.text("value"), options);
                case "delete" -> transaction.delete(item, options);
                case "increment" -> transaction.increment(item, number(action, "by"), options);
                case "whileHeld" -> transaction.whileHeld(leases.apply(action.text("key")));
                default -> transaction.check(item, options);
            }
        }
        List<ActionResult> results = transaction.commit();
        result.put("existed", results.stream().map(ActionResult::existed).toList());
        result.put(
                "numbers",
                results.stream()
                        .map(ActionResult::number)
                        .filter(Objects::nonNull)
                        .map(String::valueOf)
                        .toList());
        results.stream().findFirst().ifPresent(first -> result.put("version", Long.toString(first.version())));
    }

    private void get() {
        List<Item<String>> items = actions().stream().map(this::itemOf).toList();
        ItemValues seen = client.transactGet(items, step.millis("timeout"));
        result.put(
                "values",
                items.stream().map(item -> seen.get(item).valueOrNull()).toList());
        items.stream()
                .findFirst()
                .ifPresent(first ->
                        result.put("version", Long.toString(seen.get(first).version())));
    }

    private List<String> transact() {
        if (!step.fields().has("async")) {
            return client.transact(this::runScript, step.millis("timeout"));
        }
        try {
            // The script blocks, which it must not do on the client's loop.
            return client.transactAsync(
                            scope -> CompletableFuture.supplyAsync(
                                    () -> runScript(scope), task -> new Thread(task, "script").start()),
                            step.millis("timeout"))
                    .join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private List<String> runScript(TransactionScope scope) {
        int run = runs.incrementAndGet();
        List<String> values = new ArrayList<>();
        for (Step action : actions()) {
            if (action.number("run").orElse(run) != run) {
                continue;
            }
            Item<String> item = itemOf(action);
            switch (action.text("op")) {
                case "get" -> values.add(scope.get(item).orElse(null));
                case "put" -> scope.put(item, action.text("value"), optionsOf(action));
                case "delete" -> scope.delete(item);
                case "increment" -> scope.increment(item, number(action, "by"), optionsOf(action));
                case "whileHeld" -> scope.whileHeld(leases.apply(action.text("key")));
                case "disturb" ->
                    bucketOf(action)
                            .put(
                                    item.key(),
                                    action.text("value"),
                                    WriteOptions.DEFAULT.withTimeout(step.millis("timeout")));
                default -> throw new ScriptedException();
            }
        }
        return values;
    }

    private List<Step> actions() {
        return step.fields().getAsJsonArray("actions").asList().stream()
                .map(action -> new Step(action.getAsJsonObject()))
                .toList();
    }

    private Bucket<String> bucketOf(Step action) {
        String name = (action.fields().has("bucket") ? action : step).text("bucket");
        return step.text("codec").equals("order")
                ? JavaJsonCodecs.bucket(client, name, "order")
                : client.bucket(name, Codec.utf8());
    }

    private Item<String> itemOf(Step action) {
        return action.fields().has("partition")
                ? bucketOf(action)
                        .partition(action.text("partition"))
                        .item(JavaPartitionSteps.sortKey(action.fields().get("sortKey")))
                : bucketOf(action).item(action.text("key"));
    }

    private ActionOptions optionsOf(Step action) {
        ActionOptions options = conditionOf(action);
        Duration ttl = action.millis("ttl");
        options = ttl == null ? options : options.withTtl(ttl);
        options = action.fields().has("keepTtl") ? options.withKeepTtl(true) : options;
        options = action.fields().has("atLeast") ? options.withAtLeast(number(action, "atLeast")) : options;
        return action.fields().has("atMost") ? options.withAtMost(number(action, "atMost")) : options;
    }

    private ActionOptions conditionOf(Step action) {
        if (action.fields().has("ifAbsent")) {
            return ActionOptions.ifAbsent();
        }
        if (action.fields().has("ifPresent")) {
            return ActionOptions.ifPresent();
        }
        if (action.fields().has("ifValue")) {
            return ActionOptions.ifValue(bucketOf(action), action.text("ifValue"));
        }
        return action.fields().has("ifVersion")
                ? ActionOptions.ifVersion(number(action, "ifVersion"))
                : ActionOptions.DEFAULT;
    }

    private static long number(Step action, String name) {
        return Long.parseLong(action.text(name));
    }
}
