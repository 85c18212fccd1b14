package dev.quorate.gateway.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.sdk.QuorateException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SdkStoreTest {
    @Test
    void aStepReadsAgainIfItsWriteMeetsANodeThatDoesNotKnowAbsencesYet() {
        var refused = CompletableFuture.failedFuture(
                QuorateException.of(QuorateException.Reason.NOT_BUILT, "it needs level 12", false));

        assertThat(SdkStore.written(() -> refused, true, Refusals::of)).isCompletedWithValue(Store.Decided.CONFLICT);
        assertThat(SdkStore.written(() -> refused, false, Refusals::of)).isCompletedExceptionally();
    }
}
