package dev.quorate.integration;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.Context;
import dev.quorate.sdk.MergedBucket;
import dev.quorate.sdk.MergedType;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Resolver;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The driver of the Java SDK, in the test's process. */
final class JavaDriver implements SdkDriver {
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();
    private static final HexFormat HEX = HexFormat.of();
    private static final Codec<String> JSON = Codec.of(
            text -> GSON.toJson(text).getBytes(StandardCharsets.UTF_8),
            bytes -> GSON.fromJson(new String(bytes, StandardCharsets.UTF_8), String.class));

    private final Map<String, QuorateClient.Builder> builders = new HashMap<>();
    private final Map<String, QuorateClient> clients = new HashMap<>();

    private record Step(JsonObject fields) {
        Optional<JsonElement> optional(String name) {
            return Optional.ofNullable(fields.get(name)).filter(value -> !value.isJsonNull());
        }

        String text(String name) {
            return optional(name).map(JsonElement::getAsString).orElse("");
        }

        List<String> texts(String name) {
            return optional(name).stream()
                    .flatMap(list -> list.getAsJsonArray().asList().stream())
                    .map(JsonElement::getAsString)
                    .toList();
        }

        @Nullable
        Duration millis(String name) {
            return optional(name)
                    .map(JsonElement::getAsLong)
                    .map(Duration::ofMillis)
                    .orElse(null);
        }

        ReadOptions reading() {
            return ReadOptions.DEFAULT.withConsistency(writing().consistency()).withTimeout(millis("timeout"));
        }

        WriteOptions writing() {
            String level = fields.has("consistency") ? text("consistency") : "default";
            return WriteOptions.DEFAULT
                    .withConsistency(Consistency.valueOf(level.toUpperCase(Locale.ROOT)))
                    .withTimeout(millis("timeout"))
                    .withExpireAfter(millis("ttl"))
                    .withKeepTtl(fields.has("keepTtl"))
                    .withIfAbsent(fields.has("ifAbsent"))
                    .withIfCurrent(fields.has("ifCurrent"));
        }

        Versioned<String> seen() {
            return Versioned.of(text("value"), Context.of(HEX.parseHex(text("context"))));
        }
    }

    @Override
    public JsonObject perform(JsonObject step) {
        Map<String, ?> result;
        try {
            result = perform(new Step(step));
        } catch (IllegalArgumentException unusable) {
            // The other SDKs refuse such settings when they connect.
            result = Map.of("error", QuorateException.Reason.CONNECT_FAILED, "message", unusable.toString());
        } catch (QuorateException failure) {
            result = Map.of(
                    "error", failure.reason(),
                    "unknown", failure.outcomeUnknown(),
                    "retryable", failure.retryable(),
                    "details", failure.details());
        }
        return GSON.toJsonTree(result).getAsJsonObject();
    }

    private Map<String, ?> perform(Step step) {
        if (step.text("op").equals("connect")) {
            return connect(step);
        }
        if (step.text("op").equals("race")) {
            return race(step);
        }
        QuorateClient client = client(step.text("client"));
        if (step.text("op").equals("close")) {
            client.close();
            return Map.of();
        }
        String name = step.text("bucket");
        return switch (step.text("codec")) {
            case "json" -> perform(step, client.bucket(name, JSON));
            case "latest" -> perform(step, client.bucket(name, JSON, Resolver.latest()));
            case "hex" -> perform(step, client.bucket(name, Codec.<String>of(HEX::parseHex, HEX::formatHex)));
            case "set" ->
                perform(step, client.bucket(name, MergedType.set()), items -> {
                    items.addAll(step.texts("add"));
                    step.texts("remove").forEach(items::remove);
                    return items;
                });
            case "map" ->
                perform(step, client.bucket(name, MergedType.map()), entries -> {
                    step.fields
                            .getAsJsonObject("assign")
                            .asMap()
                            .forEach((field, value) -> entries.compute(
                                    field, (same, old) -> value.isJsonNull() ? null : value.getAsString()));
                    return entries;
                });
            default ->
                perform(
                        step,
                        client.bucket(name, MergedType.counter()),
                        count -> count + Long.parseLong(step.text("plus")));
        };
    }

    private QuorateClient client(String client) {
        return clients.computeIfAbsent(client, name -> builders.get(name).build());
    }

    private Map<String, ?> race(Step step) {
        byte[] key = step.text("key").getBytes(StandardCharsets.UTF_8);
        List<CompletableFuture<Versioned<String>>> puts = step.texts("clients").stream()
                .map(name -> client(name).bucket(step.text("bucket"), JSON).putIfAbsentAsync(key, name, step.writing()))
                .toList();
        return Map.of("outcomes", puts.stream().map(JavaDriver::outcome).toList());
    }

    private static String outcome(CompletableFuture<Versioned<String>> put) {
        try {
            put.join();
            return "OK";
        } catch (CompletionException failed) {
            return failed.getCause() instanceof QuorateException known
                    ? known.reason().name()
                    : failed.toString();
        }
    }

