package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import java.nio.ByteBuffer;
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

    @Test
    void aSpanCountsAsRemovedInAllItsLeaves() {
        log.add(HashRange.ofLeaves(160, 479));

        assertThat(log.anySince(0, 300, 300)).isTrue();
        assertThat(log.anySince(0, 100, 160)).isTrue();
        assertThat(log.anySince(0, 480, 500)).isFalse();
        assertThat(log.anySince(1, 300, 300)).isFalse();
    }

    @Test
    void theLastRemovalsOfTwoShardsKeepTheirOwnNumbersOnDisk() {
        KeyHash upper = new KeyHash(-1, 0);
        RemovalLog other = new RemovalLog();
        log.add(BEFORE);
        log.add(SINCE);
        other.add(upper);
        LastRemovals lower = stored(log.lastRemovals().within(new ShardRange(0, 2, 1)));
        LastRemovals both = stored(lower.beside(other.lastRemovals().within(new ShardRange(1, 2, 1))));

        assertThat(ASKED).filteredOn(hash -> anySince(both, 1, hash)).containsExactly(SINCE);
        assertThat(anySince(both, 0, upper)).isTrue();
        assertThat(anySince(both, 1, upper)).isFalse();
        assertThat(anySince(lower, 1, upper))
                .as("without the note of its shard")
                .isTrue();
    }

    @Test
    void bytesThatMakeNoSenseVouchForNothing() {
        assertThat(anySince(LastRemovals.decode(ByteBuffer.allocate(25)), 1, NEVER))
                .isTrue();
    }

    private static LastRemovals stored(LastRemovals removals) {
        return LastRemovals.decode(removals.encode().asReadOnlyBuffer());
    }

    private static boolean anySince(LastRemovals removals, long count, KeyHash hash) {
        return removals.anySince(count, MerkleTree.leafOf(hash), MerkleTree.leafOf(hash));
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
