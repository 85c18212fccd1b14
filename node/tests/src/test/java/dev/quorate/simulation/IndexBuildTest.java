package dev.quorate.simulation;

import static dev.quorate.simulation.IndexStory.BUCKET;
import static dev.quorate.simulation.IndexStory.BY_AGE;
import static dev.quorate.simulation.IndexStory.BY_CITY;
import static dev.quorate.simulation.IndexStory.KEY;
import static dev.quorate.simulation.IndexStory.answer;
import static dev.quorate.simulation.IndexStory.failure;
import static dev.quorate.simulation.IndexStory.in;
import static dev.quorate.simulation.IndexStory.query;
import static dev.quorate.simulation.IndexStory.writing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.world.SimLoops;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds give entries to all keys, also beside older coordinators, moves and losses (indexes.md IX8, IX9, IX11). */
class IndexBuildTest {
    private static BuildProgress progress(IndexStory story, int node) {
        List<BuildProgress> builds = story.await(story.begin(node, process -> {
            CompletableFuture<List<BuildProgress>> answer = new CompletableFuture<>();
            process.shard().indexes().askForBuilds(answer::complete);
            return answer;
        }));
        assertThat(builds).hasSize(1);
        return builds.get(0);
    }

    private static void assertNotReady(IndexStory story) {
        assertThat(failure(story.page(1, query(BY_CITY, "Oslo"))).kind()).isEqualTo(Failure.Kind.INDEX_NOT_READY);
    }

