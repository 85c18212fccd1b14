package dev.quorate.integration.sdk;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.Context;
import dev.quorate.sdk.Increment;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.LeaseOptions;
import dev.quorate.sdk.MapConflictException;
import dev.quorate.sdk.MergedBucket;
import dev.quorate.sdk.MergedType;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Report;
import dev.quorate.sdk.RequestListener;
import dev.quorate.sdk.Resolver;
import dev.quorate.sdk.Scan;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.ScanToken;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WatchEntry;
import dev.quorate.sdk.WatchOptions;
import dev.quorate.sdk.WatchPage;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The driver of the Java SDK, in the test's process. */
@SuppressWarnings("deprecation") // The suite also covers the sets and counters that clients merge.
final class JavaDriver implements SdkDriver {
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();
    private static final HexFormat HEX = HexFormat.of();
    private static final Codec<String> JSON = Codec.json(String.class);

    private final Map<String, QuorateClient.Builder> builders = new HashMap<>();
    private final Map<String, QuorateClient> clients = new HashMap<>();
    private final Map<String, Recording> listeners = new HashMap<>();
    private final Map<List<String>, Lease> leases = new HashMap<>();
    private final Map<List<String>, AtomicInteger> losses = new HashMap<>();

    private final Map<String, Iterable<? extends WatchPage<?>>> watches = new HashMap<>();
    private final Map<String, Iterator<? extends WatchPage<?>>> loops = new HashMap<>();

    private static final class Recording implements RequestListener {
        private final List<String> calls = new ArrayList<>();
        private int lastAttempts;

        @Override
        public synchronized void completed(
                Request request, Duration latency, int attempts, @Nullable QuorateException failure) {
            String operation = request.operation().name().toLowerCase(Locale.ROOT);
            calls.add(String.join(
                    " ",
                    operation,
                    request.bucket(),
                    request.key(),
                    failure == null ? "OK" : failure.reason().name()));
            lastAttempts = attempts;
        }

        synchronized Map<String, ?> heard() {
            return Map.of("calls", List.copyOf(calls), "attempts", lastAttempts);
        }
    }

    record Step(JsonObject fields) {
        Optional<JsonElement> optional(String name) {
            return Optional.ofNullable(fields.get(name)).filter(value -> !value.isJsonNull());
        }

        String text(String name) {
            return optional(name)
                    .map(value -> value.isJsonObject() ? value.toString() : value.getAsString())
                    .orElse("");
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

        Optional<Integer> number(String name) {
            return optional(name).map(JsonElement::getAsInt);
        }

        byte[] bytes(String name) {
            return fields.has("binaryKeys")
                    ? HEX.parseHex(text(name))
                    : text(name).getBytes(StandardCharsets.UTF_8);
        }

        String keyOf(ScanEntry<?> entry) {
            return fields.has("binaryKeys") ? HEX.formatHex(entry.keyBytes()) : entry.key();
        }

        String constant(String name) {
            return fields.has(name) ? text(name).toUpperCase(Locale.ROOT) : "DEFAULT";
        }

        ReadOptions reading() {
            return number("r")
                    .map(ReadOptions.DEFAULT::withR)
                    .orElse(ReadOptions.DEFAULT)
                    .withConsistency(Consistency.valueOf(constant("consistency")))
                    .withMode(Mode.valueOf(constant("mode")))
                    .withTouch(millis("touch"))
                    .withTimeout(millis("timeout"));
        }

        ScanOptions scanning() {
            ScanOptions options = number("r")
                    .map(ScanOptions.DEFAULT::withR)
                    .orElse(ScanOptions.DEFAULT)
                    .withPrefix(bytes("prefix"))
                    .withKeysOnly(fields.has("keysOnly"))
                    .withResumeAfter(fields.has("resume") ? ScanToken.parse(text("resume")) : ScanToken.START)
                    .withTimeout(millis("timeout"));
            return number("pageSize").map(options::withPageSize).orElse(options);
        }

        QueryOptions querying() {
            QueryOptions options = QueryOptions.DEFAULT
                    .withStart(bytes("start"))
                    .withAfter(bytes("after"))
                    .withReverse(fields.has("reverse"))
                    .withKeysOnly(fields.has("keysOnly"))
                    .withConsistency(Consistency.valueOf(constant("consistency")))
                    .withTimeout(millis("timeout"));
            options = fields.has("end") ? options.withEnd(bytes("end")) : options;
            options = number("r").map(options::withR).orElse(options);
            options = number("limit").map(options::withLimit).orElse(options);
            return number("pageSize").map(options::withPageSize).orElse(options);
        }

        WatchOptions watching() {
            WatchOptions options = WatchOptions.DEFAULT
                    .withPrefix(text("prefix"))
                    .withExisting(fields.has("existing"))
                    .withCursor(fields.has("cursor") ? text("cursor") : null)
                    .withTimeout(millis("timeout"));
            List<Integer> part = texts("part").stream().map(Integer::valueOf).toList();
            return part.isEmpty() ? options : options.withPart(part.get(0), part.get(1));
        }

        WriteOptions writing() {
            return number("w")
                    .map(WriteOptions.DEFAULT::withW)
                    .orElse(WriteOptions.DEFAULT)
                    .withConsistency(Consistency.valueOf(constant("consistency")))
                    .withMode(Mode.valueOf(constant("mode")))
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
            result = failure.reason() == QuorateException.Reason.CONFLICT
                    ? describeConflict(failure)
                    : describe(failure);
        }
        return GSON.toJsonTree(result).getAsJsonObject();
    }

