package dev.quorate.core.version;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ExpiryLawTest {
    private final VersionRules rules = new VersionRules((kept, dropped) -> {
        throw new AssertionError("two expiries of one write are no conflict");
    });

    @Test
    void ofTwoCopiesOfAWriteTheLaterExpiryStaysInAnyOrder() {
        forEachSeed(1_000, seed -> {
            Random random = new Random(seed);
            VersionedObject written = new AnyVersions(seed).object();
            UnaryOperator<Sibling> touch =
                    sibling -> sibling.isValue() ? sibling.withExpiry(1 + random.nextInt(3)) : sibling;
            VersionedObject a = written.map(touch);
            VersionedObject b = written.map(touch);

            VersionedObject merged = rules.merge(a, b);
            assertThat(merged).isEqualTo(rules.merge(b, a)).isEqualTo(VersionedObject.decode(merged.encoded()));
            for (int i = 0; i < merged.siblingCount(); i++) {
                assertThat(merged.siblings().get(i).expirySeconds())
                        .isEqualTo(Math.max(
                                a.siblings().get(i).expirySeconds(),
                                b.siblings().get(i).expirySeconds()));
            }
            assertThat(rules.sameDots(a, b)).isEqualTo(a.equals(b));
        });
    }
}
