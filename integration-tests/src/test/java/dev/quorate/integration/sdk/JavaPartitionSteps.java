package dev.quorate.integration.sdk;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.quorate.integration.sdk.JavaDriver.Step;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Partition;
import dev.quorate.sdk.PartitionEntry;
import dev.quorate.sdk.PartitionOptions;
import dev.quorate.sdk.PartitionPage;
import dev.quorate.sdk.PartitionQuery;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.SortKey;
import dev.quorate.sdk.WatchPage;
import dev.quorate.sdk.WriteOptions;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** The steps of {@link JavaDriver} that name a partition key. They have a class of their own, since that driver also runs with SDKs that lack the handle. */
final class JavaPartitionSteps<T> {
    private final Step step;
    private final Partition<T> partition;
    private final Function<String, T> valueOf;

    private JavaPartitionSteps(Step step, QuorateClient client, Codec<T> codec, Function<String, T> valueOf) {
        this.step = step;
        this.partition = client.bucket(step.text("bucket"), codec).partition(step.text("partition"));
        this.valueOf = valueOf;
    }

    static Map<String, ?> perform(Step step, QuorateClient client) {
        return switch (step.text("codec")) {
            case "integer" -> new JavaPartitionSteps<>(step, client, Codec.integer(), Long::valueOf).perform();
            case "text" -> new JavaPartitionSteps<>(step, client, Codec.utf8(), text -> text).perform();
            default -> new JavaPartitionSteps<>(step, client, Codec.json(String.class), text -> text).perform();
        };
    }

    private Map<String, ?> perform() {
        WriteOptions writing = step.writing();
        return switch (step.text("op")) {
            case "query" -> {
                PartitionQuery<T> query = partition.query(options());
                yield Map.of("sortKeys", sortKeys(query.stream()), "again", sortKeys(query.stream()));
            }
            case "page" -> page();
            case "count" ->
                Map.of("count", either(() -> partition.count(options()), () -> partition.countAsync(options())));
            case "trim" -> {
                int keep = step.number("keep").orElseThrow();
                yield deleted(() -> partition.trim(keep, writing), () -> partition.trimAsync(keep, writing));
            }
            case "clear" -> deleted(() -> partition.clear(writing), () -> partition.clearAsync(writing));
            // NullArgumentsTest shows that a missing sort key is refused.
            default ->
                step.optional("sortKey")
                        .<Map<String, ?>>map(given -> perform(sortKey(given), writing))
                        .orElse(Map.of("error", QuorateException.Reason.REQUEST_INVALID));
        };
    }

    private Map<String, ?> perform(SortKey key, WriteOptions writing) {
        List<T> items = step.texts("items").stream().map(valueOf).toList();
        switch (step.text("op")) {
            case "get" -> {
                return Collections.singletonMap(
                        "value",
                        either(() -> partition.get(key, step.reading()), () -> partition.getAsync(key, step.reading()))
                                .valueOrNull());
            }
            case "put" -> {
                T value = valueOf.apply(step.text("value"));
                either(() -> partition.put(key, value, writing), () -> partition.putAsync(key, value, writing));
            }
            case "delete" -> either(() -> partition.delete(key, writing), () -> partition.deleteAsync(key, writing));
            case "update" -> {
                return Map.of(
                        "value",
                        partition
                                .update(key, old -> valueOf.apply(old + step.text("append")), writing)
                                .value());
            }
            case "increment" -> {
                long by = step.number("by").orElse(1);
                Long value = either(
                        () -> partition.increment(key, by, writing), () -> partition.incrementAsync(key, by, writing));
                return Map.of("value", value.toString());
            }
            case "add" -> partition.updateSet(key, items, List.of(), writing);
            case "remove" -> partition.updateSet(key, List.of(), items, writing);
            case "members" -> {
                return Map.of("members", partition.items(key, step.reading()));
            }
            case "deleteBefore" -> {
                return deleted(
                        () -> partition.deleteBefore(key, writing), () -> partition.deleteBeforeAsync(key, writing));
            }
            default -> throw new UnsupportedOperationException(step.text("op"));
        }
        return Map.of();
    }

    private Map<String, ?> page() {
        String cursor = step.text("cursor");
        PartitionPage<T> page =
                either(() -> partition.page(options(), cursor), () -> partition.pageAsync(options(), cursor));
        Map<String, Object> result = new HashMap<>();
        result.put("sortKeys", sortKeys(page.entries().stream()));
        result.put("json", JsonParser.parseString(JsonMapper.shared().writeValueAsString(page)));
        result.put("printed", page.entries().toString());
        result.put("more", page.cursor() != null);
        if (page.cursor() != null) {
            result.put("cursor", page.cursor());
        }
        return result;
    }

    private PartitionOptions options() {
        PartitionOptions options = PartitionOptions.DEFAULT
                .withReverse(step.fields().has("reverse"))
                .withKeysOnly(step.fields().has("keysOnly"))
                .withTimeout(step.millis("timeout"));
        options = step.number("limit").map(options::withLimit).orElse(options);
        options = step.number("pageSize").map(options::withPageSize).orElse(options);
        JsonObject range =
                step.optional("range").map(JsonElement::getAsJsonObject).orElseGet(JsonObject::new);
        options = range.has("prefix") ? options.withPrefix(range.get("prefix").getAsString()) : options;
        options = range.has("start") ? options.withStart(sortKey(range.get("start"))) : options;
        options = range.has("end") ? options.withEnd(sortKey(range.get("end"))) : options;
        return range.has("after") ? options.withAfter(sortKey(range.get("after"))) : options;
    }

    private Map<String, ?> deleted(Supplier<Long> blocking, Supplier<CompletableFuture<Long>> withFuture) {
        return Map.of("deleted", either(blocking, withFuture));
    }

    private <A> A either(Supplier<A> blocking, Supplier<CompletableFuture<A>> withFuture) {
        return either(step, blocking, withFuture);
    }

    static <A> A either(Step step, Supplier<A> blocking, Supplier<CompletableFuture<A>> withFuture) {
        try {
            return step.fields().has("async") ? withFuture.get().join() : blocking.get();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof QuorateException known ? known : failed;
        }
    }

    static SortKey sortKey(JsonElement given) {
        return given.getAsJsonPrimitive().isNumber() ? SortKey.of(given.getAsLong()) : SortKey.of(given.getAsString());
    }

    private List<JsonPrimitive> sortKeys(Stream<PartitionEntry<T>> entries) {
        return entries.map(entry -> toJson(entry.sortKey())).toList();
    }

    static JsonObject partsOf(List<ScanEntry<String>> entries) {
        JsonObject parts = new JsonObject();
        entries.forEach(entry -> parts.add(entry.key(), pair(entry.partitionKey(), entry.sortKey())));
        return parts;
    }

    static JsonObject partsOf(WatchPage<?> page) {
        JsonObject parts = new JsonObject();
        page.entries().forEach(entry -> parts.add(entry.key(), pair(entry.partitionKey(), entry.sortKey())));
        return parts;
    }

    private static JsonArray pair(Optional<String> partitionKey, Optional<SortKey> sortKey) {
        JsonArray pair = new JsonArray();
        pair.add(partitionKey.orElse(null));
        pair.add(sortKey.map(JavaPartitionSteps::toJson).orElse(null));
        return pair;
    }

    private static JsonPrimitive toJson(SortKey key) {
        return key.isNumber() ? new JsonPrimitive(key.number()) : new JsonPrimitive(key.toString());
    }
}
