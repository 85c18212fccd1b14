package dev.quorate.dynamodb.server;

import static dev.quorate.dynamodb.server.Http.head;
import static dev.quorate.dynamodb.server.Http.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.server.VirtualGateway.Socket;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignaturesTest {
    private static final String BODY = "{\"TableName\": \"one\"}";

    private final VirtualGateway gateway = new VirtualGateway();

    @AfterEach
    void close() {
        gateway.close();
    }

    @BeforeEach
    void demandSignatures() {
        gateway.keys = new AccessKeys("shop secret\nblog other\n");
    }

    /** As botocore has signed it: with a path, a query, another region, and further headers. */
    @Test
    void takesTheSignatureOfAnSdk() {
        String signed = """
                POST /my%20proxy/db?z=1&a-b=2&a= HTTP/1.1
                Host: gateway:8000
                Content-Length: 20
                X-Amz-Target: DynamoDB_20120810.DescribeTable
                Content-Type: application/x-amz-json-1.0
                X-Note: a   b
                X-Amz-Date: 20270115T080000Z
                X-Amz-Security-Token: session
                Authorization: AWS4-HMAC-SHA256 Credential=shop/20270115/local/dynamodb/aws4_request, SignedHeaders=content-type;host;x-amz-date;x-amz-security-token;x-amz-target;x-note, Signature=0b14e343e23eed9495344ac1c15ed0afc73792155c393c885e82af47ea441a85
                """.replace("\n", "\r\n") + "\r\n" + BODY;

        assertThat(outcome(signed)).isEqualTo("OK");
        assertThat(outcome(signed.replace("a   b", "a c"))).isEqualTo("InvalidSignatureException");
        assertThat(outcome(signed.replace("z=1", "z=2"))).isEqualTo("InvalidSignatureException");
    }

    @ParameterizedTest
    @CsvSource({
        "shop, secret, OK",
        "shop, other, InvalidSignatureException",
        "stranger, secret, UnrecognizedClientException"
    })
    void needsTheSecretOfTheAccessKey(String accessKey, String secret, String outcome) {
        assertThat(outcome(signed(accessKey, secret, 0))).isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "one, two, InvalidSignatureException",
        "DescribeTable, DeleteTable, InvalidSignatureException",
        "Host: gateway, Host: another, InvalidSignatureException",
        "T080000Z, T080001Z, InvalidSignatureException",
        "/dynamodb/, /s3/, InvalidSignatureException",
        "/20270115/, /20270114/, InvalidSignatureException",
        "authorization:, other:, MissingAuthenticationTokenException",
        "x-amz-date:, other:, IncompleteSignatureException",
        "=host;, =, IncompleteSignatureException",
        "=host;, =host;host;, IncompleteSignatureException",
        ";x-amz-date, '', IncompleteSignatureException",
        ";x-amz-target, '', IncompleteSignatureException",
        "Signature=, Signature=0, IncompleteSignatureException",
        "HMAC, ECDSA-P256, IncompleteSignatureException"
    })
    void refusesAChangedRequest(String part, String replacement, String error) {
        assertThat(outcome(signed("shop", "secret", 0).replace(part, replacement)))
                .isEqualTo(error);
        assertThat(gateway.calls).isEmpty();
        assertThat(gateway.log).singleElement().asString().doesNotContain("shop");
    }

    @ParameterizedTest
    @CsvSource({"-900, one", "900, one", "-901, Signature expired", "901, Signature not yet current"})
    void theClockMayBeOffByFifteenMinutes(int seconds, String answer) {
        assertThat(gateway.client()
                        .send(signed("shop", "secret", seconds))
                        .reply()
                        .body())
                .contains(answer);
    }

    @Test
    void newCredentialsApplyToOpenConnectionsAndToBodiesOnTheirWay() {
        String former = signed("shop", "secret", 0);
        Socket client = gateway.client().send(former).send(former.substring(0, former.length() - 1));

        gateway.keys.replace("shop newer");

        assertThat(client.send("}" + signed("blog", "other", 0) + signed("shop", "newer", 0))
                        .outcomes())
                .containsExactly("OK", "InvalidSignatureException", "UnrecognizedClientException", "OK");
    }

    @Test
    void aClientWithoutCredentialsGetsNoMemoryAndKeepsNoConnection() {
        Socket known = gateway.client().send(signed("shop", "secret", 0));
        Socket wrong = gateway.client().send(signed("shop", "wrong", 0));
        Socket silent = gateway.client();
        gateway.client().send(head("BatchWriteItem", 16 << 20));
        assertThat(gateway.services.reservedBytes()).isZero();

        gateway.pass(32);

        assertThat(gateway.connections.size()).isEqualTo(1);
        assertThat(List.of(known.isOpen(), wrong.isOpen(), silent.isOpen())).containsExactly(true, false, false);
    }

    private String outcome(String request) {
        return gateway.client().send(request).reply().outcome();
    }

    private String signed(String accessKey, String secret, int secondsAhead) {
        Instant time = Instant.ofEpochMilli(gateway.loop.wallMillis()).plusSeconds(secondsAhead);
        var headers =
                new Signer().headers(accessKey, secret, Http.HOST, "DescribeTable", BODY.getBytes(ISO_8859_1), time);
        return request(
                "DescribeTable",
                BODY,
                "x-amz-date: " + headers.get("x-amz-date"),
                "authorization: " + headers.get("authorization"));
    }
}
