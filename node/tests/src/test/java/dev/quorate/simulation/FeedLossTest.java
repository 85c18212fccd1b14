package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cursors of a bucket expire when all replicas of some of its keys are lost, and only then (changes.md X12). */
@Tag("full")
class FeedLossTest {
    private OperatedCluster site;

    // By the N of the bucket.
    private final Map<Integer, Bytes> cursors = new TreeMap<>();

    @BeforeEach
    void start() {
        site = OperatedCluster.start(1, 2, 4, Tuning.DEFAULTS);
        for (int n = 1; n <= 3; n++) {
            site.create(new Bucket("n" + n, 1000 + n, n, n / 2 + 1, n / 2 + 1, Bucket.BlindWrites.OVERWRITE_SEEN)
                    .withFeed(ChangeFeed.of(3600)));
        }
        takeCursors();
    }

    @Test
    void restartsAndMovesLoseNothing() {
        site.cluster().kill(4);
        site.cluster().revive(4);
        site.pass(5);
        site.commit(new StagedChange.Join(), 5);
        site.pass(20);
        site.commit(new StagedChange.Leave(), 4);
        assertExpired();
    }

    @Test
    void aDiskIsLost() {
        loseDisk(4);
        assertExpired(1);
    }

    @Test
    void aDiskIsLostAndItsNodeLeavesBeforeTheNextPage() {
        loseDisk(4);
        site.commit(new StagedChange.Leave(), 4);
        assertExpired(1);
    }

    @Test
    void aDiskIsLostWhileTheRingCannotChange() {
        List.of(2, 3).forEach(site.cluster()::kill);
        loseDisk(4);
        assertThat(expired()).containsExactly(1);
    }

    @Test
    void aNodeLearnsThatItsDiskIsAnOlderCopy() {
        site.cluster().onAny(process -> process.core().whole().topology().distrustVotes());
        assertExpired(1);
    }

    @Test
    void aDeadNodeIsReplaced() {
        site.cluster().kill(4);
        site.commit(new StagedChange.Replace(null, true), 4);
        assertExpired(1);
    }

    @Test
    void bothOwnersOfASlotAreReplaced() {
        site.commit(new StagedChange.Join(), 5);
        site.pass(20);
        List.of(3, 4).forEach(site.cluster()::kill);
        site.commit(new StagedChange.Replace(null, true), 3, 4);
        assertExpired(1, 2);
    }

    // ---- Planted mistakes. Each repeats a story from above, and leaves a cursor valid although keys of its bucket are
    // lost.

    @Test
    @WithMistakes
    void aPlanThatKeepsTheFeedIsCaught() {
        Planted.during("X12_THE_FEED_OUTLIVES_A_LOSS", () -> {
            site.cluster().kill(4);
            site.commit(new StagedChange.Replace(null, true), 4);
            assertExpired();
        });
    }

    @Test
    @WithMistakes
    void aNodeThatKeepsQuietAboutItsLostDiskIsCaught() {
        Planted.during("X12_A_LOST_DISK_IS_NOT_REPORTED", () -> {
            loseDisk(4);
            site.commit(new StagedChange.Leave(), 4);
            assertExpired();
        });
    }

    @Test
    @WithMistakes
    void aRoundThatReliesOnTheRingAloneIsCaught() {
        Planted.during("X12_A_ROUND_RELIES_ON_THE_RING_ALONE", () -> {
            List.of(2, 3).forEach(site.cluster()::kill);
            loseDisk(4);
            assertThat(expired()).isEmpty();
        });
    }

    private void loseDisk(int node) {
        site.cluster().kill(node);
        site.cluster().wipe(node);
        site.cluster().revive(node);
        site.pass(10);
    }

    /** New cursors stay valid afterwards. */
    private void assertExpired(Integer... replicas) {
        site.pass(20);
        assertThat(expired()).containsExactly(replicas);
        takeCursors();
        site.pass(5);
        assertThat(expired()).isEmpty();
    }

    private void takeCursors() {
        for (int n = 1; n <= 3; n++) {
            cursors.put(n, OperatedCluster.answer(page(n, Bytes.EMPTY)).cursor());
        }
    }

    private List<Integer> expired() {
        return cursors.keySet().stream()
                .filter(n -> page(n, cursors.get(n)).match(page -> false, failure -> {
                    assertThat(failure.kind()).isEqualTo(Failure.Kind.CURSOR_EXPIRED);
                    return true;
                }))
                .toList();
    }

    private Result<ChangesAnswer> page(int n, Bytes cursor) {
        ClientChanges request =
                new ClientChanges("n" + n, Bytes.EMPTY, KeyHash.LOWEST, KeyHash.HIGHEST, cursor, Duration.ZERO);
        return site.call(router -> router.changes(request, OperatedCluster.PATIENCE));
    }
}
