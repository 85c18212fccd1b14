package dev.quorate.integration.sdk;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.quorate.integration.sdk.JavaDriver.Step;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Index;
import dev.quorate.sdk.IndexOptions;
import dev.quorate.sdk.IndexPage;
import dev.quorate.sdk.IndexQuery;
import dev.quorate.sdk.Operand;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** The steps of {@link JavaDriver} that name an index. They have a class of their own, since that driver also runs with SDKs that lack the handle. */
final class JavaIndexSteps {
    private final Step step;
    private final Index<String> index;
    private final List<Operand> equal;

    JavaIndexSteps(Step step, QuorateClient client) {
        this.step = step;
        this.index = client.bucket(step.text("bucket"), Codec.utf8()).index(step.text("index"));
        this.equal = step.optional("equal").map(JsonElement::getAsJsonArray).orElseGet(JsonArray::new).asList().stream()
                .map(JavaIndexSteps::operand)
                .toList();
    }

    Map<String, ?> perform() {
        IndexOptions options = options();
        return switch (step.text("op")) {
            case "query" -> {
                IndexQuery<String> query = index.query(equal, options);
                yield Map.of(
                        "keys",
                        keys(query.stream().toList()),
                        "again",
                        keys(query.stream().toList()));
            }
            case "page" -> page(options, step.text("cursor"));
            default ->
                Map.of(
                        "count",
                        JavaPartitionSteps.either(
                                step, () -> index.count(equal, options), () -> index.countAsync(equal, options)));
        };
    }

    private Map<String, ?> page(IndexOptions options, String cursor) {
        IndexPage<String> page = JavaPartitionSteps.either(
                step, () -> index.page(equal, options, cursor), () -> index.pageAsync(equal, options, cursor));
        Map<String, Object> result = new HashMap<>();
        result.put("keys", keys(page.entries()));
        result.put("json", JsonParser.parseString(JsonMapper.shared().writeValueAsString(page)));
        result.put("more", page.cursor() != null);
        if (page.cursor() != null) {
            result.put("cursor", page.cursor());
        }
        if (!page.entries().isEmpty() && !step.fields().has("keysOnly")) {
            result.put(
                    "version", Long.toString(page.entries().get(0).versioned().version()));
        }
        return result;
    }

    private IndexOptions options() {
        JsonObject range =
                step.optional("range").map(JsonElement::getAsJsonObject).orElseGet(JsonObject::new);
        IndexOptions options = IndexOptions.DEFAULT.withTimeout(step.millis("timeout"));
        if (step.fields().has("afterFirst")) {
            options = options.withAfter(
                    index.page(equal, options.withLimit(1), null).entries().get(0));
        }
        options = options.withReverse(step.fields().has("reverse"))
                .withKeysOnly(step.fields().has("keysOnly"))
                .withStartExclusive(range.has("startExclusive"))
                .withEndInclusive(range.has("endInclusive"));
        options = step.number("limit").map(options::withLimit).orElse(options);
        options = step.number("pageSize").map(options::withPageSize).orElse(options);
        options = range.has("prefix") ? options.withPrefix(range.get("prefix").getAsString()) : options;
        options = range.has("start") ? options.withStart(operand(range.get("start"))) : options;
        options = range.has("end") ? options.withEnd(operand(range.get("end"))) : options;
        JsonArray after = range.getAsJsonArray("after");
        return after == null
                ? options
                : options.withAfter(after.get(0).getAsString(), after.get(1).getAsString());
    }

    private static Operand operand(JsonElement given) {
        if (given instanceof JsonPrimitive plain) {
            if (plain.isBoolean()) {
                return Operand.of(plain.getAsBoolean());
            }
            return plain.isNumber() ? Operand.of(plain.getAsLong()) : Operand.of(plain.getAsString());
        }
        String text = given.getAsJsonArray().get(1).getAsString();
        return switch (given.getAsJsonArray().get(0).getAsString()) {
            case "bytes" -> Operand.of(HexFormat.of().parseHex(text));
            case "integer" -> Operand.of(new BigInteger(text));
            case "decimal" -> Operand.of(new BigDecimal(text));
            default -> Operand.of(Double.parseDouble(text));
        };
    }

    private static List<String> keys(List<ScanEntry<String>> entries) {
        return entries.stream().map(ScanEntry::key).toList();
    }
}
