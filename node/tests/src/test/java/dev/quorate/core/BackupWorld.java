package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.answerOf;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientPause.PauseAnswer;
import dev.quorate.core.operation.LockCensus;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed.FeedHold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls that a backup makes at node E of a {@link TransactionWorld}. */
final class BackupWorld {
    private static final Duration STEP = Duration.ofMillis(50);

    private final TransactionWorld world;

    BackupWorld(TransactionWorld world) {
        this.world = world;
    }

    void holdFeed() {
        LocalReplica member = world.replica(E);
        int now = member.nowSeconds();
        world.changeBuckets(all -> {
            Bucket bucket = all.named(Bucket.DEFAULT_NAME);
            return all.with(bucket.withFeed(bucket.feed()
                    .withHolds(
                            List.of(new FeedHold(1, now, now + 3600)),
                            member.node().ring().state().version(),
                            now)));
        });
    }

    CompletableFuture<Result<PauseAnswer>> send(long pauseId, Duration duration, LockCensus... since) {
        return world.nodes
                .router(E)
                .pause(new ClientPause(List.of(), List.of(since), List.of(), pauseId, duration), ConsensusWorld.TIMEOUT)
                .toCompletableFuture();
    }

    /** As a client gets it back. */
    LockCensus count() {
        return pause(0, Duration.ZERO);
    }

    LockCensus pause(long id, Duration duration) {
        return LockCensus.decode(awaited(send(id, duration)).census().encode());
    }

    boolean isQuietSince(LockCensus earlier) {
        return awaited(send(0, Duration.ZERO, earlier)).buckets().get(0).quiet().get(0);
    }

    private <A> A awaited(CompletableFuture<Result<A>> call) {
        for (long steps = ConsensusWorld.TIMEOUT.dividedBy(STEP); steps > 0 && !call.isDone(); steps--) {
            world.nodes.pass(STEP);
        }
        return answerOf(call);
    }

    CompletableFuture<Result<ChangesAnswer>> sendChanges(String prefix, Bytes cursor, boolean withLocks) {
        ClientChanges request = new ClientChanges(
                "", Bytes.utf8(prefix), KeyHash.LOWEST, KeyHash.HIGHEST, cursor, Duration.ZERO, withLocks);
        return world.nodes.router(E).changes(request, ConsensusWorld.TIMEOUT).toCompletableFuture();
    }

    /** The feed of one key, which stands for a bucket of its own. */
    final class KeyFeed {
        private final String key;
        private final boolean withLocks;
        private Bytes cursor = Bytes.EMPTY;

        KeyFeed(String key, boolean withLocks) {
            this.key = key;
            this.withLocks = withLocks;
            pass();
        }

        /** The values that have arrived since the last pass, with a dash for an absent key. */
        List<String> pass() {
            List<String> values = new ArrayList<>();
            ChangesAnswer page;
            do {
                page = awaited(sendChanges(key, cursor, withLocks));
                cursor = page.cursor();
                page.keys()
                        .forEach(entry -> values.add(
                                entry.siblings().isEmpty()
                                        ? "-"
                                        : entry.siblings().get(0).value().utf8()));
            } while (!page.caughtUp());
            return values;
        }
    }
}
