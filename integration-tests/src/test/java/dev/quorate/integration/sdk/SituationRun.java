package dev.quorate.integration.sdk;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.sdk.Situation.Line;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One SDK in one situation, with keys, clients and a relay of its own. */
final class SituationRun implements AutoCloseable {
    private static final AtomicInteger RUNS = new AtomicInteger();
    /** Fair, so that a step that is repeated goes behind those that wait. */
    private static final Lock LARGE_STEPS = new ReentrantLock(true);

    private static final int LARGE_BATCH_KEYS = 200;
    private static final int MOST_STALLS = 3;
    /** Rivals pause for at most 600 ms in all between their five tries. Such pauses do not part them if the calls take much longer. */
    private static final int SLOW_DRAW_MILLIS = 1500;

    /** Twice the time for which SDKs trust a connection, since a client may read its last pong late. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private static final Pattern REPEAT = Pattern.compile("%REPEAT\\((\\w+),(\\d+)\\)");
    private static final Pattern HEX = Pattern.compile("%HEX\\(([^)]*)\\)");
    private static final Pattern KEY_AT = Pattern.compile("%KEY\\((\\w+),(\\d+)\\)");

    /** A busy machine must not look like a fault, so calls get the longest timeout that SDKs allow. Steps about time name their own. */
    private static final String DEFAULTS = "{client: a, bucket: default, codec: json, key: '$k', timeout: 30000}";

    private final String sdk;
    private final SdkDriver driver;
    private final SdkDriver java = new JavaDriver();
    private final Cluster cluster;
    private final Relay relay = new Relay();
    private final Map<String, String> placeholders;
    private final Set<String> clients = new HashSet<>();
    private final Set<String> clientsOfTheRelay = new HashSet<>();
    private final Set<String> scanned = new HashSet<>();
    private final JsonObject copy = new JsonObject();
    private final JsonObject watchedParts = new JsonObject();
    private final List<Balancer> gateways = new ArrayList<>();
    private JsonObject used = new JsonObject();
    private long lastVersion;
    private int calledKeys;
    private @Nullable Owners owners;
    private @Nullable Balancer balancer;
    private @Nullable String failure;

    /** @param placeholders texts of the steps, such as {@code %TOKEN}, and what they stand for */
    SituationRun(String sdk, SdkDriver driver, Cluster cluster, Map<String, String> placeholders) {
        this.sdk = sdk;
        this.driver = driver;
        this.cluster = cluster;
        this.placeholders = new TreeMap<>(placeholders);
        String run = "run" + RUNS.incrementAndGet();
        this.placeholders.put("$", run + "/");
        this.placeholders.put("%RUN", run);
        this.placeholders.put("%OLDEST_LEVEL", Integer.toString(Feature.OLDEST_LEVEL));
        this.placeholders.put("%LOWER_LEVEL", Integer.toString(Feature.OLDEST_LEVEL - 1));
    }

    /** The first step with a wrong result; later ones were left out. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    void perform(Line written) {
        if (failure != null) {
            return;
        }
        Line line = new Line(filledIn(written.text()));
        try {
            JsonObject result = lastResultOf(line);
            if (!line.accepts(result)) {
                // The large fields last, where they are cut off.
                for (String large : List.of("attempts", "sortedAttempts", "aged", "values")) {
                    Optional.ofNullable(result.remove(large)).ifPresent(field -> result.add(large, field));
                }
                failure = String.format("%s%n    gave %.1000s", written.text(), result);
            }
        } catch (IOException | UncheckedIOException ended) {
            failure = written.text() + "\n    " + ended.getMessage();
        }
    }

    private JsonObject lastResultOf(Line line) throws IOException {
        boolean eventually = line.fields().has("eventually");
        AtomicInteger stalls = new AtomicInteger();
        return Repeats.until(
                result -> line.accepts(result)
                        || !(eventually
                                || (isLeftOpenByAStall(line, result) && stalls.incrementAndGet() <= MOST_STALLS)),
                () -> resultOf(line));
    }

    /** A stall can leave the outcome of any write unknown. Without the relay, a step that does no harm twice is then made again. */
    private boolean isLeftOpenByAStall(Line line, JsonObject result) {
        if (!Line.hasUnknownOutcome(result) || !result.has("millis")) {
            return false;
        }
        JsonObject step = stepOf(line.fields());
        String reason = result.get("error").getAsString();
        // A call that has used up the longest timeout may have waited for a frozen node, which it should have left.
        return !clientsOfTheRelay.contains(step.get("client").getAsString())
                && line.isHarmlessTwice(step)
                && mayFollowAStall(reason)
                && !reason.equals("DEADLINE")
                && result.get("millis").getAsLong() >= SlowAttempts.PATIENCE_OF_SDKS.toMillis();
    }

