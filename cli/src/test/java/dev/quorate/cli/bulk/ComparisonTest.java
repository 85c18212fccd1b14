package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values are written as {@code a} or, with a life in milliseconds, as {@code a@5000}. */
class ComparisonTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final Comparison SECONDS = new Comparison(1000, false);

    @ParameterizedTest
    @CsvSource({
        "a, '', NOTHING",
        "a, a, EQUAL",
        "a@5000 b, b a@5000, EQUAL",
        "a@4200, a@5000, EQUAL",
        "a@2000 a@5000, a@5000, EQUAL",
        "a@-1000 b, a@-1000 b, EQUAL",
        "a, a a, DOUBLED",
        "a b, a, PART",
        "a b, a@5000, OTHER",
        "a, a b, OTHER",
        "a, a b@-1000, OTHER",
        "a@5000, a@6000, OTHER",
        "a@5000, a@4000, OTHER",
        "a@5000, a, OTHER",
        "a, a@5000, OTHER",
        "'', a, OTHER"
    })
    void aKeyIsComparedByItsValuesAndTheirExpiries(String row, String key, Holding expected) {
        assertThat(SECONDS.of(values(row), holding(key), NOW)).isEqualTo(expected);
    }

    @Test
    void aLinearizableKeyIsComparedToTheMillisecond() {
        assertThat(new Comparison(1, false).of(values("a@4200"), holding("a@5000"), NOW))
                .isEqualTo(Holding.OTHER);
    }

    @Test
    void aDefaultTtlExcusesOnlyAnExpiryThatTheRowLacks() {
        Comparison withDefault = new Comparison(1000, true);

        assertThat(withDefault.of(values("a"), holding("a@5000"), NOW)).isEqualTo(Holding.EQUAL);
        assertThat(withDefault.of(values("a@9000"), holding("a@5000"), NOW)).isEqualTo(Holding.OTHER);
    }

    @Test
    void anAnswerWithOnlySomeValuesIsNeverEqual() {
        assertThat(SECONDS.of(
                        values("a"), holding("a").toBuilder().setPartial(true).build(), NOW))
                .isEqualTo(Holding.OTHER);
    }

    @ParameterizedTest
    @CsvSource({
        "a@5000, a@4000, true",
        "a, a@4000, true",
        "'', '', true",
        "a@5000, a, false",
        "a, a b, false",
        "7, 14, false"
    })
    void aWriteHasReplacedAKeyUnlessSomethingIsLeftOrLivesLonger(String row, String key, boolean expected) {
        assertThat(SECONDS.isReplaced(values(row), holding(key), NOW)).isEqualTo(expected);
    }

    private static GetResponse holding(String values) {
        return GetResponse.newBuilder().addAllSiblings(values(values)).build();
    }

    private static List<Sibling> values(String text) {
        return Stream.of(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> {
                    String[] parts = word.split("@");
                    Sibling.Builder value = Sibling.newBuilder().setValue(ByteString.copyFromUtf8(parts[0]));
                    if (parts.length > 1) {
                        value.setExpireTime(Timestamps.fromMillis(NOW.toEpochMilli() + Long.parseLong(parts[1])));
                    }
                    return value.build();
                })
                .toList();
    }
}
