package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.items.ValueReader;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All expressions of a call, or its legacy parameters, parsed and checked as far as that needs no table. Immutable. */
public final class Expressions {
    /** Of all placeholders, or of the values of all legacy parameters. */
    private static final int MAX_VALUE_BYTES = 2 << 20;

    /** About what one step of a path needs, with its node in a {@link PathTree}. In an expression it may take only two bytes. */
    private static final long PATH_STEP_BYTES = 320;

    private static final String TOO_LARGE =
            "The names and values of the expressions exceed " + MAX_VALUE_BYTES + " bytes together";

    private static final String CONDITION = "ConditionExpression";
    private static final String FILTER = "FilterExpression";
    private static final String UPDATE = "UpdateExpression";
    private static final String KEY_CONDITION = "KeyConditionExpression";
    private static final String PROJECTION = "ProjectionExpression";

    /** Says which parameters a call has. Any other stays unread, and so is refused. */
    public enum Call {
        /** {@code GetItem}, and each table of {@code BatchGetItem}. */
        GET(List.of(PROJECTION), List.of(LegacyParameters.PROJECTION)),
        PUT_OR_DELETE(List.of(CONDITION), List.of(LegacyParameters.EXPECTED, LegacyParameters.JOINER)),
        UPDATE(
                List.of(Expressions.UPDATE, CONDITION),
                List.of(LegacyParameters.UPDATES, LegacyParameters.EXPECTED, LegacyParameters.JOINER)),
        QUERY(
                List.of(PROJECTION, FILTER, KEY_CONDITION),
                List.of(
                        LegacyParameters.PROJECTION,
                        LegacyParameters.QUERY_FILTER,
                        LegacyParameters.JOINER,
                        LegacyParameters.KEY_CONDITIONS)),
        SCAN(
                List.of(PROJECTION, FILTER),
                List.of(LegacyParameters.PROJECTION, LegacyParameters.SCAN_FILTER, LegacyParameters.JOINER)),
        TRANSACT_GET(List.of(PROJECTION), List.of()),
        TRANSACT_PUT_OR_DELETE(List.of(CONDITION), List.of()),
        TRANSACT_CONDITION_CHECK(List.of(CONDITION), List.of()),
        TRANSACT_UPDATE(List.of(Expressions.UPDATE, CONDITION), List.of());

        @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
        private final List<String> expressions;

        @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
        private final List<String> legacy;

        Call(List<String> expressions, List<String> legacy) {
            this.expressions = expressions;
            this.legacy = legacy;
        }
    }

    /** Those of a call that has none. */
    public static final Expressions NONE = new Expressions(null, null, null, null, false, 0);

    private final @Nullable Condition condition;
    private final @Nullable Update update;
    private final @Nullable KeyCondition keyCondition;
    private final @Nullable Projection projection;
    private final boolean legacy;
    private final long memoryBytes;

    private Expressions(
            @Nullable Condition condition,
            @Nullable Update update,
            @Nullable KeyCondition keyCondition,
            @Nullable Projection projection,
            boolean legacy,
            long memoryBytes) {
        this.condition = condition;
        this.update = update;
        this.keyCondition = keyCondition;
        this.projection = projection;
        this.legacy = legacy;
        this.memoryBytes = memoryBytes;
    }

    /** @param request the structure that has the expressions and their placeholders */
    public static Expressions read(Parameters request, Call call) {
        if (call == Call.TRANSACT_CONDITION_CHECK || call == Call.TRANSACT_UPDATE) {
            request.required(call.expressions.get(0));
        }
        List<String> expressions = present(request, call.expressions);
        List<String> legacy = present(request, call.legacy);
        if (!expressions.isEmpty() && !legacy.isEmpty()) {
            throw validation(
                    "Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {"
                            + String.join(", ", legacy) + "} Expression parameters: {" + String.join(", ", expressions)
                            + "}");
        }
        if (expressions.isEmpty() && (request.has(Placeholders.NAMES) || request.has(Placeholders.VALUES))) {
            throw validation((request.has(Placeholders.NAMES) ? Placeholders.NAMES : Placeholders.VALUES)
                    + " can only be specified when using expressions");
        }
        Expressions read = !expressions.isEmpty()
                ? parse(request, call, expressions)
                : legacy.isEmpty() ? NONE : convert(request, call);
        if (call == Call.QUERY && read.keyCondition == null) {
            throw validation(
                    "Either the KeyConditions or KeyConditionExpression parameter must be specified in the request.");
        }
        return read;
    }