    private String filledIn(String text) {
        for (Map.Entry<String, String> each : placeholders.entrySet()) {
            text = text.replace(each.getKey(), each.getValue());
        }
        text = KEY_AT.matcher(text).replaceAll(each -> keyAt(each.group(2), each.group(1), "at"));
        text = HEX.matcher(text)
                .replaceAll(each -> HexFormat.of().formatHex(each.group(1).getBytes(StandardCharsets.UTF_8)));
        return REPEAT.matcher(text).replaceAll(each -> each.group(1).repeat(Integer.parseInt(each.group(2))));
    }

    private String keyAt(String node, String bucket, String name) {
        if (owners == null) {
            owners = Owners.askedOf(cluster.node(1));
        }
        return owners.keyAt("n" + node, bucket, placeholders.get("$") + name + "-");
    }

    private RelayPort portOf(JsonElement node) {
        return relay.portOf(cluster.node(node.getAsInt()).clientAddress());
    }

    private void balance(RelayPort port) throws IOException {
        if (balancer == null) {
            balancer = new Balancer(port.number());
            gateways.add(balancer);
            placeholders.put("%BALANCER", balancer.address());
        }
        balancer.leadTo(port.number());
    }

    /** Makes each kind of call on keys whose first owner is the node, and then on any keys. */
    private JsonObject calls(String node) throws IOException {
        EveryKindOfCall calls = new EveryKindOfCall(this::ask);
        calls.make(bucket -> keyAt(node, bucket, "call" + calledKeys++));
        calls.make(bucket -> filledIn("$call" + calledKeys++));
        return calls.result();
    }

    /** Clients avoid a node whose connection is still opening. This reads linearizable keys, which all SDKs send to their first owners, until each node gets one. */
    private JsonObject warm(JsonObject fields) throws IOException {
        JsonArray keys = new JsonArray();
        cluster.nodes().forEach(node -> keys.add(keyAt(Integer.toString(node.number()), "names", "warm")));
        fields.add("keys", keys);
        fields.addProperty("bucket", "names");
        fields.addProperty("watched", true);
        fields.addProperty("eventually", true);
        Line line = new Line("getMany " + fields + " -> {nodes: " + keys.size() + "}");
        JsonObject result = lastResultOf(line);
        if (!line.accepts(result)) {
            result.addProperty("error", "the client does not use all nodes");
        }
        return result;
    }

