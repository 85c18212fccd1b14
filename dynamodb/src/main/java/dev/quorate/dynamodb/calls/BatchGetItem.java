package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.expressions.Expressions;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import dev.quorate.dynamodb.tables.Names;
import dev.quorate.gateway.store.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** {@code BatchGetItem}. It leaves keys unprocessed only when its answer is full, and otherwise fails whole (DB11). */
final class BatchGetItem implements ItemCall {
    private static final int MAX_KEYS = 100;
    private static final int MAX_RUNNING_READS = 16;

    /** Of the items' JSON. */
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    /**
     * One entry of {@code RequestItems}.
     *
     * @param name as the request has it, which may be an ARN
     * @param first the position of its first get among those of all entries
     * @param settings writes its members other than the keys, with which unprocessed keys can be asked for again
     */
    private record Entry(String name, int first, int count, Json.Content settings) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<Get> gets = new ArrayList<>();
    private final Set<String> projectionParameters = new HashSet<>();
    private final ConsumedCapacity.Detail detail;

    private final CompletableFuture<Json.Content> answer = new CompletableFuture<>();
    private final Map<Integer, Get.Found> found = new HashMap<>();
    private List<Key> keys = List.of();
    private int started;
    private int running;
    private long answerBytes;
    private boolean isFull;
    private @Nullable Throwable failure;

    BatchGetItem(Parameters request, Exchange exchange) {
        Parameter requestItems = request.required("RequestItems");
        requestItems
                .map()
                .forEach((name, entry) -> entries.add(entry.structure(members -> readEntry(name, members, exchange))));
        if (entries.isEmpty()) {
            throw requestItems.violation("Member must have length greater than or equal to 1");
        }
        if (projectionParameters.size() > 1) {
            throw validation(
                    "Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {AttributesToGet} "
                            + "Expression parameters: {ProjectionExpression}");
        }
        detail = ConsumedCapacity.Detail.read(request);
    }

    private Entry readEntry(String name, Parameters members, Exchange exchange) {
        String table = Names.tableOfBatch(name);
        List<Parameter> listed = members.required("Keys").list(1, MAX_KEYS);
        int first = gets.size();
        if (first + listed.size() > MAX_KEYS) {
            throw validation("Too many items requested for the BatchGetItem call");
        }
        Expressions expressions = exchange.readExpressions(members, Expressions.Call.GET);
        if (expressions.projection() != null) {
            projectionParameters.add(expressions.projectionParameter());
        }
        boolean consistent = members.flag("ConsistentRead", false);
        listed.forEach(key -> gets.add(new Get(table, Keys.read(key), expressions.projection(), consistent)));
        return new Entry(name, first, listed.size(), settingsOf(members));
    }

    private static Json.Content settingsOf(Parameters members) {
        Optional<Boolean> consistent = members.optional("ConsistentRead").map(Parameter::flag);
        Optional<String> projection = members.optional("ProjectionExpression").map(Parameter::string);
        Map<String, String> names = new LinkedHashMap<>();
        members.optional("ExpressionAttributeNames")
                .ifPresent(all -> all.map().forEach((placeholder, name) -> names.put(placeholder, name.string())));
        Optional<String[]> attributes = members.optional("AttributesToGet")
                .map(all -> all.list().stream().map(Parameter::string).toArray(String[]::new));
        return json -> {
            consistent.ifPresent(flag -> json.writeBooleanProperty("ConsistentRead", flag));
            projection.ifPresent(text -> json.writeStringProperty("ProjectionExpression", text));
            Json.writeMember(
                    json,
                    "ExpressionAttributeNames",
                    names.isEmpty() ? null : Json.object(inner -> names.forEach(inner::writeStringProperty)));
            attributes.ifPresent(all -> json.writeName("AttributesToGet").writeArray(all, 0, all.length));
        };
    }

    @Override
    public CompletableFuture<Json.Content> run(Exchange exchange) {
        return exchange.tables(gets.stream().map(Get::table)).thenCompose(tables -> {
            keys = gets.stream()
                    .map(get -> get.keyIn(requireNonNull(tables.get(get.table())), exchange))
                    .toList();
            Keys.requireDistinct(keys);
            proceed(exchange);
            return answer;
        });
    }

    private void proceed(Exchange exchange) {
        while (!isFull && failure == null && started < gets.size() && running < MAX_RUNNING_READS) {
            int position = started++;
            running++;
            var unused = CompletableFuture.completedFuture(gets.get(position))
                    .thenCompose(get -> get.readAlone(keys.get(position), detail, exchange))
                    .thenAccept(item -> add(position, item, exchange))
                    .whenComplete((added, failed) -> readEnded(failed, exchange));
        }
        // Also a failure waits for the other reads, since the call's memory is given to others when it ends.
        if (running == 0 && failure == null) {
            answer.complete(Json.object(this::writeAnswer));
        } else if (running == 0) {
            answer.completeExceptionally(failure);
        }
    }

    private void readEnded(@Nullable Throwable failed, Exchange exchange) {
        running--;
        if (failed != null && failure == null) {
            failure = failed;
            found.clear();
        }
        proceed(exchange);
    }

    private void add(int position, Get.Found item, Exchange exchange) {
        if (failure != null) {
            return;
        }
        int bytes = StoredItem.lengthOf(item.item());
        if (answerBytes + bytes > MAX_ANSWER_BYTES) {
            isFull = true;
        } else {
            exchange.holdAnswer(bytes);
            answerBytes += bytes;
            found.put(position, item);
        }
    }

    private void writeAnswer(JsonGenerator json) {
        json.writeObjectPropertyStart("Responses");
        for (Entry entry : entries) {
            List<StoredItem> items = positionsOf(entry)
                    .map(found::get)
                    .filter(Objects::nonNull)
                    .map(Get.Found::item)
                    .filter(Objects::nonNull)
                    .toList();
            Json.writeMember(json, entry.name, Json.list(items));
        }
        json.writeEndObject();
        json.writeObjectPropertyStart("UnprocessedKeys");
        for (Entry entry : entries) {
            List<Item> left = positionsOf(entry)
                    .filter(position -> !found.containsKey(position))
                    .map(position -> gets.get(position).key())
                    .toList();
            if (!left.isEmpty()) {
                json.writeObjectPropertyStart(entry.name);
                Json.writeMember(json, "Keys", Json.list(left));
                entry.settings.writeTo(json);
                json.writeEndObject();
            }
        }
        json.writeEndObject();
        List<ConsumedCapacity> parts = found.values().stream()
                .map(Get.Found::capacity)
                .filter(Objects::nonNull)
                .toList();
        Json.writeMember(json, "ConsumedCapacity", ConsumedCapacity.answer(parts, detail, ConsumedCapacity.Form.PLAIN));
    }

    private static Stream<Integer> positionsOf(Entry entry) {
        return IntStream.range(entry.first, entry.first + entry.count).boxed();
    }
}
