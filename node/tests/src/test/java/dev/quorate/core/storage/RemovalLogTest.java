package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.KeyHash;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalLogTest {
    private static final KeyHash BEFORE = new KeyHash(1L << 60, 1);
    private static final KeyHash SINCE = new KeyHash(2L << 60, 1);
    private static final KeyHash NEVER = new KeyHash(3L << 60, 1);
    private static final KeyHash IN_PURGED_SLOT = new KeyHash(4L << 60, -1);
    private static final List<KeyHash> ASKED = List.of(BEFORE, SINCE, NEVER, IN_PURGED_SLOT);

    private final RemovalLog log = new RemovalLog();

    @Test
    void namesExactlyTheKeysRemovedSinceWhileItHasThemAll() {
        assertThat(removedAfterAPurgeOf(RemovalLog.KEPT - 1)).containsExactly(SINCE);
    }

    @Test
    void stillNamesAKeyThatItHasJustDropped() {
        assertThat(removedAfterAPurgeOf(RemovalLog.KEPT)).containsExactly(SINCE);
    }

    @Test
    void aLargePurgeRaisesDoubtsOnlyAboutItsOwnRange() {
        assertThat(removedAfterAPurgeOf(2 * RemovalLog.KEPT)).containsExactly(SINCE, IN_PURGED_SLOT);
    }

    private List<KeyHash> removedAfterAPurgeOf(int keys) {
        log.add(BEFORE);
        long firstQuestion = log.count();
        log.add(SINCE);
        for (int key = 0; key < keys; key++) {
            log.add(new KeyHash(IN_PURGED_SLOT.high(), key));
        }
        return log.removedSince(firstQuestion, ASKED).stream()
                .mapToObj(ASKED::get)
                .toList();
    }
}