    private JsonObject resultOf(Line line) throws IOException {
        JsonObject fields = line.fields();
        switch (line.op()) {
            case "relay" -> relay.plan(fields);
            case "level" -> relay.pretendLevel(fields.get("level").getAsInt());
            case "use" -> used = fields;
            case "unlist" -> relay.unlist(fields.get("bucket").getAsString(), fields.has("predecessor"));
            case "reverse" -> relay.reverseOwners();
            case "hide" -> relay.hideNodes();
            case "pass" -> relay.pass(fields);
            case "share" ->
                portOf(fields.get("node")).announce(fields.get("share").getAsInt());
            case "mend" -> relay.mend();
            case "deliver" -> {
                JsonObject result = new JsonObject();
                JsonArray outcomes = new JsonArray();
                relay.deliverLate().forEach(outcomes::add);
                result.add("outcomes", outcomes);
                return result;
            }
            case "balance" -> balance(portOf(fields.get("node")));
            case "freeze" -> portOf(fields.get("node")).suffer(Relay.Fault.FREEZE);
            // The silence is the fault, and the drivers' clocks cannot be moved.
            case "idle" -> await().pollDelay(SILENCE).until(() -> true);
            case "nat" -> openGateways(null);
            case "line" -> {
                SlowLine slow = new SlowLine(
                        fields.get("bytesPerSecond").getAsLong(),
                        Duration.ofMillis(fields.get("roundTrip").getAsLong()));
                relay.standBehind(slow);
                openGateways(slow);
            }
            case "forget" -> {
                var how = Balancer.Forgetting.valueOf(fields.get("then").getAsString());
                gateways.forEach(gateway -> gateway.forget(how));
            }
            case "calls" -> {
                return calls(fields.get("node").getAsString());
            }
            case "race" -> {
                return race(fields);
            }
            case "follow" -> {
                return follow(fields);
            }
            case "warm" -> {
                return warm(fields);
            }
            case "seen" -> {
                return relay.seen();
            }
            default -> {
                return ask(line.op(), fields);
            }
        }
        return new JsonObject();
    }