    static Map<String, ?> describe(QuorateException failure) {
        return Map.of(
                "error", failure.reason(),
                "unknown", failure.outcomeUnknown(),
                "retryable", failure.retryable(),
                "details", failure.details(),
                "message", String.valueOf(failure.getMessage()));
    }

    private static Map<String, ?> describeConflict(QuorateException failure) {
        Map<String, Object> fields = new HashMap<>(describe(failure));
        // The SDK of a former release must not load the subclass, which its own exception does not permit.
        if (failure.getClass() != QuorateException.class) {
            MapConflictException conflict = (MapConflictException) failure;
            fields.put("maps", conflict.siblings());
            fields.put("context", HEX.formatHex(conflict.context().toBytes()));
        }
        return fields;
    }

    private Map<String, ?> perform(Step step) {
        String client = step.text("client");
        if (step.fields.has("partition") && !List.of("connect", "close").contains(step.text("op"))) {
            return JavaPartitionSteps.perform(step, client(client));
        }
        if (step.fields.has("index") && List.of("query", "page", "count").contains(step.text("op"))) {
            return new JavaIndexSteps(step, client(client)).perform();
        }
        return switch (step.text("op")) {
            case "connect" -> connect(step);
            case "race" -> race(step);
            case "transact", "transactGet", "transactFunction" ->
                new JavaTransactionSteps(step, client(client), key -> leases.get(List.of(client, key))).perform();
            case "lease", "held", "renew", "release" -> lease(step);
            case "page" -> page(step);
            case "heard" -> listeners.get(client).heard();
            case "rotateToken" -> {
                client(client).rotateToken(step.text("token"));
                yield Map.of();
            }
            case "close" -> {
                client(client).close();
                yield Map.of();
            }
            default -> perform(step, client(client));
        };
    }

    private Map<String, ?> perform(Step step, QuorateClient client) {
        String name = step.text("bucket");
        return switch (step.text("codec")) {
            case "json" -> perform(step, client.bucket(name, JSON));
            case "latest" -> perform(step, client.bucket(name, JSON, Resolver.latest()));
            case "text" -> perform(step, client.bucket(name, Codec.utf8()));
            case "hex" -> perform(step, client.bucket(name, Codec.<String>of(HEX::parseHex, HEX::formatHex)));
            case "set" ->
                perform(step, client.bucket(name, MergedType.set()), items -> {
                    items.addAll(step.texts("add"));
                    step.texts("remove").forEach(items::remove);
                    return items;
                });
            case "map" ->
                step.text("op").equals("put")
                        ? putMap(step, client.bucket(name, MergedType.map()))
                        : perform(step, client.bucket(name, MergedType.map()), entries -> {
                            step.fields
                                    .getAsJsonObject("assign")
                                    .asMap()
                                    .forEach((field, value) -> entries.compute(
                                            field, (same, old) -> value.isJsonNull() ? null : value.getAsString()));
                            return entries;
                        });
            case "counter" ->
                perform(
                        step,
                        client.bucket(name, MergedType.counter()),
                        count -> count + Long.parseLong(step.text("plus")));
            default -> perform(step, JavaJsonCodecs.bucket(client, name, step.text("codec")));
        };
    }