    @Test
    void twoIndexesAreBuiltAtOnceAndCountTheKeysThatTheySkip() {
        IndexStory.Site site = new IndexStory.Site().founders(4);
        site.loops = SimLoops.MAX;
        IndexStory story = site.with();
        List<String> keys = story.fill(50, in("Oslo"));
        story.put(1, "ageless", "{\"city\":\"Bergen\",\"age\":\"unknown\"}");
        story.put(1, "text", "no JSON");
        story.put(1, "deleted", null);
        story.pass(100);
        long accepts = story.count("consensus_accepts_total");

        story.create(BY_CITY);
        story.create(BY_AGE);
        story.awaitReady(BY_CITY);
        story.awaitReady(BY_AGE);

        assertThat(story.count("consensus_accepts_total"))
                .as("no key is written again")
                .isEqualTo(accepts);
        assertThat(story.find(2, BY_CITY, "Oslo")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(story.find(3, BY_AGE)).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(story.index("by-city").skippedKeys()).isEqualTo(1);
        assertThat(story.index("by-age").skippedKeys()).isEqualTo(2);
    }

    @Test
    void aBuildWaitsForAnOwnerThatIsDownAndNamesIt() {
        IndexStory story = IndexStory.with();
        List<String> keys = story.fill(10, in("Oslo"));
        story.cluster.kill(3);
        story.create(BY_CITY);
        story.pass(3_000);

        assertNotReady(story);
        assertThat(progress(story, 2).obstacle()).contains("waits for [n3]");

        story.cluster.revive(3);
        story.awaitReady(BY_CITY);
        assertThat(story.find(3, BY_CITY, "Oslo")).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void aBuildThatCannotMarkItsIndexAsReadySaysSo() {
        IndexStory story = IndexStory.with();
        story.put(1, KEY, in("Oslo"));
        story.park(IndexStory::storesEntry);
        story.create(BY_CITY);
        story.awaitParked();
        story.refuse(message -> message.request() instanceof PeerRequest.OfTopology);
        story.park(message -> false);
        story.pass(15_000);

        assertNotReady(story);
        assertThat(progress(story, 2).obstacle()).contains("the ring cannot change", "NO_VOTER_MAJORITY");

        story.heal();
        story.awaitReady(BY_CITY);
    }

    @Test
    void aBuildWaitsAtAnOversizedValueAndNotesItsProgress() {
        IndexStory story = IndexStory.with();
        List<String> keys = story.fill(20, in("Oslo"));
        String last = Collections.max(
                keys, Comparator.comparing(key -> story.cluster.ring().hash(story.key(key))));
        story.put(1, last, "{\"city\":" + IntStream.range(0, 257).boxed().toList() + "}");
        story.create(BY_CITY);
        story.pass(3_000);

        assertNotReady(story);
        BuildProgress progress = progress(story, 2);
        assertThat(progress.obstacle()).contains(last, "the limit is 256");
        assertThat(progress.percent()).isBetween(50, 99);
        long stored = story.count("index_entries_stored_total");
        story.pass(60_000);
        assertThat(story.count("index_entries_stored_total"))
                .as("the keys before it are not stored again")
                .isEqualTo(stored);
        assertThat(BuildProgress.of(story.index("by-city"), "").percent()).isEqualTo(progress.percent());

        story.put(1, last, in("Oslo"));
        story.awaitReady(BY_CITY);
        assertThat(story.find(1, BY_CITY, "Oslo")).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void valuesWithTheMostEntriesAreBuiltAndWrittenOverSlowLines() {
        IndexStory.Site site = new IndexStory.Site();
        // In a burst, the simulated lines take up to nine times as long.
        site.latencyNanos = 20_000_000;
        IndexStory story = site.with();
        story.put(1, KEY, "{\"city\":" + IntStream.range(0, 256).boxed().toList() + "}");

        story.create(BY_CITY);
        story.awaitReady(BY_CITY);
        assertThat(story.find(2, BY_CITY, "255")).containsExactly(KEY);

        String others = "{\"city\":" + IntStream.range(256, 512).boxed().toList() + "}";
        IndexStory.answer(story.await(story.begin(
                1, process -> process.router().write(IndexStory.writing(KEY, others, null), Duration.ofSeconds(10)))));
        assertThat(story.find(2, BY_CITY, "511")).containsExactly(KEY);
    }

    @Test
    void aBuildWaitsForAnOwnerThatDoesNotKnowTheIndex() {
        IndexStory story = IndexStory.with();
        story.put(1, KEY, in("Oslo"));
        story.refuse(message -> message.request() instanceof PeerRequest.OfTopology
                && (message.to().number() == 3 || message.from().number() == 3));
        story.create(BY_CITY);
        story.pass(3_000);

        assertThat(story.cluster.process(3).ring().buckets().entryBuckets()).isEmpty();
        assertNotReady(story);

        story.heal();
        story.awaitReady(BY_CITY);
        story.assertFoundIn("Oslo");
    }

    @Test
    void aBuildSettlesAProposalThatOnlyOneOwnerHas() {
        IndexStory story = IndexStory.with();
        List<Integer> owners = story.owners(story.key(KEY));
        int first = owners.get(0);
        story.put(first, KEY, in("Oslo"));
        story.refuse(message -> message.request() instanceof PeerRequest.Vote);
        assertThat(failure(story.write(first, KEY, in("Bergen"))).kind().nothingWritten())
                .isFalse();
        story.pass(3_000);
        story.heal();

        story.create(BY_CITY);
        story.awaitReady(BY_CITY);

        story.refuse(message -> IndexStory.isForwarded(message)
                || message.request() instanceof PeerRequest.Vote && message.to().number() == first);
        story.assertFoundByItsValue(owners.get(1));
    }

    @Test
    void anAcceptThatWasComputedBeforeTheIndexIsRefusedAfterItsBuild() {
        IndexStory story = IndexStory.with(BY_AGE);
        int first = story.owners(story.key(KEY)).get(0);
        story.put(first, KEY, in("Oslo"));
        story.pass(100);
        int older = story.index("by-age").id();
        story.park(message -> message.request() instanceof PeerRequest.Keyed keyed
                && keyed.key().bucketId() == older);
        var write = story.beginWrite(first, writing(KEY, in("Bergen"), null));
        story.awaitParked();

        story.create(BY_CITY);
        story.awaitReady(BY_CITY);
        story.heal();

        answer(story.await(write));
        story.assertFoundIn("Bergen");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void theOwnerOfAnEntryLeavesOrIsReplacedDuringAWriteAndABuild(boolean dies) {
        IndexStory story = new IndexStory.Site().founders(5).with(BY_CITY);
        List<String> keys = story.fill(20, in("Oslo"));
        int leaver = Collections.max(story.owners(story.entryOf(KEY, in("Bergen"))));
        story.park(IndexStory::storesEntry);
        story.create(BY_AGE);
        story.awaitParked();
        var write = story.beginWrite(1, writing(KEY, in("Bergen"), null));
        story.pass(20);

        if (dies) {
            story.cluster.kill(leaver);
        }
        story.operator.commit(dies ? new StagedChange.Replace(null, false) : new StagedChange.Leave(), leaver);
        story.runUntil(() -> !story.owners(story.entryOf(KEY, in("Bergen"))).contains(leaver));
        story.heal();
        story.await(write);
        story.awaitReady(BY_AGE);
        story.runUntil(() -> story.cluster.ring().latest().moves().isEmpty());
        story.pass(5_000);

        List<String> moved = story.get(1, KEY) == null ? List.of() : List.of(KEY);
        assertThat(story.find(1, BY_CITY, "Bergen")).isEqualTo(moved);
        assertThat(story.find(1, BY_CITY, "Oslo")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(story.find(1, BY_AGE))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(keys.stream(), moved.stream()).toList());
    }

    @Test
    void aLateBuilderCannotFinishAnIndexThatWasRebuilt() {
        IndexStory story = IndexStory.with();
        story.put(1, KEY, in("Oslo"));
        story.park(IndexStory::storesEntry);
        story.create(BY_CITY);
        Index former = story.index("by-city");
        story.operator.change(
                (topology, done) -> topology.rebuildIndex(BUCKET, "by-city", former.id(), IndexStory.TIMEOUT, done));

        story.operator.change((topology, done) -> topology.noteIndexProgress(former.withProgress(null, 0), done));

        assertNotReady(story);
        story.heal();
        story.awaitReady(BY_CITY);
        story.assertFoundIn("Oslo");
    }

    @Test
    @Tag("full")
    void anUnsafeReplacementRebuildsTheIndex() {
        IndexStory story = new IndexStory.Site().founders(6).with(BY_CITY);
        List<String> keys = story.fill(20, in("Oslo"));
        List<NodeId> voters = story.cluster.ring().latest().voters();
        List<Integer> lost = List.of(5, 6);
        assertThat(voters.stream()
                        .filter(voter -> !lost.contains(voter.number()))
                        .count())
                .isGreaterThan(voters.size() / 2);
        lost.forEach(story.cluster::kill);

        story.operator.commit(new StagedChange.Replace(null, true), 5, 6);

        assertNotReady(story);
        assertCompleteAgain(story, keys);
    }

    @Test
    @Tag("full")
    void aLostDiskRebuildsTheIndexOfABucketWithOneReplica() {
        IndexStory.Site site = new IndexStory.Site().founders(4);
        site.n = 1;
        site.loops = 2;
        IndexStory story = site.with(BY_CITY);
        List<String> keys = story.fill(20, in("Oslo"));
        int holder = story.owners(story.entryOf(KEY, in("Oslo"))).get(0);
        int former = story.index("by-city").id();

        story.refuse(message -> message.request() instanceof PeerRequest.PrepareRing);

        story.cluster.kill(holder);
        story.cluster.wipe(holder);
        // The second start finds the ring on the disk.
        for (int start = 0; start < 2; start++) {
            story.cluster.revive(holder);
            story.pass(15_000);
            assertThat(story.page(holder, query(BY_CITY, "Oslo"))).isInstanceOf(Result.Failed.class);
            story.cluster.kill(holder);
        }
        story.cluster.revive(holder);
        story.heal();

        story.runUntil(() -> story.index("by-city").id() != former);
        assertThat(story.index("by-city").isReady()).isFalse();
        assertCompleteAgain(story, keys);
    }

    @Test
    @Tag("full")
    void anOlderCopyRebuildsAnIndexThatItsRingLacks() {
        IndexStory.Site site = new IndexStory.Site().founders(4);
        site.n = 1;
        IndexStory story = site.with();
        List<String> keys = story.fill(20, in("Oslo"));
        story.refuse(message -> message.request() instanceof PeerRequest.RecallVotes
                || message.request() instanceof PeerRequest.ReadAccepted);
        story.cluster.onAny(process -> process.core().whole().topology().distrustVotes());
        story.create(BY_CITY);
        story.pass(5_000);
        int former = story.index("by-city").id();

        story.heal();
        story.pass(30_000);

        assertThat(story.index("by-city").id()).isNotEqualTo(former);
        assertCompleteAgain(story, keys);
    }

    @Test
    @Tag("full")
    void aRecoveryOfTheVotersAndAnAcceptedLossRebuildTheIndex() {
        IndexStory story = new IndexStory.Site().founders(3).with(BY_CITY);
        List<String> keys = story.fill(20, in("Oslo"));
        int first = story.index("by-city").id();
        story.operator.change((topology, done) -> topology.prepareLoss(bucket -> true, IndexStory.TIMEOUT, done));
        assertThat(story.index("by-city").id()).isNotEqualTo(first);
        assertCompleteAgain(story, keys);

        List<NodeId> lost = List.of(new NodeId(2), new NodeId(3));
        lost.forEach(node -> story.cluster.kill(node.number()));
        story.pass(20_000);
        story.operator.change((topology, done) ->
                topology.recover(lost, topology.recoveryConfirmation(lost), IndexStory.TIMEOUT, done));

        assertNotReady(story);
    }

    private static void assertCompleteAgain(IndexStory story, List<String> keys) {
        story.awaitReady(BY_CITY);
        story.pass(10_000);
        List<String> survivors =
                keys.stream().filter(key -> story.get(1, key) != null).toList();
        assertThat(story.find(1, BY_CITY, "Oslo")).isNotEmpty().containsExactlyInAnyOrderElementsOf(survivors);
    }

    @Test
    void theEntriesOfADroppedIndexOrBucketAreSwept() {
        IndexStory.Site site = new IndexStory.Site();
        site.collects = true;
        IndexStory story = site.with(BY_CITY, BY_AGE);
        story.fill(5, in("Oslo"));
        int id = story.index("by-city").id();

        story.operator.change((topology, done) -> topology.dropIndex(BUCKET, "by-city", id, IndexStory.TIMEOUT, done));
        story.pass(10_000);
        assertThat(failure(story.page(1, query(BY_CITY, "Oslo"))).kind()).isEqualTo(Failure.Kind.INDEX_NOT_FOUND);
        assertThat(story.entries()).hasSize(3 * 5);

        story.operator.change(
                (topology, done) -> topology.dropBucket(BUCKET, story.key(KEY).bucketId(), IndexStory.TIMEOUT, done));
        story.pass(10_000);
        assertThat(story.cluster.records()).isEmpty();
        assertThat(story.cluster.serving())
                .allMatch(node -> node.storage().content(Table.ORDER).isEmpty());
    }

    @Test
    @Tag("full")
    void entriesKeepTheNOfTheirBucketInAWiderRingAndWhenThatGrows() {
        IndexStory.Site site = new IndexStory.Site().founders(5);
        site.n = 2;
        IndexStory story = site.with();
        List<String> keys = story.fill(10, in("Oslo"));
        story.create(BY_CITY);
        story.awaitReady(BY_CITY);

        story.operator.change((topology, done) -> topology.stageReplicas(5, IndexStory.TIMEOUT, done));
        story.operator.commit(new StagedChange.Join(), 6);
        story.runUntil(() -> story.cluster.ring().table().width() == 5
                && !story.cluster.ring().latest().growth().isUnderWay());
        story.pass(15_000);
        long compared = story.count("anti_entropy_leaf_comparisons_total");
        story.pass(3_000);

        assertThat(story.count("anti_entropy_leaf_comparisons_total")).isEqualTo(compared);
        assertThat(story.entries()).hasSize(2 * 10);
        assertThat(story.find(6, BY_CITY, "Oslo")).containsExactlyInAnyOrderElementsOf(keys);
    }
}
