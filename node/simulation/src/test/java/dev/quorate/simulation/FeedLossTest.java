package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.ChangeRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.topology.RegisterRules;
import dev.quorate.core.version.VersionRules;
import dev.quorate.simulation.world.Subject;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cursors of a bucket expire when all replicas of some of its keys are lost, and only then (changes.md X12). */
class FeedLossTest {
    private OperatedCluster site;

    // By the N of the bucket.
    private final Map<Integer, Bytes> cursors = new TreeMap<>();

    @BeforeEach
    void start() {
        start(new Subject());
    }

    private void start(Subject subject) {
        site = OperatedCluster.start(1, 2, 4, Tuning.DEFAULTS, subject);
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
    void aPlanThatKeepsTheFeedIsCaught() {
        start(agreeingBy(new RegisterRules() {
            @Override
            public ChangeFeed afterLoss(ChangeFeed feed, RingVersion ring) {
                return feed;
            }
        }));
        site.cluster().kill(4);
        site.commit(new StagedChange.Replace(null, true), 4);
        assertExpired();
    }

    @Test
    void aNodeThatKeepsQuietAboutItsLostDiskIsCaught() {
        start(agreeingBy(new RegisterRules() {
            @Override
            public boolean losesKeysWithOneDisk(Bucket bucket) {
                return false;
            }
        }));
        loseDisk(4);
        site.commit(new StagedChange.Leave(), 4);
        assertExpired();
    }

    @Test
    void aRoundThatReliesOnTheRingAloneIsCaught() {
        ChangeRules trusting = new ChangeRules() {
            @Override
            public boolean hasLostOnlyReplicas(int replicas, long logOfCursor, long logOfMember) {
                return false;
            }
        };
        start(new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(new VersionRules((kept, dropped) -> {})) {
                    @Override
                    public ChangeRules changes() {
                        return trusting;
                    }
                };
            }
        });
        List.of(2, 3).forEach(site.cluster()::kill);
        loseDisk(4);
        assertThat(expired()).isEmpty();
    }

    private static Subject agreeingBy(RegisterRules planted) {
        return new Subject() {
            @Override
            public RegisterRules registerRules() {
                return planted;
            }
        };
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