    private static Map<String, ?> putMap(Step step, MergedBucket<Map<String, String>> bucket) {
        Map<String, String> entries = new TreeMap<>();
        step.fields.getAsJsonObject("value").asMap().forEach((name, value) -> entries.put(name, value.getAsString()));
        bucket.put(step.bytes("key"), Versioned.of(entries, step.seen().context()), step.writing());
        return Map.of();
    }

    private QuorateClient client(String client) {
        return clients.computeIfAbsent(client, name -> builders.get(name).build());
    }

    private Map<String, ?> lease(Step step) {
        List<String> name = List.of(step.text("client"), step.text("key"));
        switch (step.text("op")) {
            case "lease" -> {
                Lease lease = take(step);
                AtomicInteger count = new AtomicInteger();
                if (step.fields.has("onLost")) {
                    Consumer<Object> counting = loss -> count.incrementAndGet();
                    lease.onLost(counting);
                }
                losses.put(name, count);
                leases.put(name, lease);
                return Map.of("fence", Long.toString(lease.fence()));
            }
            case "renew" -> leases.get(name).renew();
            case "release" -> leases.get(name).release();
            default -> {}
        }
        return Map.of(
                "held", leases.get(name).isHeld(), "losses", losses.get(name).get());
    }

    /** This driver also runs with the SDK of release 1.0, so only the steps that need later methods call them. */
    private Lease take(Step step) {
        Bucket<byte[]> bucket = client(step.text("client")).bucket(step.text("bucket"));
        Duration wait = Objects.requireNonNullElse(step.millis("wait"), Duration.ZERO);
        if (!step.fields.has("holder") && !step.fields.has("forever")) {
            return bucket.lease(step.bytes("key"), step.millis("ttl"), wait, step.millis("timeout"));
        }
        LeaseOptions options =
                LeaseOptions.DEFAULT.withHolder(step.text("holder")).withTimeout(step.millis("timeout"));
        return bucket.lease(
                step.bytes("key"),
                step.millis("ttl"),
                step.fields.has("forever") ? options.withUnlimitedWait() : options.withWait(wait));
    }

    private Map<String, ?> race(Step step) {
        byte[] key = step.bytes("key");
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
        step.optional("timeout").ifPresent(millis -> builder.requestTimeout(Duration.ofMillis(millis.getAsLong())));
        step.optional("ca").ifPresent(file -> builder.ca(Path.of(file.getAsString())));
        step.optional("token").ifPresent(token -> builder.token(token.getAsString()));
        step.optional("writer").ifPresent(writer -> builder.writer(writer.getAsString()));
        step.optional("datacenter").ifPresent(name -> builder.datacenter(name.getAsString()));
        step.optional("certificate").ifPresent(file -> builder.certificate(Path.of(file.getAsString())));
        if (step.fields.has("listener")) {
            Recording recording = new Recording();
            listeners.put(step.text("client"), recording);
            builder.listener(recording);
        }
        builders.put(step.text("client"), builder);
        Optional.ofNullable(clients.remove(step.text("client"))).ifPresent(QuorateClient::close);
        return Map.of();
    }

