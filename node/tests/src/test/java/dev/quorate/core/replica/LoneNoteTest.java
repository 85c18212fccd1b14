package dev.quorate.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import org.junit.jupiter.api.Test;

/** Which writes of a disk its note selects (rules.md Y12). */
class LoneNoteTest {
    private static final Actor SELF = new Actor(1, 4, 7);
    private static final int NOTED_SECONDS = 500_000;

    private static StoredRecord written(long sequence, int seconds) {
        return new VersionRules((kept, dropped) -> {})
                .put(
                        null,
                        new Key(1, Bytes.utf8("key")),
                        CausalContext.EMPTY,
                        new Dot(SELF, sequence),
                        HybridClock.ofMillis(ExpiryTimes.millisOf(seconds, 0)),
                        Sibling.Content.VALUE,
                        Bytes.utf8("value"),
                        seconds);
    }

    @Test
    void anOldWriteOfABusierLoopIsNotRescuedDespiteItsHigherDot() {
        LoneNote note = new LoneNote(new Dot(SELF, 1_000), NOTED_SECONDS);

        assertThat(note.writesIn(written(5_000_000, NOTED_SECONDS - 86_400))).isNull();
        assertThat(note.writesIn(written(5_000_001, NOTED_SECONDS))).isNotNull();
        assertThat(note.writesIn(written(1_000, NOTED_SECONDS))).isNotNull();
        assertThat(note.writesIn(written(999, NOTED_SECONDS))).isNull();
    }

    @Test
    void norIsItRescuedBesideANewWriteOfItsKey() {
        StoredRecord old = written(5_000_000, NOTED_SECONDS - 86_400);
        StoredRecord both = new VersionRules((kept, dropped) -> {})
                .merge(old, old.key(), written(5_000_002, NOTED_SECONDS).object());
        assertThat(both.object().dots()).hasSize(2);

        assertThat(new LoneNote(new Dot(SELF, 1_000), NOTED_SECONDS)
                        .writesIn(both)
                        .object()
                        .dots())
                .containsExactly(new Dot(SELF, 5_000_002));
    }

    @Test
    void theNoteOfARetryCoversItsFirstAttempt() {
        StoredRecord first = written(7, NOTED_SECONDS - 5);
        StoredRecord both = new VersionRules((kept, dropped) -> {})
                .merge(first, first.key(), written(9, NOTED_SECONDS).object());

        assertThat(LoneNote.of(new Dot(SELF, 7), both.object(), NOTED_SECONDS)
                        .writesIn(both)
                        .object()
                        .dots())
                .hasSize(2);
    }
}
