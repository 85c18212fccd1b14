package dev.quorate.dynamodb.requests;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** An error for the client. It is an ordinary answer, which a false condition gives too, so it has no stack trace. */
public final class DynamoException extends RuntimeException {
    /** Messages quote the request, which may have megabytes. */
    private static final int MAX_MESSAGE_CHARS = 8192;

    private static final Json.Content NO_MEMBERS = json -> {};

    private record OldItem(Json.@Nullable Content item) implements Json.Content {
        @Override
        public void writeTo(JsonGenerator json) {
            Json.writeMember(json, "Item", item);
        }
    }

    private final ErrorType type;
    private final transient Json.Content members;

    public DynamoException(ErrorType type, String message) {
        this(type, message, NO_MEMBERS);
    }

    private DynamoException(ErrorType type, String message, Json.Content members) {
        super(shortened(message), null, false, false);
        this.type = type;
        this.members = members;
    }

    public static DynamoException validation(String message) {
        return new DynamoException(ErrorType.VALIDATION, message);
    }

    /** A {@code ValidationException} with the words that begin many of DynamoDB's messages. */
    public static DynamoException invalidParameter(String detail) {
        return validation("One or more parameter values were invalid: " + detail);
    }

    /** @param item the old item, if it exists and the request has asked for it */
    public static DynamoException conditionFailed(Json.@Nullable Content item) {
        return new DynamoException(
                ErrorType.CONDITIONAL_CHECK_FAILED, CancellationReason.CONDITION_FAILED, new OldItem(item));
    }

    /** @param reasons one for each action, in their order */
    public static DynamoException transactionCanceled(List<CancellationReason> reasons) {
        List<CancellationReason> kept = List.copyOf(reasons);
        return new DynamoException(
                ErrorType.TRANSACTION_CANCELED,
                "Transaction cancelled, please refer cancellation reasons for specific reasons "
                        + kept.stream().map(CancellationReason::code).toList(),
                json -> Json.writeMember(json, "CancellationReasons", Json.list(kept)));
    }

    private static String shortened(String message) {
        if (message.length() <= MAX_MESSAGE_CHARS) {
            return message;
        }
        // The end often names the constraint that the quoted value has broken.
        int kept = MAX_MESSAGE_CHARS / 4;
        return message.substring(0, message.offsetByCodePoints(0, kept)) + "..."
                + message.substring(message.offsetByCodePoints(message.length(), -kept));
    }

    /** The old item of a false condition, if it exists and the request has asked for it. */
    public Json.@Nullable Content item() {
        return members instanceof OldItem old ? old.item() : null;
    }

    public ErrorType type() {
        return type;
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }

    /** The body of the answer. */
    public Json.Content body() {
        return json -> {
            json.writeStartObject();
            json.writeStringProperty("__type", type.wireName());
            json.writeStringProperty(type.messageMember(), getMessage());
            members.writeTo(json);
            json.writeEndObject();
        };
    }
}
