package dev.quorate.integration.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.dynamodb.server.Signer;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Signs and sends requests, and repeats none unless it is told to. Their JSON is written with single quotes. Thread-safe. */
public record DynamoClient(HttpClient http, URI url, String accessKey, String secret) {
    private static final HttpClient PLAIN = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /** @param outcome OK, the name of the error, or NoAnswer */
    public record Reply(String outcome, JsonNode json) {
        boolean isOk() {
            return outcome.equals("OK");
        }

        /** Whether a write may have been applied all the same. */
        boolean isUnknown() {
            return outcome.equals("NoAnswer") || outcome.equals("InternalServerError");
        }

        /** Whether the same request may succeed later. */
        boolean isTemporary() {
            return isUnknown()
                    || List.of("ThrottlingException", "TransactionConflictException", "TransactionInProgressException")
                            .contains(outcome)
                    || json.path("CancellationReasons")
                            .findValuesAsString("Code")
                            .contains("TransactionConflict");
        }

        JsonNode orFail() {
            assertThat(outcome).as(json::toString).isEqualTo("OK");
            return json;
        }
    }

    public DynamoClient(URI url, String accessKey, String secret) {
        this(PLAIN, url, accessKey, secret);
    }

    public Reply call(String operation, String json) {
        byte[] body = bodyOf(json);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url).timeout(Patience.LIMIT).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        signature(operation, body).forEach(request::header);
        try {
            HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            JsonNode answer = JsonMapper.shared().readTree(response.body());
            return new Reply(
                    response.statusCode() == 200
                            ? "OK"
                            : answer.get("__type").asString().replaceFirst(".*#", ""),
                    answer);
        } catch (IOException lost) {
            return new Reply("NoAnswer", JsonMapper.shared().valueToTree(lost.toString()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Repeats the call as an SDK does, but for longer. It must succeed. */
    public JsonNode succeed(String operation, String json) {
        return await(operation)
                .pollInSameThread()
                .until(() -> call(operation, json), reply -> !reply.isTemporary())
                .orFail();
    }

    /** Creates a table whose key is the string {@code id}, and waits until it is active. */
    public void createTable(String name) {
        createTable(name, "", "");
    }

    /** Each of the two texts is empty, or begins with a comma. */
    void createTable(String name, String moreAttributes, String moreParameters) {
        Reply created = await("the table's creation")
                .until(
                        () -> call("CreateTable", """
                {'TableName': '%s', 'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'id', 'KeyType': 'HASH'}],
                 'AttributeDefinitions': [{'AttributeName': 'id', 'AttributeType': 'S'}%s]%s}""".formatted(name, moreAttributes, moreParameters)),
                        reply -> !reply.isTemporary());
        assertThat(created.outcome()).as("%s", created).isIn("OK", "ResourceInUseException");
        await("the table is active")
                .until(() -> !succeed("DescribeTable", "{'TableName': '" + name + "'}")
                        .toString()
                        .contains("CREATING"));
    }

    /** A connection that has sent a request without its last bytes, and reads nothing. */
    Socket begin(String operation, String json, int withheldBytes) {
        byte[] body = bodyOf(json);
        StringBuilder head = new StringBuilder(
                "POST / HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\nContent-Length: " + body.length + "\r\n");
        signature(operation, body).forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        try {
            Socket socket = new Socket(url.getHost(), url.getPort());
            socket.setReceiveBufferSize(4096);
            socket.getOutputStream().write((head + "\r\n").getBytes(UTF_8));
            socket.getOutputStream().write(body, 0, body.length - withheldBytes);
            return socket;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Map<String, String> signature(String operation, byte[] body) {
        return new Signer().headers(accessKey, secret, url.getAuthority(), operation, body, Instant.now());
    }

    private static byte[] bodyOf(String json) {
        return json.replace('\'', '"').getBytes(UTF_8);
    }
}