    private Map<String, ?> connect(Step step) {
        QuorateClient.Builder builder = QuorateClient.builder().seeds(step.texts("seeds"));
        step.optional("ca").ifPresent(file -> builder.ca(Path.of(file.getAsString())));
        step.optional("token").ifPresent(token -> builder.token(token.getAsString()));
        step.optional("writer").ifPresent(writer -> builder.writer(writer.getAsString()));
        step.optional("datacenter").ifPresent(name -> builder.datacenter(name.getAsString()));
        builders.put(step.text("client"), builder);
        Optional.ofNullable(clients.remove(step.text("client"))).ifPresent(QuorateClient::close);
        return Map.of();
    }

    private static Map<String, ?> perform(Step step, Bucket<String> bucket) {
        String key = step.text("key");
        boolean hasContext = step.fields.has("context");
        return switch (step.text("op")) {
            case "get" -> value(bucket.get(key, step.reading()).valueOrNull());
            case "read" -> read(bucket.get(key, step.reading()));
            case "put" -> done(put(step, bucket, key));
            case "delete" ->
                done(hasContext ? bucket.delete(key, step.seen(), step.writing()) : bucket.delete(key, step.writing()));
            case "update" ->
                atOnce(
                        step,
                        () -> bucket.update(key, old -> changed(step, old), step.writing())
                                .valueOrNull());
            case "getMany" -> many(bucket.multiGet(step.texts("keys"), step.reading()));
            case "putMany" -> {
                Map<String, String> values = new TreeMap<>();
                step.fields
                        .getAsJsonObject("values")
                        .asMap()
                        .forEach((each, value) -> values.put(each, value.getAsString()));
                yield many(bucket.multiPut(values, step.writing()));
            }
            default -> {
                ScanOptions options =
                        ScanOptions.DEFAULT.withPrefix(step.text("prefix")).withTimeout(step.millis("timeout"));
                yield scanned(bucket.scan(options).stream()
                        .collect(Collectors.toMap(
                                ScanEntry::key, entry -> entry.versioned().value())));
            }
        };
    }

    private static <T> Map<String, ?> perform(Step step, MergedBucket<T> bucket, UnaryOperator<T> change) {
        String key = step.text("key");
        return switch (step.text("op")) {
            case "get" -> value(bucket.get(key, step.reading()).orElse(null));
            case "update" -> atOnce(step, () -> bucket.update(key, change, step.writing()));
            case "getMany" -> Map.of("values", bucket.multiGet(step.texts("keys")));
            case "scan" ->
                scanned(bucket.scan(step.text("prefix"))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
            default -> {
                bucket.delete(key);
                yield Map.of();
            }
        };
    }

    private static Versioned<String> put(Step step, Bucket<String> bucket, String key) {
        if (step.fields.has("context")) {
            return bucket.put(key, step.seen(), step.writing());
        }
        return step.fields.has("ifAbsent")
                ? bucket.putIfAbsent(key, step.text("value"), step.writing())
                : bucket.put(key, step.text("value"), step.writing());
    }

    private static @Nullable String changed(Step step, @Nullable String old) {
        return step.fields.has("append")
                ? (old == null ? "" : old) + step.text("append")
                : step.optional("to").map(JsonElement::getAsString).orElse(null);
    }

    private static Map<String, ?> read(Versioned<String> seen) {
        List<String> siblings = seen.siblings().stream()
                .sorted(Comparator.comparing(Sibling::updateTime))
                .map(Sibling::value)
                .toList();
        return Map.of(
                "siblings", siblings, "context", HEX.formatHex(seen.context().toBytes()));
    }

    private static Map<String, ?> atOnce(Step step, Supplier<@Nullable Object> update) {
        int times = step.optional("times").map(JsonElement::getAsInt).orElse(1);
        return IntStream.range(0, times)
                .parallel()
                .mapToObj(each -> value(update.get()))
                .toList()
                .get(0);
    }

    private static Map<String, ?> many(Map<String, Outcome<String>> outcomes) {
        Map<String, Object> values = new TreeMap<>();
        Map<String, Object> errors = new TreeMap<>();
        outcomes.forEach((key, outcome) -> outcome.match(
                answer -> answer.isPresent() ? values.put(key, answer.value()) : null,
                failure -> errors.put(key, failure.reason())));
        return errors.isEmpty() ? Map.of("values", values) : Map.of("errors", errors);
    }

    private static Map<String, ?> scanned(Map<String, ?> values) {
        return Map.of("values", values, "count", values.size());
    }

    private static Map<String, ?> value(@Nullable Object value) {
        return Collections.singletonMap("value", value);
    }

    private static Map<String, ?> done(Versioned<String> unused) {
        return Map.of();
    }

    @Override
    public void close() {
        clients.values().forEach(QuorateClient::close);
    }
}
