package dev.quorate.redis.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.core.Fuzzing;
import dev.quorate.redis.Wire;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestDecoderFuzzTest {
    private static final List<byte[]> VALID = Stream.of(
                    Wire.encoded(Wire.request("SET key value EX 100")),
                    Wire.encoded(Wire.request("HSET h  \r\n")) + Wire.encoded(Wire.request("GET " + "k".repeat(300))),
                    "PING\r\n*0\r\n*10001\r\n$1\r\na\r\n",
                    "AUTH default a-password-of-some-length\r\ninfo replication\nQUIT\r\n",
                    "*2\r\n$1\r\na\r\n$99999999\r\nabc")
            .map(text -> text.getBytes(ISO_8859_1))
            .toList();

    /** A request is allocated at its header, so each of the two decodings may take the limit. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itNeverThrowsAndThePiecesDoNotMatter(boolean authenticated) throws Exception {
        Fuzzing.of(input -> {
                    List<RequestDecoder.Event> whole = RequestDecoderTest.decode(input, input.length, authenticated);
                    if (!whole.equals(RequestDecoderTest.decode(input, 3, authenticated))) {
                        throw new IllegalStateException("other events in pieces than " + whole);
                    }
                })
                .mayAllocate(authenticated ? 2L * SizeLimit.MOST_BYTES : 0)
                .from(VALID);
    }
}
