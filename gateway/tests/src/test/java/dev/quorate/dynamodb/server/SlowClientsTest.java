package dev.quorate.dynamodb.server;

import static dev.quorate.dynamodb.server.Http.head;
import static dev.quorate.dynamodb.server.Http.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.server.VirtualGateway.Call;
import dev.quorate.dynamodb.server.VirtualGateway.Socket;
import dev.quorate.gateway.refusals.Refusal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway has the limits of a heap of 64 MiB: 10 MiB for calls on one item, and 21 MiB for the others. */
class SlowClientsTest {
    private static final int MIB = 1 << 20;

    private final VirtualGateway gateway = new VirtualGateway();

    @AfterEach
    void close() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST / HT",
                "POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810.Scan\r\nContent-Length: 99\r\n\r\n"
            })
    void aRequestHasThirtySecondsHoweverItTrickles(String start) {
        Socket idle = gateway.client();
        Socket client = gateway.client().send(start);
        for (int second = 0; second < 30; second++) {
            client.send("T");
            gateway.pass(1);
        }
        assertThat(client.replies()).isEmpty();

        gateway.pass(2);

        assertThat(client.outcomes()).containsExactly("ThrottlingException");
        assertThat(client.isOpen()).isFalse();
        assertThat(idle.isOpen()).isTrue();
    }

    @Test
    void aClientThatReadsNothingIsClosedAndGetsNoFurtherCall() {
        Socket client = gateway.client();
        client.readPieces(0);
        client.send(request("PutItem", "{}").repeat(50));

        gateway.pass(30);
        assertThat(client.isOpen()).isTrue();
        assertThat(client.config().isAutoRead()).isFalse();
        gateway.pass(1);

        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.calls).hasSize(1);
    }

    @Test
    void aSlowSenderKeepsItsMemoryOnlyWhileNoOtherNeedsIt() {
        Socket slow = gateway.client().send(head("BatchWriteItem", 16 * MIB));
        gateway.pass(10);
        assertThat(slow.replies()).isEmpty();
        assertThat(gateway.client().send(request("PutItem", "x".repeat(MIB))).outcomes())
                .containsExactly("OK");

        Socket other = gateway.client().send(request("BatchWriteItem", "x".repeat(MIB)));
        assertThat(other.config().isAutoRead()).isFalse();
        gateway.pass(1);

        assertThat(other.outcomes()).containsExactly("OK");
        assertThat(slow.send("x".repeat(16 * MIB))
                        .send(request("GetItem", "{}"))
                        .outcomes())
                .containsExactly("ThrottlingException", "OK");
    }

    @Test
    void aQuickSenderKeepsItsMemoryAndThoseWhoWaitTooLongAreThrottled() {
        Socket quick = gateway.client().send(head("BatchWriteItem", 8 * MIB));
        Socket other = gateway.client().send(head("BatchWriteItem", 8 * MIB));

        for (int second = 0; second < 8; second++) {
            gateway.pass(1);
            quick.send("x".repeat(MIB));
        }

        assertThat(quick.outcomes()).containsExactly("OK");
        assertThat(other.outcomes()).containsExactly("ThrottlingException");
        assertThat(gateway.refusals(Refusal.Kind.BUSY)).isEqualTo(1);
    }

    @Test
    void smallRequestsDoNotStarveALargeOne() {
        gateway.holdsCalls = true;
        gateway.client().send(request("Query", "{}"));
        gateway.client().send(request("BatchWriteItem", "x".repeat(12 * MIB)));
        gateway.client().send(request("Scan", "{}"));

        gateway.answer(0, 2);
        assertThat(gateway.calls).extracting(Call::operation).containsExactly("Query", "BatchWriteItem");
        gateway.answer(1, 2);

        assertThat(gateway.calls.get(2).operation()).isEqualTo("Scan");
    }

    @Test
    void aBatchThatFindsNoRoomRunsAgainWhenASlowReaderHasLostItsMemory() {
        gateway.holdsCalls = true;
        Socket slow = gateway.client();
        slow.readPieces(1);
        slow.send(request("BatchGetItem", "first"));
        Socket other = gateway.client().send(request("BatchGetItem", "second"));
        assertThat(gateway.calls.get(0).client().hasRoomFor(16 * MIB)).isTrue();
        gateway.answer(0, 16 * MIB);

        assertThat(gateway.calls.get(1).client().hasRoomFor(8 * MIB)).isFalse();
        gateway.answer(1, 1);
        gateway.pass(3);

        assertThat(slow.isOpen()).isFalse();
        assertThat(gateway.calls).extracting(Call::body).containsExactly("first", "second", "second");
        assertThat(gateway.calls.get(2).client().hasRoomFor(16 * MIB)).isTrue();
        gateway.answer(2, 8 * MIB);
        assertThat(other.reply().body()).hasSize(8 * MIB);
    }

    @ParameterizedTest
    @CsvSource({
        "GetItem, {}, 60, 80",
        "DescribeTable, {}, 60, 80",
        "ListTables, {}, 60, 80",
        "ListTagsOfResource, {}, 60, 80",
        "UpdateItem, {\"ReturnValues\":\"ALL_NEW\"}, 40, 40",
        "UpdateItem, {\"ReturnValues\":\"\\u0041LL_OLD\"}, 40, 40",
        "UpdateItem, {\"ReturnValues\":\"UPDATED\\u005fOLD\"}, 40, 40"
    })
    @Tag("full")
    void unreadItemsStayWithinTheLimitAndOnlyReadsRunTwice(String operation, String body, int minCalls, int maxCalls) {
        gateway.holdsCalls = true;
        List<Socket> clients = Stream.generate(gateway::client).limit(40).toList();
        clients.forEach(client -> client.readPieces(0));
        clients.forEach(client -> client.send(request(operation, body)));

        for (int call = 0; call < gateway.calls.size(); call++) {
            gateway.answer(call, MIB / 2 + 1);
            assertThat(gateway.services.resources.replies().usedBytes()).isLessThan(13 * MIB);
            if (call == gateway.calls.size() - 1) {
                clients.forEach(client -> client.readPieces(Long.MAX_VALUE));
            }
        }

        assertThat(clients).allSatisfy(client -> assertThat(client.outcomes()).containsExactly("OK"));
        assertThat(gateway.calls.size()).isBetween(minCalls - 1, maxCalls);
    }

    @Test
    void aResetDropsTheWorkButItsMemoryCountsUntilTheCallEnds() {
        gateway.holdsCalls = true;
        var unused = gateway.client().send(request("PutItem", "x".repeat(MIB))).close();

        assertThat(gateway.calls.get(0).client().isGone()).isTrue();
        assertThat(gateway.services.reservedBytes()).isPositive();
    }
}
