package dev.quorate.redis.commands;

import dev.quorate.core.Fuzzing;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ValueFormatFuzzTest {
    /** Any client of the bucket can write any bytes. */
    @Test
    void aStoredCollectionIsRefusedOrKeepsItsBytes() throws Exception {
        Map<Bytes, Bytes> fields =
                new TreeMap<>(Map.of(Bytes.utf8("a"), Bytes.utf8("1"), Bytes.utf8("name"), Bytes.EMPTY));
        List<ScoredMember> members = List.of(new ScoredMember(0, Bytes.utf8("b")), new ScoredMember(1.5, Bytes.EMPTY));
        Fuzzing.of(
                        input -> {
                            Bytes stored = Bytes.wrap(input);
                            if (!rewritten(stored).equals(stored)) {
                                throw new IllegalStateException("the value has other bytes");
                            }
                        },
                        Refusal.class)
                .from(List.of(
                        ValueFormat.ofHash(fields).array(),
                        ValueFormat.ofSortedSet(members).array(),
                        ValueFormat.ofList(List.of(Bytes.utf8("a"), Bytes.EMPTY))
                                .array()));
    }

    private static Bytes rewritten(Bytes stored) {
        return switch (ValueFormat.typeOf(stored)) {
            case HASH -> new HashContent(stored).stored();
            case ZSET -> new SortedSetContent(stored).stored();
            case LIST -> new ListContent(stored).stored();
            case NONE, STRING, UNKNOWN -> stored;
        };
    }
}
