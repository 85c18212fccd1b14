package dev.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ScanTokenTest {
    private static final Bytes SCAN = Bytes.utf8("a scan");
    private static final KeyHash NEXT = new KeyHash(-7, 11);

    private final ScanToken tokens = new ScanToken(Bytes.utf8("sixteen bytes or more"));
    private final Bytes token = tokens.seal(SCAN, NEXT);

    @Test
    void opensOnlyForItsScanAndCluster() {
        assertThat(tokens.open(SCAN, token)).isEqualTo(NEXT);
        assertThat(tokens.open(Bytes.utf8("another scan"), token)).isNull();
        assertThat(new ScanToken(Bytes.utf8("the key of another cluster")).open(SCAN, token))
                .isNull();
    }

    @Test
    void refusesEveryChangedBitAndLength() {
        for (int bit = 0; bit < 8 * token.length(); bit++) {
            byte[] changed = token.toByteArray();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(tokens.open(SCAN, Bytes.owning(changed))).isNull();
            assertThat(tokens.open(SCAN, Bytes.owning(Arrays.copyOf(changed, bit))))
                    .isNull();
        }
    }
}
