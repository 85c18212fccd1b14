package dev.quorate.dynamodb.calls;

import static dev.quorate.core.Seeds.forEachSeed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.comparison.Answer;
import dev.quorate.dynamodb.comparison.RandomCalls;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Random calls of which any part is replaced, added or damaged get an answer of DynamoDB's, and never an internal error. */
class CallsFuzzTest {
    private static final List<String> STRANGERS = List.of(
            "null",
            "true",
            "0",
            "-1",
            "1e400",
            "2147483648",
            "0.5",
            "\"\"",
            "\"x\"",
            "\"\\ud800\"",
            "\"arn:\"",
            "[]",
            "[null]",
            "[[]]",
            "[{}]",
            "{}",
            "{\"\":{}}",
            "{\"S\":null}",
            "{\"S\":\"\"}",
            "{\"N\":\"1e999999999999\"}",
            "{\"L\":[]}",
            "\"" + "(".repeat(4000) + "\"",
            "\"l[99999999999]\"");

    @Test
    void noRequestGivesAnInternalError() {
        forEachSeed(30, seed -> {
            VirtualCalls gateway = new VirtualCalls();
            RandomCalls calls = new RandomCalls(seed, "fuzz");
            Random random = new Random(seed);
            calls.creations().forEach(creation -> gateway.ok("CreateTable", creation.toString()));
            for (int i = 0; i < 1000; i++) {
                RandomCalls.Call call = calls.next();
                RandomCalls.Call other = calls.next();
                byte[] body = damaged(call.body().deepCopy(), other.body(), random);

                Answer answer = gateway.call(random.nextInt(20) == 0 ? other.operation() : call.operation(), body);

                assertThat(answer.status())
                        .withFailMessage(() -> new String(body, UTF_8) + " gets " + answer)
                        .isIn(200, 400);
            }
            assertThat(gateway.resources.requests().usedBytes()).isZero();
        });
    }

    private static byte[] damaged(ObjectNode body, ObjectNode donor, Random random) {
        for (int changes = random.nextInt(3); changes > 0; changes--) {
            JsonNode parent = anyContainer(body, random);
            JsonNode source = anyContainer(donor, random);
            JsonNode stranger = random.nextBoolean()
                    ? source.deepCopy()
                    : Answer.JSON.readTree(STRANGERS.get(random.nextInt(STRANGERS.size())));
            if (parent instanceof ArrayNode array) {
                array.insert(random.nextInt(array.size() + 1), stranger);
            } else if (source.isObject() && random.nextInt(4) == 0) {
                ((ObjectNode) parent).setAll((ObjectNode) source.deepCopy());
            } else if (!parent.isEmpty()) {
                ((ObjectNode) parent)
                        .set(List.copyOf(parent.propertyNames()).get(random.nextInt(parent.size())), stranger);
            }
        }
        byte[] bytes = Answer.JSON.writeValueAsBytes(body);
        if (random.nextInt(4) == 0) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? (byte) random.nextInt(256) : bytes[random.nextInt(bytes.length)];
        }
        return bytes;
    }

    private static JsonNode anyContainer(JsonNode node, Random random) {
        List<JsonNode> inner = node.valueStream().filter(JsonNode::isContainer).toList();
        return inner.isEmpty() || random.nextInt(3) == 0
                ? node
                : anyContainer(inner.get(random.nextInt(inner.size())), random);
    }
}
