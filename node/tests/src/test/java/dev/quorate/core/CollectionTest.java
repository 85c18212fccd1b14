package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.gc.Collector;
import dev.quorate.core.gc.MemberPoll;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class CollectionTest {
    private final LifecycleWorld world = new LifecycleWorld();
    private final ManualCluster cluster = world.cluster;

    @Test
    void aTombstoneGoesFromAllNodesOnceTheFloorHasRisen() {
        world.delete(world.put("v", null));
        world.askFirstQuestion();
        assertThat(world.entries(Table.DATA)).isEqualTo(3);

        world.nextRing();
        world.raiseFloor();

        assertThat(world.entries(Table.DATA)).isZero();
        assertThat(world.entries(Table.MERKLE)).isZero();
        assertThat(world.entries(Table.DUE)).isZero();
    }

    @Test
    void aKeyThatIsWrittenBetweenTheQuestionsStays() {
        world.delete(world.put("v", null));
        world.askFirstQuestion();
        world.put("again", null);
        world.nextRing();
        world.raiseFloor();

        assertThat(world.values()).containsExactly("again");
        assertThat(cluster.node(world.a).count("tombstones_postponed_total")).isEqualTo(1);
    }

    @Test
    void aMemberThatIsAwayHoldsCollectionUpAndIsNamed() {
        world.delete(world.put("v", null));
        cluster.node(world.d).disconnect();
        world.askFirstQuestion();
        cluster.pass(Duration.ofMinutes(1));

        Collector.CollectionStatus status =
                cluster.node(world.a).core().shard().collector().status();
        assertThat(status.nodes()).containsExactly(world.d);
        assertThat(status.overdueSeconds()).isBetween(60L, 80L);
        assertThat(world.entries(Table.DATA)).isEqualTo(3);

        cluster.node(world.d).reconnect();
        world.collect();
        assertThat(world.entries(Table.DATA)).isZero();
        assertThat(cluster.node(world.a).core().shard().collector().status().overdueSeconds())
                .isZero();
    }

    @Test
    void aMemberThatHoldsNothingOfTheSlotReceivesNoKeys() {
        world.delete(world.put("v", null));
        List<PeerRequest> received = requestsOfCollection(world, world.d);
        world.collect();

        assertThat(world.entries(Table.DATA)).isZero();
        assertThat(received).hasSize(2).hasOnlyElementsOfType(PeerRequest.VouchForSpans.class);
    }

    @Test
    void aFallbackThatKeepsTheTombstoneAsAHintRemovesItToo() {
        world.delete(world.put("v", null));
        world.send(world.d, world.copyFrom(world.a).keptFor(world.b));
        assertThat(world.entries(Table.DATA)).isEqualTo(4);
        world.collect();

        assertThat(world.entries(Table.DATA) + world.entries(Table.HINTS)).isZero();
    }

    @Test
    void aMemberThatCannotScanItsSpanAnswersForEachKey() {
        world.delete(world.put("v", null));
        cluster.node(world.d).storage.damageBlock(HashRange.of(KeyHash.HIGHEST));
        List<PeerRequest> received = requestsOfCollection(world, world.d);
        world.askFirstQuestion();

        assertThat(received).hasAtLeastOneElementOfType(PeerRequest.Vouch.class);
    }

    @Test
    void aMemberAsksItsClusterForSpansOnBehalfOfALinkedOne() {
        world.delete(world.put("v", null));
        List<PeerRequest> received = requestsOfCollection(world, world.d);
        List<KeyDigest> keys = List.of(new KeyDigest(
                world.hash(),
                world.replica(world.a)
                        .tree()
                        .digest(world.hash(), world.copyFrom(world.a).object())));
        MemberPoll poll = new MemberPoll(
                world.replica(world.b), cluster.node(world.b).core().router()::onPeerRequest);
        List<PeerReply> replies = new ArrayList<>();
        for (PeerRequest.OfCollection step :
                List.of(new PeerRequest.Vouch(keys, List.of()), new PeerRequest.Collect(keys))) {
            poll.take(step, Duration.ofSeconds(1), replies::add);
            cluster.pass(Duration.ofMillis(100));
        }

        assertThat(((PeerReply.Vouched) replies.get(0)).testimonies())
                .extracting(testimony -> testimony.holding().cardinality())
                .containsExactlyInAnyOrder(1, 1, 1, 0);
        assertThat(received).hasSize(2).hasOnlyElementsOfType(PeerRequest.VouchForSpans.class);
        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aRunOutlastsRestartsInGoodOrder() {
        world.delete(world.put("v", null));
        world.askFirstQuestion();
        world.nextRing();
        world.cluster.node(world.d).stop();
        world.cluster.node(world.d).start();
        ManualCluster.Node away = world.cluster.node(world.b);
        away.stop();
        assertThat(away.storage.content(Table.META)).containsKey(Bytes.utf8("stop-note"));
        // The second question finds it away.
        world.raiseFloor();
        away.start();
        away.learnRing();
        world.cluster.pass(Duration.ofSeconds(4));

        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void aNodeThatStopsWhileItErasesADamagedSpanLeavesNoNote() {
        world.replica(world.b).erasures().raise(HashSpans.of(HashRange.of(world.hash())));
        cluster.node(world.b).stop();

        assertThat(cluster.node(world.b).storage.content(Table.META)).doesNotContainKey(Bytes.utf8("stop-note"));
    }

    @Test
    void aRunEndsIfAMemberStaysAwayFromTheSecondQuestion() {
        world.delete(world.put("v", null));
        world.askFirstQuestion();
        world.nextRing();
        cluster.node(world.d).stop();
        world.raiseFloor();
        assertThat(cluster.node(world.a).count("tombstones_postponed_total")).isZero();
        cluster.pass(Duration.ofSeconds(20));

        assertThat(cluster.node(world.a).count("tombstones_postponed_total")).isEqualTo(1);
        assertThat(world.entries(Table.DATA)).isEqualTo(3);
    }

    /** Fills with those that are sent to the node from now on. */
    private static List<PeerRequest> requestsOfCollection(LifecycleWorld world, NodeId node) {
        List<PeerRequest> requests = new ArrayList<>();
        world.cluster.lose(message -> {
            if (message.isRequest()
                    && message.to().equals(node)
                    && message.request() instanceof PeerRequest.OfCollection) {
                requests.add(message.request());
            }
            return false;
        });
        return requests;
    }

    @Test
    void theKeysOfABucketThatIsOpenedToLinksDuringTheirRunWaitForTheNext() {
        LifecycleWorld opened = openedBetweenTheQuestions();
        assertThat(opened.entries(Table.DATA)).isEqualTo(3);

        opened.collect();
        assertThat(opened.entries(Table.DATA)).isZero();
    }

    @Test
    @WithMistakes
    void withoutThatRuleTheyGoThoughNoLinkWasAsked() {
        assertThat(Planted.with("G17_THE_FIRST_LOOK_AT_THE_NOTE_COUNTS", CollectionTest::openedBetweenTheQuestions)
                        .entries(Table.DATA))
                .isZero();
    }

    private static LifecycleWorld openedBetweenTheQuestions() {
        Bucket local = LifecycleWorld.bucket("local", 3, 3, 0).withLocal(true);
        LifecycleWorld world = new LifecycleWorld(local.name(), LifecycleWorld.QUICK, local);
        world.changeBuckets(catalog -> catalog.notingAlwaysLocal(List.of(local.id())));
        world.delete(world.put("v", null));
        world.askFirstQuestion();
        world.changeBuckets(catalog -> catalog.with(local.withLocal(false)));
        world.raiseFloor();
        return world;
    }

    @Test
    void aFullDiskStillCollects() {
        world.delete(world.put("v", null));
        cluster.nodes().forEach(node -> node.storage.fill(true));
        world.collect();

        assertThat(world.entries(Table.DATA)).isZero();
    }

    @Test
    void theFloorIsCheckedAfterAMergeHasWaitedForItsRead() {
        world.without(world.b, () -> world.put("v", null));
        cluster.node(world.b).storage.holdReads();
        List<PeerReply> replies = world.send(world.b, world.copyFrom(world.a));
        world.nextRing();
        world.raiseFloor();
        cluster.node(world.b).storage.releaseReads();

        assertThat(replies).containsExactly(new PeerReply.Refused(PeerReply.Refusal.EXPIRED));
    }

    @Test
    void migratedTombstonesWithoutRemindersAreCollected() {
        ManualCluster old = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        old.restartWith(LifecycleWorld.QUICK);
        ClientCalls.wrote(old, new NodeId(1), ManualCluster.delete("k"));
        for (ManualCluster.Node node : old.nodes()) {
            WriteBatch asMigrated = new WriteBatch().andDelete(Table.META, Bytes.utf8("sweep"));
            node.storage.content(Table.DUE).keySet().forEach(reminder -> asMigrated.andDelete(Table.DUE, reminder));
            assertThat(node.storage.commit(asMigrated)).isNotNull();
            node.storage.sync();
            assertThat(node.storage.content(Table.DUE)).isEmpty();
            assertThat(node.storage.content(Table.DATA)).hasSize(1);
        }

        old.restartWith(LifecycleWorld.QUICK);
        old.pass(Duration.ofSeconds(6));
        old.commit(edit -> edit);
        long version = old.committedRing().version().packed();
        old.commit(edit -> edit.floor(version));
        old.allAdoptTheRing();
        old.pass(Duration.ofSeconds(4));

        assertThat(old.nodes())
                .allSatisfy(node -> assertThat(node.storage.content(Table.DATA)).isEmpty());
    }

    @Test
    void aDiskFromBeforeTheFloorServesNobody() {
        world.put("v", null);
        ManualCluster.Node old = returnAfterTheFloorRose(false);

        assertThat(old.core().state()).isEqualTo(NodeState.OLD_COPY);
        assertThat(old.core().whole().ring().state().floor())
                .as("it does not take the ring")
                .isZero();
        assertThat(ClientCalls.failure(world.get(world.b, 1, null)).details().get("cause"))
                .contains("old copy");
        assertThat(world.send(world.b, PeerRequest.Read.ofOwner(world.key(), PeerRequest.Keyed.ANY_ROW))
                        .get(0)
                        .refusal())
                .isNotNull();
    }

    @Test
    void anEmptyDiskIsWelcomeWithAnyRing() {
        world.put("v", null);
        ManualCluster.Node wiped = returnAfterTheFloorRose(true);

        assertThat(wiped.core().state()).isEqualTo(NodeState.READY);
        assertThat(wiped.core().whole().ring().state()).isEqualTo(cluster.committedRing());
    }

    /** It may serve before any peer has given it the ring, and what it stores then is no older than its disk. */
    @Test
    void aWipedFounderThatStoresBeforeItHasTheRingIsWelcomeAfterARestart() {
        ManualCluster.Node wiped = cluster.node(world.b);
        wiped.crash();
        world.nextRing();
        world.raiseFloor();
        wiped.wipe();
        writeAloneAndRestart(wiped);

        cluster.heal();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(wiped.core().state()).isEqualTo(NodeState.READY);
        assertThat(wiped.core().whole().ring().state()).isEqualTo(cluster.committedRing());
        assertThat(world.values()).containsExactly("v");
    }

    @Test
    void aDiskFromTheTimeOfTheFirstRingIsAnOldCopyToo() {
        ManualCluster old = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN);
        old.pass(Duration.ofSeconds(3));
        ClientCalls.wrote(old, new NodeId(1), ManualCluster.delete("k"));
        old.node(1).crash();
        old.commit(edit -> edit);
        long version = old.committedRing().version().packed();
        old.commit(edit -> edit.floor(version));
        old.allAdoptTheRing();
        old.node(1).start();
        old.pass(Duration.ofSeconds(3));

        assertThat(old.node(1).core().state()).isEqualTo(NodeState.OLD_COPY);
    }

    private void writeAloneAndRestart(ManualCluster.Node node) {
        cluster.isolate(node.id.number());
        node.start();
        ClientWrite alone = new ClientWrite(
                Bucket.DEFAULT_NAME,
                Bytes.utf8(LifecycleWorld.KEY),
                Bytes.utf8("v"),
                Bytes.EMPTY,
                Consistency.ONE,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
        ClientCalls.wrote(cluster, node.id, alone);

        node.start();
    }

    /** As after a virtual machine was reverted to a snapshot with its memory. */
    @Test
    void aProcessThatBeganWithAnEmptyDiskCanBecomeAnOldCopy() {
        world.put("v", null);
        cluster.commit(edit -> edit);
        long version = cluster.committedRing().version().packed();
        cluster.commit(edit -> edit.floor(version));
        cluster.node(world.a).learnRing();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(cluster.node(world.b).core().state()).isEqualTo(NodeState.OLD_COPY);
    }

    @Test
    void noRunBeginsWhileTheRingIsPaused() {
        world.delete(world.put("v", null));
        world.change(edit -> edit.paused(true));
        cluster.pass(Duration.ofMinutes(2));

        assertThat(cluster.node(world.a).count("tombstones_postponed_total")).isZero();
        assertThat(cluster.node(world.a).core().shard().collector().status().overdueSeconds())
                .isGreaterThan(100);
    }

    private ManualCluster.Node returnAfterTheFloorRose(boolean wiped) {
        ManualCluster.Node node = cluster.node(world.b);
        node.crash();
        world.nextRing();
        world.raiseFloor();
        if (wiped) {
            node.wipe();
        }
        node.start();
        cluster.pass(Duration.ofSeconds(3));
        return node;
    }

    @Test
    void aDroppedBucketIsSweptAwayWithItsHintsAlsoOnANodeThatWasAway() {
        LifecycleWorld sessions = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        sessions.without(sessions.b, () -> sessions.put("v", null));
        PeerRequest.Replicate late = sessions.copyFrom(sessions.a);
        sessions.without(sessions.c, () -> sessions.changeBuckets(catalog -> catalog.without(3)));
        sessions.cluster.pass(Duration.ofSeconds(3));

        assertThat(sessions.send(sessions.b, late)).containsExactly(PeerReply.Replicated.INSTANCE);
        assertThat(sessions.entries(Table.DATA) + sessions.entries(Table.HINTS)).isZero();
        assertThat(ClientCalls.failure(sessions.get(sessions.a, 1, null)).kind())
                .isEqualTo(Failure.Kind.BUCKET_NOT_FOUND);
    }

    /** The sweep may have passed its place, and the record would stay. */
    @Test
    void aMergeThatWaitedDuringADropStoresNothing() {
        LifecycleWorld sessions = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        sessions.without(sessions.b, () -> sessions.put("v", null));
        ManualCluster.Node slow = sessions.cluster.node(sessions.b);
        slow.storage.holdReads();
        List<PeerReply> replies = sessions.send(sessions.b, sessions.copyFrom(sessions.a));
        sessions.changeBuckets(catalog -> catalog.without(3));
        long merges = slow.count("replica_merges_total");
        slow.storage.releaseReads();
        sessions.cluster.deliver();

        assertThat(replies).containsExactly(PeerReply.Replicated.INSTANCE);
        assertThat(slow.count("replica_merges_total")).isEqualTo(merges);
    }

    @Test
    void aReplicaFetchesTheRingForABucketThatItDoesNotKnowYet() {
        cluster.commit(
                edit -> edit.buckets(cluster.committedRing().buckets().with(LifecycleWorld.bucket("new", 9, 3, 0))));
        cluster.node(1).learnRing();
        ClientWrite toAll = new ClientWrite(
                "new",
                Bytes.utf8("k"),
                Bytes.utf8("v"),
                Bytes.EMPTY,
                Consistency.ALL,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                Mode.STRICT);

        assertThat(ClientCalls.answer(ClientCalls.write(cluster, new NodeId(1), toAll))
                        .report()
                        .primaries())
                .isEqualTo(3);
    }
}
