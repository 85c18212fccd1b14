package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.reclaim.WaitingRecords;
import dev.quorate.core.reclaim.WaitingRecords.Prerequisite;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.Move;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node can tell which of its records only wait for their removal, and for how long. */
class WaitingRecordsTest {
    private static final String VALUE = randomText(1000);
    private static final Duration LIFE = Duration.ofSeconds(2);

    private LifecycleWorld world = new LifecycleWorld();

    @Test
    void aValueWaitsFromItsExpiryUntilItsCollection() {
        world.put(VALUE, LIFE);
        assertThat(waitingOn(world.b)).isEmpty();

        world.cluster.pass(LIFE.plusSeconds(1));
        WaitingRecords waiting = only(Prerequisite.COLLECTION, world.b);
        assertThat(waiting.records()).isOne();
        assertThat(waiting.bytes()).isBetween(750L, 1200L);
        assertThat(waiting.estimated()).isFalse();
        assertThat(waiting.longestWait()).isBetween(Duration.ofSeconds(57), LifecycleWorld.QUICK.longestCollection());

        world.collect();
        assertThat(waitingOn(world.b)).isEmpty();
    }

    @Test
    void aTombstoneThatIsHeldUpBecomesDue() {
        world.delete(world.put(VALUE, null));
        assertThat(only(Prerequisite.COLLECTION, world.b).longestWait()).isGreaterThan(Duration.ofSeconds(50));

        world.cluster.pass(Duration.ofSeconds(70));
        assertThat(only(Prerequisite.COLLECTION, world.b).longestWait()).isZero();
    }

    @Test
    void aLongestLifeKeepsAnExpiredValue() {
        world = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        world.put(VALUE, LIFE);
        world.cluster.pass(Duration.ofSeconds(10));

        Duration wait = only(Prerequisite.LONGEST_LIFE, world.b).longestWait();
        assertThat(wait).isGreaterThan(Duration.ofSeconds(45));
        world.cluster.pass(wait.plusSeconds(2));
        assertThat(waitingOn(world.b)).isEmpty();
    }

    @Test
    void aChangeFeedKeepsAnExpiredValue() {
        Bucket watched = LifecycleWorld.bucket("watched", 3, 3, 0).withFeed(ChangeFeed.of(86_400));
        world = new LifecycleWorld(watched.name(), LifecycleWorld.QUICK, watched);
        world.put(VALUE, LIFE);
        world.cluster.pass(Duration.ofSeconds(10));

        assertThat(only(Prerequisite.CHANGE_FEED, world.b).longestWait())
                .isBetween(Duration.ofHours(24), Duration.ofHours(25));
    }

    @Test
    void aSlotThatHasMovedWaitsForItsPurge() {
        world.put(VALUE, null);
        int slot = world.replica(world.b).ownership().slot(world.hash());
        world.change(edit -> edit.plan(Move.MoveKind.MOVE, slot, 1, world.b, world.d));
        world.cluster.pass(Duration.ofSeconds(5));

        assertThat(only(Prerequisite.PURGE, world.b).longestWait())
                .isBetween(Duration.ofSeconds(25), Duration.ofSeconds(30));
    }

    @Test
    void aDroppedBucketWaitsForItsSweep() {
        world = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        world.put(VALUE, null);
        // The sweep reads each record before it erases it, and the survey only scans.
        world.cluster.node(world.b).storage.holdReads();
        world.changeBuckets(catalog -> catalog.without(world.key().bucketId()));
        assertThat(only(Prerequisite.SWEEP, world.b).records()).isOne();

        world.cluster.node(world.b).storage.releaseReads();
        world.cluster.pass(Duration.ofSeconds(3));
        assertThat(waitingOn(world.b)).isEmpty();
    }

    @Test
    void dataBeyondTheBudgetIsEstimated() {
        String large = randomText(10_000);
        IntStream.iterate(0, key -> key + 1)
                .mapToObj(key -> "k" + key)
                .filter(key -> partOf(key) == partOf(LifecycleWorld.KEY))
                .limit(60)
                .forEach(key -> ClientCalls.wrote(
                        world.cluster, world.a, world.request(key, large, Bytes.EMPTY, LIFE, Mode.STRICT)));
        world.cluster.pass(LIFE.plusSeconds(1));

        WaitingRecords waiting = only(Prerequisite.COLLECTION, world.b);
        assertThat(waiting.estimated()).isTrue();
        assertThat(waiting.records()).isEqualTo(60);
    }

    /** The survey reads one page in each 64th of the hashes. */
    private int partOf(String key) {
        return world.replica(world.b)
                .keyspace()
                .hash(new Key(world.key().bucketId(), Bytes.utf8(key)))
                .slot(6);
    }

    /** Compression leaves three quarters of it. */
    private static String randomText(int length) {
        byte[] bytes = new byte[length * 3 / 4];
        new SplittableRandom(1).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private WaitingRecords only(Prerequisite cause, NodeId node) {
        List<WaitingRecords> waiting = waitingOn(node);
        assertThat(waiting).extracting(WaitingRecords::cause).containsExactly(cause);
        return waiting.get(0);
    }

    private List<WaitingRecords> waitingOn(NodeId node) {
        CompletableFuture<List<WaitingRecords>> waiting =
                world.cluster.node(node).core().shard().waitingRecords().toCompletableFuture();
        world.cluster.pass(Duration.ofMillis(10));
        assertThat(waiting).isCompleted();
        return waiting.join();
    }
}
