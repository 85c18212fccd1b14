package dev.quorate.redis.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.RequestDecoder.Event;
import dev.quorate.redis.protocol.RequestDecoder.Malformed;
import dev.quorate.redis.protocol.RequestDecoder.Oversized;
import dev.quorate.redis.protocol.RequestDecoder.Request;
import dev.quorate.redis.protocol.RequestDecoder.Wait;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestDecoderTest {
    private static final String PING = "*1\r\n$4\r\nPING\r\n";
    private static final Request PINGED = new Request(Wire.request("PING"), PING.length());

    static List<Event> decode(byte[] input, int pieceBytes, boolean authenticated) {
        RequestDecoder decoder = new RequestDecoder(SizeLimit.ORDINARY, bytes -> true, name -> {});
        List<Event> events = new ArrayList<>();
        for (int start = 0; start < input.length; start += pieceBytes) {
            ByteBuffer piece = ByteBuffer.wrap(input, start, Math.min(pieceBytes, input.length - start));
            for (Event event = decoder.next(piece, authenticated);
                    event != Wait.FOR_INPUT;
                    event = decoder.next(piece, authenticated)) {
                events.add(event);
            }
        }
        return events;
    }

    private static List<Event> decode(String input) {
        return decode(input.getBytes(ISO_8859_1), input.length(), true);
    }

    @Test
    void anyBytesArriveInPiecesOfAnySize() {
        List<Bytes> request = Wire.request("SET \r\n*1\u0000\u00ff ");
        String wire = Wire.encoded(request);
        for (int pieceBytes = 1; pieceBytes <= wire.length(); pieceBytes++) {
            assertThat(decode((wire + "\r\n*0\r\n*-1\r\n" + PING).getBytes(ISO_8859_1), pieceBytes, true))
                    .containsExactly(new Request(request, wire.length()), PINGED);
        }
    }

    @Test
    void onlyTheCommandsOfHealthChecksMayBeInline() {
        String auth = "AUTH default " + "p".repeat(1024);
        assertThat(decode("ping\nPING\r\ninfo  replication\r\n" + auth + "\r\nQuit\r\n"))
                .map(event -> ((Request) event).arguments())
                .isEqualTo(Stream.of("ping", "PING", "info replication", auth, "Quit")
                        .map(Wire::request)
                        .toList());
        assertThat(decode(auth + "p".repeat(100))).singleElement().isInstanceOf(Malformed.class);
        assertThat(decode("INFO / HTTP/1.1\r\nHost: x\r\n\r\n" + PING))
                .hasSize(2)
                .last()
                .isInstanceOf(Malformed.class);
        assertThat(decode("POST / HTTP/1.1\r\nHost: x\r\n\r\n" + PING))
                .singleElement()
                .isInstanceOf(Malformed.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*1\r\n*1\r\n",
                "*1\r\n:1\r\n",
                "*1\r\n$-1\r\n",
                "*x\r\n",
                "*\r\n",
                "*\n",
                "*1\n",
                "*1\r\n$\n",
                "*01\r\n",
                "*2147483648\r\n",
                "*1\r\n$536870913\r\n",
                "*1\r\n$1\r\nab\r\n",
                "*1\r\n$1\r\na\rb",
                "*11111111111111111111111",
                "GET a\r\n",
                "GET /a/path/that/is/longer/than/any/header",
                "INFORM\r\n",
                "PING / HTTP/1.1\r\n"
            })
    void nothingIsDecodedAfterAMalformedRequest(String input) {
        assertThat(decode(input + PING)).singleElement().isInstanceOf(Malformed.class);
    }

    @Test
    void aRequestBeyondALimitIsReportedAtItsHeaderAndSkipped() {
        int fitting = SizeLimit.MOST_BYTES - "*1\r\n$4194288\r\n\r\n".length();
        assertThat(decode(Wire.encoded(Wire.request("x".repeat(fitting)))))
                .singleElement()
                .isInstanceOf(Request.class);
        Oversized bytes = new Oversized("the command has at least 4194305 bytes, more than the limit of 4194304");
        assertThat(decode("*1\r\n$" + (fitting + 1) + "\r\n")).containsExactly(bytes);
        assertThat(decode(Wire.encoded(Wire.request("x".repeat(fitting + 1) + " y")) + PING))
                .containsExactly(bytes, PINGED);

        assertThat(decode(Wire.encoded(Wire.request(" ".repeat(9_999)))))
                .singleElement()
                .isInstanceOf(Request.class);
        assertThat(decode(Wire.encoded(Wire.request(" ".repeat(10_000))) + PING))
                .containsExactly(
                        new Oversized("the command has 10001 arguments, more than the limit of 10000"), PINGED);
    }

    @Test
    void beforeAuthOnlySmallRequestsAreRead() {
        assertThat(decode("*2\r\n$1\r\na\r\n$4090\r\n".getBytes(ISO_8859_1), 99, false))
                .containsExactly(new Malformed("unauthenticated bulk length"));
        assertThat(decode("*11\r\n".getBytes(ISO_8859_1), 99, false))
                .containsExactly(new Malformed("unauthenticated multibulk length"));
    }

    @Test
    void aRequestWithoutMemoryWaitsOrIsSkipped() {
        AtomicBoolean room = new AtomicBoolean();
        RequestDecoder decoder = new RequestDecoder(SizeLimit.ORDINARY, bytes -> room.get(), name -> {});
        ByteBuffer input = ByteBuffer.wrap((Wire.encoded(Wire.request("GET a")) + PING).getBytes(ISO_8859_1));

        assertThat(decoder.next(input, true)).isEqualTo(Wait.FOR_MEMORY);
        decoder.skipRequest();
        assertThat(decoder.next(input, true)).isEqualTo(Wait.FOR_MEMORY);
        room.set(true);
        assertThat(decoder.next(input, true)).isEqualTo(PINGED);
    }
}
