package dev.quorate.redis.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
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

    @Test
    void aSortedSetIsItsMembersByScoreAndThenByBytes() {
        List<ScoredMember> members = List.of(
                new ScoredMember(Double.NEGATIVE_INFINITY, Bytes.utf8("z")),
                new ScoredMember(-0.0, Bytes.EMPTY),
                new ScoredMember(1.5, Bytes.utf8("a")),
                new ScoredMember(1.5, hex("ff00")));
        Bytes stored = hex(MARKER + "7a fff0000000000000 00000001 7a 0000000000000000 00000000"
                + " 3ff8000000000000 00000001 61 3ff8000000000000 00000002 ff00");
        SortedSetContent set = new SortedSetContent();
        List.of(3, 1, 2, 0).forEach(rank -> set.put(members.get(rank)));

        assertThat(set.stored()).isEqualTo(stored);
        assertThat(set.storedBytes()).isEqualTo(stored.length());
        assertThat(ValueFormat.typeOf(stored)).isEqualTo(ValueFormat.Type.ZSET);
        assertThat(ValueFormat.sortedSet(stored)).isEqualTo(members);
    }

    @Test
    void aListIsItsElementsFromTheHeadWithTheirLengths() {
        List<Bytes> elements = List.of(Bytes.utf8("12"), Bytes.EMPTY, hex("00ff"), Bytes.utf8("12"));
        Bytes stored = hex(MARKER + "6c 00000002 3132 00000000 00000002 00ff 00000002 3132");

        assertThat(ValueFormat.ofList(elements)).isEqualTo(stored);
        assertThat(ValueFormat.typeOf(stored)).isEqualTo(ValueFormat.Type.LIST);
        assertThat(ValueFormat.list(stored)).isEqualTo(elements);
    }

    @ParameterizedTest
    @CsvSource({
        "no member, 7a",
        "half a score, 7a 00000000",
        "no name, 7a 3ff8000000000000",
        "no number, 7a 7ff8000000000000 00000000",
        "the negative zero, 7a 8000000000000000 00000000",
        "descending scores, 7a 3ff8000000000000 00000001 61 0000000000000000 00000001 62",
        "descending names, 7a 3ff8000000000000 00000001 62 3ff8000000000000 00000001 61",
        "one name twice, 7a 0000000000000000 00000001 61 3ff8000000000000 00000001 61",
        "no element, 6c",
        "half an element, 6c 00000002 61"
    })
    void aDamagedSortedSetOrListIsRefused(String damage, String afterMarker) {
        KeyState key = new KeyState(1, hex(MARKER + afterMarker), KeyState.NEVER, 0, 100);

        assertThatThrownBy(afterMarker.startsWith("7a") ? key::sortedSet : key::list, damage)
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("no format");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "78",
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