    private void openGateways(@Nullable SlowLine line) throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            gateways.add(relay.portOf(node.clientAddress()).openGateway(line));
        }
    }

    /**
     * Lets the clients race for one new key after the other. A key must end with the value of its one winner, or with none if all were refused. A round in
     * which a starved node has failed a call must not have two winners either. Another round takes its place, for at most as many again.
     */
    private JsonObject race(JsonObject fields) throws IOException {
        JsonArray wrong = new JsonArray();
        int won = 0;
        int rounds = fields.get("rounds").getAsInt();
        int starved = 0;
        for (int round = 0; round < rounds + starved; round++) {
            JsonObject key = new JsonObject();
            key.addProperty("key", filledIn("$race" + round));
            fields.add("key", key.get("key"));
            JsonObject raced = ask("race", fields);
            JsonArray outcomes = raced.getAsJsonArray("outcomes");
            JsonArray winners = new JsonArray();
            List<String> failures = new ArrayList<>();
            for (int racer = 0; racer < outcomes.size(); racer++) {
                String outcome = outcomes.get(racer).getAsString();
                if (outcome.equals("OK")) {
                    winners.add(fields.getAsJsonArray("clients").get(racer));
                } else if (!outcome.equals("PRECONDITION_FAILED")) {
                    failures.add(outcome);
                }
            }
            if (!failures.isEmpty()
                    && failures.stream().allMatch(SituationRun::mayFollowAStall)
                    && winners.size() <= 1
                    && starved < rounds) {
                starved++;
                continue;
            }
            failures.forEach(wrong::add);
            JsonArray siblings = ask("read", key).getAsJsonArray("siblings");
            if (winners.size() > 1 || !winners.equals(siblings)) {
                wrong.add(outcomes + " left " + siblings);
            }
            won += winners.size();
            if (winners.isEmpty()
                    && fields.has("slowDraws")
                    && raced.get("millis").getAsLong() >= SLOW_DRAW_MILLIS
                    && starved < rounds) {
                starved++;
            }
        }
        JsonObject result = new JsonObject();
        result.addProperty("won", won);
        result.add("wrong", wrong);
        return result;
    }

    /** An SDK repeats a linearizable write that has waited for half a second. If a rival has won meanwhile, the owners cannot tell what became of it. */
    private static boolean mayFollowAStall(String reason) {
        return Starvation.explainsReason(reason) || reason.equals("OUTCOME_UNKNOWN");
    }

    private JsonObject stepOf(JsonObject fields) {
        JsonObject step = JsonParser.parseString(filledIn(DEFAULTS)).getAsJsonObject();
        used.asMap().forEach(step::add);
        fields.asMap().forEach(step::add);
        return step;
    }

    private JsonObject ask(String op, JsonObject fields) throws IOException {
        JsonObject step = stepOf(fields);
        step.addProperty("op", op);
        String client = step.get("client").getAsString();
        if (op.equals("connect")) {
            clients.add(client);
            if (fields.has("watched") || balancer != null) {
                clientsOfTheRelay.add(client);
            }
            step.add("seeds", fields.has("seeds") ? fields.get("seeds") : seeds(fields));
        } else if (!clients.contains(client)) {
            ask("connect", JsonParser.parseString("{client: " + client + "}").getAsJsonObject());
        }
        expand(step);
        SdkDriver performer = client.equals("java") ? java : driver;
        // The relay hides a starved node by itself, and its own refusals must show. Of several calls, some may have
        // succeeded.
        boolean once = clientsOfTheRelay.contains(client) || step.has("times") || step.has("apart");
        JsonObject result =
                once ? inTurnIfLarge(performer, step) : Repeats.whileStarved(() -> inTurnIfLarge(performer, step));
        remember(result);
        compareVersion(result);
        if (result.has("entries")) {
            applyToCopy(result);
        }
        if (result.has("keys")) {
            result.getAsJsonArray("keys").forEach(key -> scanned.add(key.getAsString()));
            result.addProperty("scanned", scanned.size());
        }
        if (result.has("values") && result.get("values").isJsonObject()) {
            result.addProperty("size", result.getAsJsonObject("values").size());
        }
        if (fields.has("watched") && !op.equals("connect")) {
            relay.seen().asMap().forEach(result::add);
            if (relay.hasLine() && carriesMuch(step)) {
                System.out.printf(
                        "%s, %s: %s ms, %s bytes sent, %s received%n",
                        sdk, op, result.get("millis"), result.get("bytesSent"), result.get("bytesReceived"));
            }
        }
        return result;
    }

    /**
     * A slow machine would need longer for the large batches of all drivers at once than a call may take. The same holds for the megabytes that pass a slow
     * line: the nodes would be late, and SDKs rightly send a call again then.
     */
    private JsonObject inTurnIfLarge(SdkDriver performer, JsonObject step) throws IOException {
        boolean isLarge = relay.hasLine()
                ? carriesMuch(step)
                : step.has("many") && step.get("many").getAsInt() >= LARGE_BATCH_KEYS;
        if (!isLarge) {
            return timed(performer, step);
        }
        LARGE_STEPS.lock();
        try {
            return timed(performer, step);
        } finally {
            LARGE_STEPS.unlock();
        }
    }

    private static boolean carriesMuch(JsonObject step) {
        return step.has("many") || step.has("actions");
    }

    private JsonObject timed(SdkDriver performer, JsonObject step) throws IOException {
        relay.stepBegins();
        long beganNanos = System.nanoTime();
        JsonObject result = performer.perform(step);
        result.addProperty("millis", (System.nanoTime() - beganNanos) / 1_000_000);
        return result;
    }

    /** Reads pages up to the first complete one. */
    private JsonObject follow(JsonObject fields) throws IOException {
        long endNanos = System.nanoTime() + Patience.LIMIT.toNanos();
        JsonObject page = ask("page", fields);
        while (!page.has("error") && !page.get("complete").getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                page.addProperty("error", "no page was complete");
            } else {
                page = ask("page", fields);
            }
        }
        return page;
    }

    /** Events may repeat, so situations judge the copy that a consumer would have. */
    private void applyToCopy(JsonObject page) {
        page.addProperty("count", page.getAsJsonObject("entries").size());
        page.remove("entries").getAsJsonObject().asMap().forEach((key, values) -> {
            if (values.isJsonNull()) {
                copy.remove(key);
            } else {
                JsonArray sorted = new JsonArray();
                values.getAsJsonArray().asList().stream()
                        .distinct()
                        .sorted(Comparator.comparing(Object::toString))
                        .forEach(sorted::add);
                copy.add(key, sorted);
            }
        });
        page.addProperty("size", copy.size());
        page.add("copy", copy);
        if (page.has("parts")) {
            page.getAsJsonObject("parts").asMap().forEach(watchedParts::add);
            page.add("parts", watchedParts);
        }
    }

    private void compareVersion(JsonObject result) {
        String field = result.has("fence") ? "fence" : "version";
        long version = result.has(field) ? result.get(field).getAsLong() : 0;
        if (version != 0) {
            result.addProperty(
                    "versionIs", version == lastVersion ? "same" : version > lastVersion ? "higher" : "lower");
            lastVersion = version;
        }
    }

    /** Keeps what later steps may refer to, and lifts the details of a transaction's failure into the result. */
    private void remember(JsonObject result) {
        for (String detail : List.of("action", "condition", "number", "first_outcome", "lease")) {
            if (result.has("details")
                    && result.get("details").isJsonObject()
                    && result.getAsJsonObject("details").has(detail)) {
                result.add(detail, result.getAsJsonObject("details").get(detail));
            }
        }
        for (String field : List.of("context", "written", "position", "cursor", "version", "requestId")) {
            if (result.has(field) && !result.get(field).isJsonNull()) {
                placeholders.put(
                        "%" + field.toUpperCase(Locale.ROOT), result.get(field).getAsString());
            }
        }
        if (result.has("siblings") && !result.getAsJsonArray("siblings").isEmpty()) {
            placeholders.put("%VALUE", result.getAsJsonArray("siblings").get(0).getAsString());
        }
    }

    /** Writes out {@code many} keys, whose values have {@code valueBytes} more than their names need, or as many actions like {@code each}. */
    private void expand(JsonObject step) {
        if (step.has("each")) {
            JsonArray actions = new JsonArray();
            IntStream.range(0, step.get("many").getAsInt()).forEach(number -> {
                JsonObject action = step.getAsJsonObject("each").deepCopy();
                action.addProperty("key", filledIn("$many" + number));
                actions.add(action);
            });
            step.add("actions", actions);
        } else if (step.has("many")) {
            JsonArray keys = new JsonArray();
            JsonObject values = new JsonObject();
            String padding =
                    step.has("valueBytes") ? "v".repeat(step.get("valueBytes").getAsInt()) : "";
            IntStream.range(0, step.get("many").getAsInt()).forEach(number -> {
                keys.add(filledIn("$many" + number));
                values.addProperty(filledIn("$many" + number), padding + "v" + number);
            });
            step.add("keys", keys);
            step.add("values", values);
        }
    }

    private JsonArray seeds(JsonObject fields) {
        List<ClusterNode> nodes = fields.has("nodes")
                ? fields.getAsJsonArray("nodes").asList().stream()
                        .map(number -> cluster.node(number.getAsInt()))
                        .toList()
                : cluster.nodes();
        JsonArray seeds = new JsonArray();
        nodes.stream()
                .map(ClusterNode::clientAddress)
                .forEach(address -> seeds.add(fields.has("watched") ? relay.addressOf(address) : address));
        return seeds;
    }

    @Override
    public void close() {
        try {
            for (String client : List.copyOf(clients)) {
                ask("close", JsonParser.parseString("{client: " + client + "}").getAsJsonObject());
            }
            for (Balancer gateway : gateways) {
                gateway.close();
            }
        } catch (IOException ended) {
            failure = Objects.requireNonNullElse(failure, "close\n    " + ended.getMessage());
        } finally {
            relay.close();
        }
    }
}