    private Map<String, ?> perform(Step step, Bucket<String> bucket) {
        if (step.text("op").equals("scan")) {
            return scan(step, bucket.scan(step.scanning()));
        }
        byte[] key = step.bytes("key");
        boolean hasContext = step.fields.has("context");
        return switch (step.text("op")) {
            case "get" -> value(bucket.get(key, step.reading()).valueOrNull());
            case "watch" ->
                watch(
                        step,
                        step.fields.has("async") ? asyncPages(bucket, step.watching()) : bucket.watch(step.watching()));
            case "query" ->
                listed(
                        step,
                        bucket.query(step.bytes("prefix"), step.querying()).stream()
                                .toList());
            case "deleteRange" ->
                Map.of(
                        "deleted",
                        step.fields.has("w")
                                ? bucket.deleteRange(step.bytes("prefix"), step.querying(), step.writing())
                                : bucket.deleteRange(step.bytes("prefix"), step.querying()));
            case "read" -> read(bucket.get(key, step.reading()));
            case "put" ->
                step.fields.has("times")
                        ? together(
                                Collections.nCopies(step.number("times").orElseThrow(), step.text("value")),
                                value -> bucket.putAsync(key, value, step.writing()))
                        : done(put(step, bucket, key));
            case "delete" ->
                done(hasContext ? bucket.delete(key, step.seen(), step.writing()) : bucket.delete(key, step.writing()));
            case "update" ->
                atOnce(
                        step,
                        () -> bucket.update(key, old -> changed(step, old), step.reading(), step.writing())
                                .valueOrNull());
            case "increment" -> {
                long amount = step.optional("by").map(JsonElement::getAsLong).orElse(1L);
                if (step.fields.has("withResult")) {
                    yield incrementWithResult(step, bucket, amount);
                }
                yield atOnce(step, () -> Long.toString(bucket.increment(key, amount, step.writing())));
            }
            case "add" ->
                step.fields.has("apart")
                        ? together(
                                step.texts("items"),
                                item -> bucket.updateSetAsync(key, List.of(item), List.of(), step.writing()))
                        : fieldsOf(bucket.updateSet(key, step.texts("items"), List.of(), step.writing()));
            case "remove" ->
                step.fields.has("apart")
                        ? together(
                                step.texts("items"),
                                item -> bucket.updateSetAsync(key, List.of(), List.of(item), step.writing()))
                        : fieldsOf(bucket.updateSet(key, List.of(), step.texts("items"), step.writing()));
            case "holder" ->
                Collections.singletonMap(
                        "holder", bucket.leaseHolder(key, step.reading()).orElse(null));
            case "members" -> Map.of("members", bucket.items(key, step.reading()));
            case "getMany" -> many(bucket.multiGet(step.texts("keys"), step.reading()));
            case "putMany" -> {
                Map<String, String> values = new TreeMap<>();
                step.fields
                        .getAsJsonObject("values")
                        .asMap()
                        .forEach((each, value) -> values.put(each, value.getAsString()));
                yield many(bucket.multiPut(values, step.writing()));
            }
            case "deleteMany" -> many(bucket.multiDelete(step.texts("keys"), step.writing()));
            default -> throw new UnsupportedOperationException(step.text("op"));
        };
    }

