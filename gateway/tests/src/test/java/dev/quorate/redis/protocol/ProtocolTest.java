package dev.quorate.redis.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.Wire;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProtocolTest {
    private static final Reply ALL_KINDS = new Reply.Array(List.of(
            Reply.OK,
            Reply.of(Long.MIN_VALUE),
            Reply.NIL,
            Reply.bulk("a\r\n"),
            new Reply.Pairs(List.of(Reply.bulk("k"), new Reply.Verbatim(Bytes.utf8("v"))))));

    @Test
    void theVersionsDifferInNilMapsAndText() {
        assertThat(Wire.encoded(ALL_KINDS, Protocol.RESP2))
                .isEqualTo("*5\r\n+OK\r\n:-9223372036854775808\r\n$-1\r\n$3\r\na\r\n\r\n*2\r\n$1\r\nk\r\n$1\r\nv\r\n");
        assertThat(Wire.encoded(ALL_KINDS, Protocol.RESP3))
                .isEqualTo(
                        "*5\r\n+OK\r\n:-9223372036854775808\r\n_\r\n$3\r\na\r\n\r\n%1\r\n$1\r\nk\r\n=5\r\ntxt:v\r\n");
    }

    @Test
    void noTextCanForgeASecondReply() {
        assertThat(Wire.encoded(new Reply.Failure("ERR a\r\n+OK\u010d\u010a"), Protocol.RESP2))
                .isEqualTo("-ERR a  +OK??\r\n");
        assertThat(Wire.encoded(new Reply.Status("a\n:1"), Protocol.RESP3)).isEqualTo("+a :1\r\n");
    }
}
