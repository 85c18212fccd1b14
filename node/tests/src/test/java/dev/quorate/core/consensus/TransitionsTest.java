package dev.quorate.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import org.junit.jupiter.api.Test;

class TransitionsTest {
    private static final RegisterOperation TOUCH = new RegisterOperation.ReadValue(1000);
    private static final long END_MILLIS = 1_800_000_000_000L;

    /** An earlier request of the batch may commit the intent (clocks.md Z6). */
    @Test
    void aTouchNeedsTheTimeIfOnlyTheValueOfAnIntentExpires() {
        assertThat(Transitions.mayNeedLivingValue(TOUCH, lockedToWrite(END_MILLIS)))
                .isTrue();
        assertThat(Transitions.mayNeedLivingValue(TOUCH, lockedToWrite(ExpiryTimes.NEVER)))
                .isFalse();
        assertThat(Transitions.mayNeedLivingValue(new RegisterOperation.ReadValue(0), lockedToWrite(END_MILLIS)))
                .isFalse();
    }

    private static RegisterState lockedToWrite(long expiryMillis) {
        Intent.Run run = Intent.Run.begun(new Key(1, Bytes.utf8("record")), 1, 1);
        Intent.NextValue next = new Intent.NextValue(Sibling.Content.VALUE, Bytes.utf8("v"), expiryMillis);
        return RegisterState.NOTHING.with(new Intent(run, 1, 0, 100, 7, next));
    }
}
