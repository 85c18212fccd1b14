package dev.quorate.dynamodb.items;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.dynamodb.Examples.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.Examples;
import java.math.BigDecimal;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NumberValueTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0          | 0        | 1
            -0.00      | 0        | 1
            0e125      | 0        | 1
            +5         | 5        | 2
            5.         | 5        | 2
            .5         | 0.5      | 2
            00042      | 42       | 2
            -42        | -42      | 3
            123        | 123      | 3
            1000       | 1000     | 2
            1001       | 1001     | 3
            1.200      | 1.2      | 3
            10.01      | 10.01    | 3
            1.5E+3     | 1500     | 2
            -25e-4     | -0.0025  | 3
            12345e-2   | 123.45   | 4
            """)
    void hasItsShortestTextAndDynamoDbsSize(String written, String text, int size) {
        assertThat(NumberValue.parse(written).text()).isEqualTo(text);
        assertThat(NumberValue.parse(written).size()).isEqualTo(size);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " 5",
                "5 ",
                "-",
                ".",
                "e2",
                "1e",
                "1e+",
                "1e+-2",
                "++5",
                "1.2.3",
                "1_000",
                "0x10",
                "NaN",
                "Infinity",
                "٣",
                "1e٣",
                "1e99999999999999999999"
            })
    void refusesOtherText(String written) {
        assertRefused(
                () -> NumberValue.parse(written), "The parameter cannot be converted to a numeric value: " + written);
    }

    @Test
    void keepsThePrecisionAndTheRange() {
        assertThat(NumberValue.parse("9." + "9".repeat(37) + "E+125").text())
                .isEqualTo("9".repeat(38) + "0".repeat(88));
        assertThat(NumberValue.parse("-1E-130").text()).isEqualTo("-0." + "0".repeat(129) + "1");
        assertThat(NumberValue.parse("1" + "0".repeat(100)).size()).isEqualTo(2);
        assertRefused(() -> NumberValue.parse("1".repeat(39)), "more than 38 significant digits");
        assertRefused(() -> NumberValue.parse("1e126"), "Number overflow");
        assertRefused(() -> NumberValue.parse("10e9223372036854775807"), "Number overflow");
        assertRefused(() -> NumberValue.parse("0.9e-130"), "Number underflow");
    }

    @Test
    void arithmeticIsExactOrRefused() {
        NumberValue tiny = NumberValue.parse("1.5e-130");
        assertThat(NumberValue.parse("0.1").plus(NumberValue.parse("0.2"))).isEqualTo(NumberValue.parse("0.3"));
        assertThat(tiny.minus(tiny)).isEqualTo(NumberValue.of(0));
        assertRefused(() -> tiny.minus(NumberValue.parse("1e-130")), "Number underflow");
        assertRefused(() -> NumberValue.parse("1e38").plus(NumberValue.of(1)), "more than 38 significant digits");
        assertRefused(() -> NumberValue.parse("9e125").plus(NumberValue.parse("1e125")), "Number overflow");
    }

    @Test
    void textAndOrderAreThoseOfBigDecimal() {
        forEachSeed(2000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            BigDecimal first = Examples.anyNumber(random);
            BigDecimal second = Examples.anyNumber(random);
            NumberValue parsed = NumberValue.parse(first.toString());
            assertThat(parsed.text()).isEqualTo(first.stripTrailingZeros().toPlainString());
            assertThat(Integer.signum(parsed.compareTo(NumberValue.parse(second.toPlainString()))))
                    .isEqualTo(first.compareTo(second));
        });
    }
}
