package dev.quorate.integration.dynamodb;

import java.util.Random;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** What some clients do again and again, each on a thread of its own, and what must hold at the end. */
interface Workload {
    void prepare(DynamoClient gateway);

    /**
     * It asserts what it can tell at once.
     *
     * @param gateways gives any of them for each call
     * @return whether it has certainly written
     */
    boolean step(Supplier<DynamoClient> gateways, Random random);

    /** All gateways and nodes run, and the clients have ended. */
    void check(DynamoClient gateway);

    static long number(JsonNode item, String attribute) {
        return Long.parseLong(item.get(attribute).get("N").asString());
    }
}
