package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonCodecTest {
    record Session(String user, long visits, Instant since) {}

    private final ValueShape<Session> shape = new ValueShape<>("default", Codec.json(Session.class), null);

    private Session decode(String json) {
        return shape.decode(Codec.utf8().encode(json));
    }

    @Test
    void storesARecordAsPlainJson() {
        Session session = new Session("zoë", Long.MAX_VALUE, Instant.EPOCH);
        String json = "{\"user\":\"zoë\",\"visits\":9223372036854775807,\"since\":\"1970-01-01T00:00:00Z\"}";

        assertThat(Codec.utf8().decode(shape.encode(session))).isEqualTo(json);
        assertThat(decode(json)).isEqualTo(session);
    }

    @Test
    void readsWhatOlderAndNewerProgramsWrote() {
        assertThat(decode("{\"user\":\"alice\",\"theme\":\"dark\"}")).isEqualTo(new Session("alice", 0, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{} {}", "[]", "null"})
    void refusesAnythingButOneValueOfTheType(String json) {
        assertThat(catchThrowableOfType(QuorateException.class, () -> decode(json))
                        .reason())
                .isEqualTo(QuorateException.Reason.CODEC_FAILED);
    }
}
