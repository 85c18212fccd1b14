package dev.quorate.redis.commands;

import dev.quorate.core.Fuzzing;
import dev.quorate.redis.protocol.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ValueFormatFuzzTest {
    /** Any client of the bucket can write any bytes. */
    @Test
    void aStoredHashIsRefusedOrKeepsItsBytes() throws Exception {
        Map<Bytes, Bytes> fields =
                new TreeMap<>(Map.of(Bytes.utf8("a"), Bytes.utf8("1"), Bytes.utf8("name"), Bytes.EMPTY));
        Fuzzing.of(
                        input -> {
                            Bytes stored = Bytes.wrap(input);
                            if (ValueFormat.typeOf(stored) == ValueFormat.Type.HASH
                                    && !ValueFormat.ofHash(ValueFormat.hash(stored))
                                            .equals(stored)) {
                                throw new IllegalStateException("the hash has other bytes");
                            }
                        },
                        Refusal.class)
                .from(List.of(ValueFormat.ofHash(fields).array()));
    }
}
