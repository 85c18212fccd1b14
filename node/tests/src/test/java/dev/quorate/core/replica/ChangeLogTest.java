package dev.quorate.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CounterBase;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private static final Tally.Share LASTING = share(1, Sibling.NO_EXPIRY);

    /** Two nodes have created the counter at once, one of them with a TTL. Then an increment has ensured a shorter one. */
    @Test
    void aCounterIsLoggedAlsoWhenAnEnsuredExpiryPassesWithWhichNoShareEnds() {
        CounterState counter = new CounterState(
                new Tally(List.of(LASTING, share(2, 900)), List.of()),
                Tally.EMPTY,
                new TreeMap<>(Map.of(600, new Tally(List.of(LASTING), List.of()))),
                null);
        StoredRecord record = new StoredRecord(new Key(1, Bytes.utf8("k")), counter.toObject(500), null);
        assertThat(counter.at(600).value()).isLessThan(counter.at(599).value());

        assertThat(ChangeLog.nextExpiry(record.changedAt(500))).isEqualTo(600);
        assertThat(ChangeLog.nextExpiry(record.changedAt(600))).isEqualTo(900);
    }

    @Test
    void aCounterIsLoggedWhenItsBaseExpires() {
        CounterState counter = new CounterState(
                new Tally(List.of(share(2, 900)), List.of()),
                Tally.EMPTY,
                new TreeMap<>(),
                new CounterBase(1, LASTING.name(), 40, 600));
        StoredRecord record = new StoredRecord(new Key(1, Bytes.utf8("k")), counter.toObject(500), null);

        assertThat(ChangeLog.nextExpiry(record.changedAt(500))).isEqualTo(600);
        assertThat(ChangeLog.nextExpiry(record.changedAt(600))).isEqualTo(900);
    }

    private static Tally.Share share(int node, int expirySeconds) {
        return new Tally.Share(new Dot(new Actor(1, node, 1), 1), 1, 1, 1, expirySeconds);
    }
}
