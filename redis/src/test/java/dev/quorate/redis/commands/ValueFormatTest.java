package dev.quorate.redis.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.redis.protocol.Bytes;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The vectors record what buckets hold, so they must never change. */
class ValueFormatTest {
    private static final String MARKER = "ff515245444953fe";

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    @ParameterizedTest
    @CsvSource({
        "'', ''",
        "68656c6c6f, 68656c6c6f",
        "ff515245444953, ff515245444953",
        "ff515245444953fe, ff515245444953fe 73 ff515245444953fe",
        "ff515245444953fe 68 00, ff515245444953fe 73 ff515245444953fe 68 00"
    })
    void aStringIsStoredAsItIsUnlessItBeginsWithTheMarker(String string, String stored) {
        assertThat(ValueFormat.ofString(hex(string))).isEqualTo(hex(stored));
        assertThat(ValueFormat.typeOf(hex(stored))).isEqualTo(ValueFormat.Type.STRING);
        assertThat(ValueFormat.string(hex(stored))).isEqualTo(hex(string));
    }

    @Test
    void aHashIsItsFieldsInOrderWithTheirLengths() {
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        fields.put(Bytes.utf8("z"), Bytes.utf8("12"));
        fields.put(Bytes.EMPTY, hex("00ff"));
        fields.put(Bytes.utf8("a"), Bytes.EMPTY);
        Bytes stored = hex(MARKER + "68 00000001 7a 00000002 3132 00000000 00000002 00ff 00000001 61 00000000");

        assertThat(ValueFormat.ofHash(fields)).isEqualTo(stored);
        assertThat(ValueFormat.typeOf(stored)).isEqualTo(ValueFormat.Type.HASH);
        assertThat(ValueFormat.hash(stored)).containsExactlyEntriesOf(fields);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7a",
                "68",
                "68 00000001 61",
                "68 7fffffff",
                "68 ffffffff",
                "68 00000000 00000000 00000000 00000000"
            })
    void aValueThatCannotBeReadIsRefusedButCanBeReplaced(String afterMarker) {
        KeyState key = new KeyState(1, hex(MARKER + afterMarker), KeyState.NEVER, 0, 100);

        assertThatThrownBy(key::hash).isInstanceOf(Refusal.class).hasMessageContaining("no format");
        key.setString(Bytes.utf8("new"));
        assertThat(key.stored()).isEqualTo(Bytes.utf8("new"));
    }
}