    private <T> Map<String, ?> perform(Step step, MergedBucket<T> bucket, UnaryOperator<T> change) {
        byte[] key = step.bytes("key");
        return switch (step.text("op")) {
            case "get" -> value(bucket.get(key, step.reading()).orElse(null));
            case "update" -> atOnce(step, () -> bucket.update(key, change, step.writing()));
            case "getMany" -> Map.of("values", bucket.multiGet(step.texts("keys"), step.reading()));
            case "watch" -> watch(step, bucket.watch(step.watching()));
            case "scan" ->
                scanned(bucket.scan(step.text("prefix"))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
            case "deleteRange" -> Map.of("deleted", bucket.deleteRange(step.text("prefix"), step.querying()));
            case "query" -> {
                Map<String, T> values = new LinkedHashMap<>();
                bucket.query(step.text("prefix"), step.querying())
                        .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
                yield scanned(values);
            }
            default -> {
                bucket.delete(key);
                yield Map.of();
            }
        };
    }

    private static Map<String, ?> incrementWithResult(Step step, Bucket<String> bucket, long amount) {
        WriteOptions options = step.writing().withEnsureTtl(step.fields.has("ensureTtl"));
        Increment increment = bucket.incrementWithResult(step.bytes("key"), amount, options);
        Map<String, @Nullable Object> result = new HashMap<>();
        result.put("value", Long.toString(increment.value()));
        result.put(
                "expiresIn",
                increment.expiresIn() == null ? null : increment.expiresIn().toMillis());
        result.put(
                "expiresAt",
                increment.expiresAt() == null
                        ? null
                        : Duration.between(Instant.now(), increment.expiresAt()).toMillis());
        return result;
    }

    private static Versioned<String> put(Step step, Bucket<String> bucket, byte[] key) {
        if (step.fields.has("context")) {
            return bucket.put(key, step.seen(), step.writing());
        }
        return step.fields.has("ifAbsent")
                ? bucket.putIfAbsent(key, step.text("value"), step.writing())
                : bucket.put(key, step.text("value"), step.writing());
    }

    private static @Nullable String changed(Step step, @Nullable String old) {
        if (step.fields.has("merge")) {
            JsonObject members = GSON.fromJson(old, JsonObject.class);
            step.fields.getAsJsonObject("merge").asMap().forEach(members::add);
            return members.toString();
        }
        return step.fields.has("append")
                ? (old == null ? "" : old) + step.text("append")
                : step.optional("to").map(JsonElement::getAsString).orElse(null);
    }

    private static Map<String, ?> read(Versioned<String> seen) {
        List<String> siblings = seen.siblings().stream()
                .sorted(Comparator.comparing(Sibling::updateTime))
                .map(Sibling::value)
                .toList();
        Map<String, Object> result = fieldsOf(seen.report());
        result.put("siblings", siblings);
        result.put("version", Long.toString(seen.version()));
        result.put("context", HEX.formatHex(seen.context().toBytes()));
        result.put(
                "expiresIn",
                seen.expiresAt()
                        .map(end -> Duration.between(Instant.now(), end).toMillis())
                        .orElse(null));
        return result;
    }

    private static Map<String, ?> scan(Step step, Scan<String> scan) {
        List<ScanEntry<String>> entries = scan.stream()
                .limit(step.number("limit").orElse(Integer.MAX_VALUE))
                .toList();
        Map<String, Object> result = listed(step, entries);
        result.put("position", scan.token().toString());
        if (step.fields.has("parts")) {
            result.put("parts", JavaPartitionSteps.partsOf(entries));
        }
        return result;
    }

    private static Map<String, Object> listed(Step step, List<ScanEntry<String>> entries) {
        Map<String, Object> result = new HashMap<>();
        result.put("keys", entries.stream().map(step::keyOf).toList());
        result.put("count", entries.size());
        if (!step.fields.has("keysOnly")) {
            result.put(
                    "values",
                    entries.stream()
                            .collect(Collectors.toMap(
                                    step::keyOf, entry -> entry.versioned().value())));
        }
        return result;
    }

    private Map<String, ?> watch(Step step, Iterable<? extends WatchPage<?>> pages) {
        watches.put(step.text("client"), pages);
        loops.put(step.text("client"), pages.iterator());
        return page(step);
    }

    private static Iterable<WatchPage<String>> asyncPages(Bucket<String> bucket, WatchOptions first) {
        AtomicReference<WatchOptions> next = new AtomicReference<>(first);
        Supplier<WatchPage<String>> pages = () -> {
            WatchPage<String> page = bucket.watchAsync(next.get()).join();
            next.set(first.withCursor(page.cursor()));
            return page;
        };
        return () -> Stream.generate(pages).iterator();
    }

    private Map<String, ?> page(Step step) {
        if (step.fields.has("newLoop")) {
            loops.put(step.text("client"), watches.get(step.text("client")).iterator());
        }
        WatchPage<?> page = loops.get(step.text("client")).next();
        Map<String, @Nullable Object> entries = new HashMap<>();
        for (WatchEntry<?> entry : page.entries()) {
            List<?> values =
                    entry.versioned().siblings().stream().map(Sibling::value).toList();
            entries.put(entry.key(), entry.isPresent() ? values : null);
        }
        return Map.of(
                "parts",
                step.fields.has("parts") ? JavaPartitionSteps.partsOf(page) : Map.of(),
                "entries",
                entries,
                "cursor",
                page.cursor(),
                "complete",
                page.isComplete(),
                "missing",
                page.missingNodes().size());
    }

    private Map<String, ?> atOnce(Step step, Supplier<@Nullable Object> update) {
        QuorateClient client = client(step.text("client"));
        int times = step.number("times").orElse(1);
        return IntStream.range(0, times)
                .parallel()
                .mapToObj(each -> {
                    if (each == times / 3 && step.fields.has("rotateTo")) {
                        client.rotateToken(step.text("rotateTo"));
                    }
                    return value(update.get());
                })
                .toList()
                .get(0);
    }

    /** Begins one call for each text, and then waits for all. */
    private static Map<String, ?> together(List<String> texts, Function<String, CompletableFuture<?>> call) {
        try {
            CompletableFuture.allOf(texts.stream().map(call).toArray(CompletableFuture[]::new))
                    .join();
            return Map.of();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof QuorateException known ? known : failed;
        }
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
        return Map.of("values", values, "keys", values.keySet(), "count", values.size());
    }

    private static Map<String, ?> value(@Nullable Object value) {
        return Collections.singletonMap("value", value);
    }

    private static Map<String, ?> done(Versioned<String> written) {
        Map<String, Object> result = fieldsOf(written.report());
        result.put("version", Long.toString(written.version()));
        result.put("written", HEX.formatHex(written.context().toBytes()));
        return result;
    }

    private static Map<String, Object> fieldsOf(Report report) {
        return new HashMap<>(Map.of(
                "required", report.required(),
                "acknowledgements", report.acknowledgements(),
                "strict", report.strict(),
                "overwrote", report.overwrote()));
    }

    @Override
    public void close() {
        clients.values().forEach(QuorateClient::close);
    }
}
