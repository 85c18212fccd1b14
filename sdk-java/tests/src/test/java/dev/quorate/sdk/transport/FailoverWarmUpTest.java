package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FailoverWarmUpTest {
    @Test
    void itsClassesExistInOurVersionOfGrpc() {
        FailoverWarmUp.run();

        assertThat(FailoverWarmUp.CLASSES).allMatch(FailoverWarmUp::loadWithNested);
    }

    @Test
    void aClassThatAnotherVersionLacksIsSkipped() {
        assertThat(FailoverWarmUp.loadWithNested("io.grpc.internal.Renamed")).isFalse();
    }
}
