package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Budget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Programs in all languages add items to the same carts, remove those of each other, and count their changes. Thread-safe. */
final class SharedCarts {
    private static final int CARTS = 50;
    private static final int ITEMS_OF_A_FULL_CART = 30;
    private static final String COUNTER = "changes";

    /** Acknowledged, and no removal was begun. */
    private final Set<String> added = ConcurrentHashMap.newKeySet();

    private final Set<String> removed = ConcurrentHashMap.newKeySet();
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger unknown = new AtomicInteger();
    private final AtomicInteger items = new AtomicInteger();
    private final AtomicInteger counted = new AtomicInteger();
    private final AtomicInteger perhapsCounted = new AtomicInteger();

    private final Budget budget = new Budget("shared carts");
    private final Map<SdkDriver, Program> programs = new ConcurrentHashMap<>();

    private record Program(String name, AtomicInteger acknowledged) {}

    void connect(String name, SdkDriver driver, Cluster cluster) {
        programs.put(driver, new Program(name, new AtomicInteger()));
        ask(driver, "connect", "seeds: ['" + cluster.seeds().replace(",", "', '") + "']");
    }

    /** Adds an item, and removes one if the cart is full. */
    void change(SdkDriver driver, Random random) {
        String cart = "cart" + random.nextInt(CARTS);
        String item = Integer.toString(items.incrementAndGet(), Character.MAX_RADIX);
        JsonObject result = update(driver, cart, "codec: set, add: ['" + item + "']");
        if (result.has("error")) {
            return;
        }
        added.add(cart + " " + item);
        programs.get(driver).acknowledged.incrementAndGet();
        List<JsonElement> content = result.getAsJsonArray("value").asList();
        String other = content.get(random.nextInt(content.size())).getAsString();
        if (random.nextInt(ITEMS_OF_A_FULL_CART) < content.size()
                && added.remove(cart + " " + other)
                && !update(driver, cart, "codec: set, remove: ['" + other + "']")
                        .has("error")) {
            removed.add(cart + " " + other);
        }
        if (random.nextInt(4) == 0) {
            (update(driver, COUNTER, "codec: counter, plus: 1").has("error") ? perhapsCounted : counted)
                    .incrementAndGet();
        }
    }

    private JsonObject update(SdkDriver driver, String key, String change) {
        JsonObject result = ask(driver, "update", "key: '" + key + "', " + change);
        String name = programs.get(driver).name;
        Repeats.chargeRepeated(result, budget, name);
        if (result.has("error")) {
            budget.chargeAndBackOff(name, result);
        }
        // A write of siblings stays at its node, so its outcome is unknown if that is killed.
        if (Situation.Line.hasUnknownOutcome(result)) {
            unknown.incrementAndGet();
        } else if (result.has("error")) {
            failures.add(key + ", " + change + ": " + result);
        }
        return result;
    }

    Budget budget() {
        return budget;
    }

    /** Waits until each program has added so many more items. */
    void awaitItems(int more) {
        Map<Program, Integer> goals = programs.values().stream()
                .collect(Collectors.toMap(program -> program, program -> program.acknowledged.get() + more));
        goals.forEach((program, goal) -> await("items of " + program.name)
                .until(() -> program.acknowledged.get() >= goal || budget.isExceeded()));
        budget.check();
    }

    /** Call when no change is under way, and all nodes are up. */
    void judge(SdkDriver reader) {
        Set<String> found = IntStream.range(0, CARTS)
                .mapToObj(cart -> "cart" + cart)
                .flatMap(cart -> Stream.of(read(reader, cart, "set"))
                        .filter(JsonElement::isJsonArray)
                        .flatMap(content -> content.getAsJsonArray().asList().stream())
                        .map(item -> cart + " " + item.getAsString()))
                .collect(Collectors.toSet());
        assertThat(added).as("acknowledged items").isNotEmpty().isSubsetOf(found);
        assertThat(removed).as("removed items").isNotEmpty().noneMatch(found::contains);
        assertThat(read(reader, COUNTER, "counter").getAsInt())
                .isBetween(counted.get(), counted.get() + perhapsCounted.get());
        assertThat(failures).as("failed updates").isEmpty();
    }

    private static JsonElement read(SdkDriver reader, String key, String codec) {
        JsonObject result = ask(reader, "get", "key: '" + key + "', consistency: all, codec: " + codec);
        assertThat(result.has("value")).as("%s", result).isTrue();
        return result.get("value");
    }

    private static JsonObject ask(SdkDriver driver, String op, String fields) {
        String step = "{op: " + op + ", client: carts, bucket: merged, timeout: 30000, " + fields + "}";
        try {
            return Repeats.whileStarved(
                    () -> driver.perform(JsonParser.parseString(step).getAsJsonObject()));
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    @Override
    public String toString() {
        return "%d items added, %d removed, %d kept, the counter at %d; %d updates failed, and %d had an unknown outcome"
                .formatted(items.get(), removed.size(), added.size(), counted.get(), failures.size(), unknown.get());
    }
}