    private static List<String> present(Parameters request, List<String> names) {
        List<String> present = new ArrayList<>();
        for (String name : names) {
            if (request.has(name)) {
                present.add(name);
            }
        }
        return present;
    }

    private static Expressions parse(Parameters request, Call call, List<String> present) {
        ValueReader reader = new ValueReader(MAX_VALUE_BYTES, TOO_LARGE);
        Placeholders placeholders = new Placeholders(request, call != Call.GET && call != Call.TRANSACT_GET, reader);
        Condition condition = null;
        Update update = null;
        KeyCondition keyCondition = null;
        Projection projection = null;
        int pathSteps = 0;
        for (String name : present) {
            String text = request.required(name).string();
            try {
                Parser parser = new Parser(text, placeholders);
                switch (name) {
                    case UPDATE -> update = parser.update();
                    case KEY_CONDITION -> keyCondition = new KeyCondition(parser.condition());
                    case PROJECTION -> projection = parser.projection();
                    default -> condition = parser.condition();
                }
                pathSteps += parser.pathSteps();
            } catch (DynamoException invalid) {
                throw validation("Invalid " + name + ": " + invalid.getMessage());
            }
        }
        placeholders.checkAllUsed();
        return new Expressions(
                condition, update, keyCondition, projection, false, reader.memoryBytes() + PATH_STEP_BYTES * pathSteps);
    }

    private static Expressions convert(Parameters request, Call call) {
        ValueReader reader = new ValueReader(MAX_VALUE_BYTES, TOO_LARGE);
        LegacyParameters legacy = new LegacyParameters(request, reader);
        Condition condition = switch (call) {
            case PUT_OR_DELETE, UPDATE -> legacy.condition(LegacyParameters.EXPECTED);
            case QUERY -> legacy.condition(LegacyParameters.QUERY_FILTER);
            case SCAN -> legacy.condition(LegacyParameters.SCAN_FILTER);
            default -> null;
        };
        return new Expressions(
                condition,
                call == Call.UPDATE ? legacy.update() : null,
                call == Call.QUERY ? legacy.keyCondition() : null,
                call.legacy.contains(LegacyParameters.PROJECTION) ? legacy.projection() : null,
                true,
                reader.memoryBytes() + PATH_STEP_BYTES * legacy.paths());
    }

    /** An estimate for its names, values and paths, which may need many times the memory of their JSON. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** At most so many bytes are searched, compared or copied by the condition and the update for one item, beyond one pass over it. */
    public long workBytes() {
        return (condition == null ? 0 : condition.workBytes()) + update().workBytes();
    }

    /** The condition of a write, or the filter of a query or a scan; null if there is none. */
    public @Nullable Condition condition() {
        return condition;
    }

    /**
     * Whether the condition or the filter lets an item pass.
     *
     * @param item null if it does not exist
     */
    public boolean allows(@Nullable Item item) {
        return condition == null || condition.holdsFor(item == null ? Item.EMPTY : item);
    }

    /** If the call has none, one without actions. */
    public Update update() {
        return update == null ? Update.NOTHING : update;
    }

    /** Only a query has one. */
    public KeyCondition keyCondition() {
        return requireNonNull(keyCondition, "keyCondition");
    }

    /** Null if the call asks for whole items. */
    public @Nullable Projection projection() {
        return projection;
    }

    /** The name of the parameter that has given the projection, for messages. */
    public String projectionParameter() {
        return legacy ? LegacyParameters.PROJECTION : PROJECTION;
    }

    /** Refuses the filter of a query if it reads a key attribute of the table or the index that is queried. */
    public void checkFilterAvoids(KeySchema keys) {
        if (condition == null) {
            return;
        }
        for (String attribute : condition.attributes()) {
            if (keys.has(attribute)) {
                throw validation((legacy ? LegacyParameters.QUERY_FILTER : "Filter Expression")
                        + " can only contain non-primary key attributes: Primary key attribute: " + attribute);
            }
        }
    }
}
