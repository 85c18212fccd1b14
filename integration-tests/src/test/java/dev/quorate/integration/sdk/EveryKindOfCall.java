package dev.quorate.integration.sdk;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.sdk.Situation.Line;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The step {@code calls}: it writes a new key in each type of bucket, and reads it back. After an unknown outcome it begins that type again with another key,
 * at most three times. All failed calls count against the {@link Budget} of one fault.
 */
final class EveryKindOfCall {
    /** Performs a step. */
    interface Steps {
        JsonObject ask(String op, JsonObject fields) throws IOException;
    }

    /** Each step relies on those before it. */
    private record Kind(String bucket, String steps) {}

    private static final String UNKNOWN = "unknown";
    private static final String CLIENT = "the SDK";

    /** The linearizable calls are first: they suffer most from a node that has not noticed its fault yet. */
    private static final List<Kind> KINDS = List.of(
            new Kind("names", """
                    put {value: a, ifAbsent: true}
                    update {append: b} -> {value: ab}
                    put {value: "1"}
                    increment -> {value: "2"}
                    delete
                    get -> {value: null}"""),
            new Kind("default", """
                    put {value: a}
                    update {append: b} -> {value: ab}
                    get -> {value: ab}
                    delete"""),
            new Kind("profiles", """
                    put {value: a, mode: strict}
                    get {mode: strict} -> {value: a}"""),
            new Kind("views", """
                    increment {mode: strict} -> {value: "1"}
                    get {mode: strict} -> {value: "1"}"""),
            new Kind("carts", """
                    add {items: [book], mode: strict}
                    members {mode: strict} -> {members: [book]}"""));

    private final Steps steps;
    private final Budget budget = new Budget("every kind of call");
    private final JsonArray wrong = new JsonArray();

    EveryKindOfCall(Steps steps) {
        this.steps = steps;
        budget.strike();
    }

    /** @param keys gives the key for a bucket */
    void make(UnaryOperator<String> keys) throws IOException {
        for (Kind kind : KINDS) {
            Repetitions repetitions = new Repetitions("the calls in " + kind.bucket);
            JsonObject last;
            do {
                last = make(kind, keys.apply(kind.bucket));
            } while (last.has(UNKNOWN) && repetitions.mayFollow(last));
            last.asMap().values().forEach(wrong::add);
        }
    }

    /** Empty if all results are right. Otherwise it describes the first other one, as {@link #UNKNOWN} or as wrong. */
    private JsonObject make(Kind kind, String key) throws IOException {
        JsonObject verdict = new JsonObject();
        for (Line line : kind.steps.lines().map(Line::new).toList()) {
            JsonObject fields = line.fields();
            fields.addProperty("bucket", kind.bucket);
            fields.addProperty("key", key);
            fields.addProperty("codec", "text");
            JsonObject result = steps.ask(line.op(), fields);
            Repeats.chargeRepeated(result, budget, CLIENT);
            if (!line.accepts(result)) {
                String text = kind.bucket + " " + key + ": " + line.text() + " gave " + result;
                budget.charge(CLIENT, text);
                verdict.addProperty(Line.hasUnknownOutcome(result) ? UNKNOWN : "wrong", text);
                break;
            }
        }
        return verdict;
    }

    JsonObject result() {
        try {
            budget.judge();
        } catch (Budget.Exceeded exceeded) {
            wrong.add(exceeded.getMessage());
        }
        JsonObject result = new JsonObject();
        result.add("wrong", wrong);
        return result;
    }
}
