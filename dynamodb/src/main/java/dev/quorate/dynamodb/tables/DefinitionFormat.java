package dev.quorate.dynamodb.tables;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The JSON in which a definition is stored. A gateway refuses one that it does not fully understand, since it would lose the rest with its next change. */
public final class DefinitionFormat {
    private static final int FORMAT = 1;

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    record Stored(int format, TableDefinition table) {}

    private DefinitionFormat() {}

    public static byte[] encode(TableDefinition table) {
        return MAPPER.writeValueAsBytes(new Stored(FORMAT, table));
    }

    /** @throws DynamoException if the bytes are damaged, or come from a later release */
    public static TableDefinition decode(byte[] json) {
        try {
            Stored stored = MAPPER.readValue(json, Stored.class);
            if (stored == null || stored.format() != FORMAT) {
                throw unreadable("its format is not " + FORMAT);
            }
            return stored.table();
        } catch (JacksonException malformed) {
            throw unreadable(malformed.getOriginalMessage());
        }
    }

    private static DynamoException unreadable(String cause) {
        return new DynamoException(
                ErrorType.INTERNAL_SERVER_ERROR,
                "The stored definition of the table cannot be read; upgrade this gateway if another one is newer. Cause: "
                        + cause);
    }
}
