package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Dot;
import dev.quorate.server.grpc.wire.Encodings;
import dev.quorate.server.grpc.wire.WireMessage;
import org.junit.jupiter.api.Test;

class VersionIdsTest {
    @Test
    void isTheTextOfTheDotForMoreActorsThanAreCached() {
        for (long sequence : new long[] {1, 9, 10, 99, 100, 1_000_000_007, Long.MAX_VALUE}) {
            for (int actor = 0; actor < 300; actor++) {
                Dot dot = new Dot(new Actor(actor % 2, 1 + actor / 2 % 3, -(actor / 6)), sequence);
                assertThat(Encodings.parsed(
                                        WireMessage.of(
                                                dot,
                                                (out, each) ->
                                                        VersionIds.write(out, StringValue.VALUE_FIELD_NUMBER, each)),
                                        StringValue.parser())
                                .getValue())
                        .isEqualTo(dot.toString());
            }
        }
    }
}
