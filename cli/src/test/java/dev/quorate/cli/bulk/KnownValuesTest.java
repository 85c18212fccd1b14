package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownValuesTest {
    @Test
    void aValueWithTheSameHashCodeIsAnotherValue() {
        KnownValues known = new KnownValues();
        known.add(value("Aa"));

        assertThat(known.containsAll(value("Aa"))).isTrue();
        assertThat(known.containsAll(value("BB"))).isFalse();
    }

    private static List<Sibling> value(String text) {
        return List.of(
                Sibling.newBuilder().setValue(ByteString.copyFromUtf8(text)).build());
    }
}
