package dev.quorate.dynamodb.comparison;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The status and the body of a response. */
public record Answer(int status, JsonNode body) {
    public static final JsonMapper JSON = JsonMapper.shared();

    public static Answer of(int status, byte[] body) {
        return new Answer(status, JSON.readTree(body));
    }

    /** Its type without the namespace; empty for a success. */
    public String error() {
        String type = body.path("__type").asString("");
        return type.substring(type.indexOf('#') + 1);
    }

    public String message() {
        return body.path(body.has("Message") ? "Message" : "message").asString("");
    }
}
