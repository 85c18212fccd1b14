package dev.quorate.dynamodb.requests;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** What one action has contributed to the cancellation of its transaction. */
public record CancellationReason(String code, @Nullable String message, Json.@Nullable Content item)
        implements Json.Content {
    static final String CONDITION_FAILED = "The conditional request failed";

    public static final CancellationReason NONE = new CancellationReason("None", null, null);
    public static final CancellationReason CONFLICT =
            new CancellationReason("TransactionConflict", "Transaction is ongoing for the item", null);

    /** @param item the old item, if it exists and the action has asked for it */
    public static CancellationReason conditionFailed(Json.@Nullable Content item) {
        return new CancellationReason("ConditionalCheckFailed", CONDITION_FAILED, item);
    }

    /** For an update that does not fit its item. */
    public static CancellationReason invalid(DynamoException cause) {
        return new CancellationReason("ValidationError", cause.getMessage(), null);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        json.writeStartObject();
        json.writeStringProperty("Code", code);
        if (message != null) {
            json.writeStringProperty("Message", message);
        }
        Json.writeMember(json, "Item", item);
        json.writeEndObject();
    }
}
