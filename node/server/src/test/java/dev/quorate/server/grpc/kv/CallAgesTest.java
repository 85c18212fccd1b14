package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallAgesTest {
    private static final Bytes ID = Bytes.utf8("id");
    private static final String STUB = "grpc-go/1.86.0";

    private static ClientWrite put(Bytes requestId, int attempt) {
        OptionalInt none = OptionalInt.empty();
        return new ClientWrite(
                "default",
                ID,
                ID,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                none,
                none,
                false,
                false,
                requestId,
                attempt,
                null);
    }

    private static int ageOf(ClientWrite write, @Nullable String userAgent) {
        return CallAges.completed(write, userAgent, Duration.ofSeconds(30)).callAgeMillis();
    }

    @ParameterizedTest
    @ValueSource(strings = {STUB, "quorate-python", "grpc-node-js/1.14.0", "grpc-java-netty/1.80.0"})
    void aRepetitionWithoutAnAgeIsAsOldAsTheLongestCall(String userAgent) {
        assertThat(ageOf(put(ID, 2), userAgent)).isEqualTo(60_000);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"quorate-sdk-java grpc-java-netty/1.80.0", "proxy/1 quorate-sdk-java"})
    void aWriteThatMayHaveAnEmptyContextOfTheJavaSdkGetsNoAge(@Nullable String userAgent) {
        assertThat(ageOf(put(ID, 2), userAgent)).isZero();
    }

    @Test
    void neitherAFirstAttemptNorOneWithoutAnIdGetsAnAge() {
        assertThat(ageOf(put(ID, 1), STUB)).isZero();
        assertThat(ageOf(put(Bytes.EMPTY, 2), STUB)).isZero();
    }

    @Test
    void theAgeOfTheClientStaysUnlessGrpcHasRepeatedTheRequest() {
        ClientWrite write = put(ID, 2).withCallAge(40);

        assertThat(ageOf(write, STUB)).isEqualTo(40);
        int repeated = KvCodec.repeated(write).match(ClientWrite::callAgeMillis, failure -> -1);
        assertThat(repeated).isZero();
    }
}
