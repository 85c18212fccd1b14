package dev.quorate.fields;

import static dev.quorate.core.Seeds.forEachSeed;
import static java.lang.Integer.signum;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OrderedEncodingLawTest {
    /** Where the form of an exponent changes. */
    private static final int[] EXPONENTS = {0, 0, 0, 63, -47, 256, -256, 1 << 16, -(1 << 16), 1 << 24, -(1 << 24)};

    private static final byte[] BYTES = {0, 1, 2, 'a', (byte) 0xff};

    @Test
    void numbersOrderAsBigDecimalDoes() {
        forEachSeed(1_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            String one = anyNumber(random);
            for (int i = 0; i < 100; i++) {
                String other = anyNumber(random);
                int order = new BigDecimal(one).compareTo(new BigDecimal(other));
                assertThat(signum(number(one).compareTo(number(other))))
                        .as("%s and %s", one, other)
                        .isEqualTo(order);
                assertThat(startsWith(OrderedEncoding.number(one), OrderedEncoding.number(other)))
                        .isEqualTo(order == 0);
            }
        });
    }

    @Test
    void allTextsOfANumberHaveOneEncoding() {
        forEachSeed(2_000, seed -> {
            String text = anyNumber(new SplittableRandom(seed));
            BigDecimal value = new BigDecimal(text);
            assertThat(number(value.toEngineeringString())).isEqualTo(number(text));
            assertThat(number(value.stripTrailingZeros().toString())).isEqualTo(number(text));
            assertThat(number(value.unscaledValue() + "000e" + (-value.scale() - 3)))
                    .isEqualTo(number(text));
        });
    }

    private record Tuple(Bytes first, BigDecimal second, Bytes third) {
        static final Comparator<Tuple> ORDER =
                Comparator.comparing(Tuple::first).thenComparing(Tuple::second).thenComparing(Tuple::third);

        static Tuple any(SplittableRandom random) {
            BigDecimal second = BigDecimal.valueOf(random.nextInt(-2, 3) * 100L + random.nextInt(2), random.nextInt(2));
            return new Tuple(Bytes.owning(anyBytes(random)), second, Bytes.owning(anyBytes(random)));
        }

        Bytes encoded() {
            return bytes(first).concat(number(second.toString())).concat(bytes(third));
        }
    }

    @Test
    void tuplesOrderFieldByField() {
        forEachSeed(1_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Tuple one = Tuple.any(random);
            for (int i = 0; i < 100; i++) {
                Tuple other = Tuple.any(random);
                assertThat(signum(one.encoded().compareTo(other.encoded())))
                        .as("%s and %s", one, other)
                        .isEqualTo(signum(Tuple.ORDER.compare(one, other)));
            }
        });
    }

    @Test
    void anEncodedPrefixFindsExactlyTheValuesWithThatPrefixWhateverFollowsThem() {
        forEachSeed(10_000, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] value = anyBytes(random);
            byte[] prefix = anyBytes(random);
            Bytes sortKey = bytes(Bytes.owning(value)).concat(Bytes.owning(anyBytes(random)));
            Bytes encodedPrefix = new JsonFieldReader().encodePrefix(Bytes.owning(prefix));
            assertThat(startsWith(sortKey.toByteArray(), encodedPrefix.toByteArray()))
                    .isEqualTo(startsWith(value, prefix));
        });
    }

    private static Bytes number(String text) {
        return Bytes.owning(OrderedEncoding.number(text));
    }

    private static Bytes bytes(Bytes value) {
        return Bytes.owning(OrderedEncoding.bytes(value.toByteArray()));
    }

    private static boolean startsWith(byte[] whole, byte[] prefix) {
        return whole.length >= prefix.length && Arrays.equals(whole, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static byte[] anyBytes(SplittableRandom random) {
        byte[] bytes = new byte[random.nextInt(4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = BYTES[random.nextInt(BYTES.length)];
        }
        return bytes;
    }

    /** Has few different digits, so that numbers often begin alike or are equal. */
    private static String anyNumber(SplittableRandom random) {
        StringBuilder text = new StringBuilder();
        for (int digits = 1 + random.nextInt(7); digits > 0; digits--) {
            text.append("00119".charAt(random.nextInt(5)));
        }
        if (random.nextBoolean()) {
            text.insert(random.nextInt(text.length() + 1), '.');
        }
        if (random.nextInt(4) > 0) {
            text.append('e').append(EXPONENTS[random.nextInt(EXPONENTS.length)] + random.nextInt(-3, 4));
        }
        return (random.nextBoolean() ? "-" : "") + text;
    }
}
