package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;

/** One line of a full export of DynamoDB, which is an object with the field {@code Item}. */
record ExportLine(JsonValue item, boolean hasOtherFields) {
    /** Ten times the 400 KB that an item may have, for escapes and the names of types. */
    private static final int MAX_CHARS = 4_000_000;

    static ExportLine parse(Row.Origin origin, String json) throws BadRowException {
        if (json.length() > MAX_CHARS) {
            throw new BadRowException("the row has more than " + MAX_CHARS + " characters");
        }
        JsonValue.Members line = JsonValue.parseObject(json);
        JsonValue item = line.get("Item");
        if (item == null) {
            if (line.get("Keys") != null) {
                throw CommandFailure.usage(
                        origin + ": this is an incremental export of DynamoDB", "import a full export");
            }
            throw new BadRowException("it has no field 'Item', which each line of DynamoDB's export has");
        }
        return new ExportLine(item, line.names().size() > 1);
    }
}
