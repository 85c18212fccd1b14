package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;

/** A request of {@code UpdateTimeToLive}. */
public record TimeToLiveUpdate(String tableName, boolean enabled, String attribute) implements TableChange {
    private static final String SPECIFICATION = "TimeToLiveSpecification";

    public static TimeToLiveUpdate read(Parameters request) {
        String name = Names.table(request);
        return request.required(SPECIFICATION)
                .structure(members -> new TimeToLiveUpdate(
                        name, members.required("Enabled").flag(), SchemaReader.attributeName(members)));
    }

    @Override
    public TableDefinition applyTo(TableDefinition table) {
        table.checkActive();
        String current = table.timeToLive().expiringAttribute();
        if (current != null && !current.equals(attribute)) {
            throw validation("TimeToLive is active on a different AttributeName: current AttributeName is " + current);
        }
        if (enabled == (current != null)) {
            throw validation("TimeToLive is already " + (enabled ? "enabled" : "disabled"));
        }
        if (table.timeToLive().changes()) {
            throw validation("Time to live has been modified multiple times within a fixed interval");
        }
        return table.withTimeToLive(
                new TimeToLive(enabled ? TimeToLive.Status.ENABLING : TimeToLive.Status.DISABLING, attribute, ""));
    }

    /** The whole answer of the call. */
    public Json.Content answer() {
        return Json.object(json -> {
            json.writeObjectPropertyStart(SPECIFICATION);
            json.writeBooleanProperty("Enabled", enabled);
            json.writeStringProperty("AttributeName", attribute);
            json.writeEndObject();
        });
    }
}
