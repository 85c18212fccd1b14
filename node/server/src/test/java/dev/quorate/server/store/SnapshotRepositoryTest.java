package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.admin.v1.UploadTarget;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.store.SnapshotEntry.SnapshotState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the store keeps, and what it lets go. */
class SnapshotRepositoryTest extends RepositoryFixture {
    @Test
    @Tag("full")
    void threeMonthsKeepEverySnapshotForItsTimeInAFewSeries() throws IOException {
        StoredPlace byHand = store("by-hand", null, 0, NODES);
        StoredPlace yearly = store("yearly", Duration.ofDays(365), 0, NODES);
        Map<Integer, StoredPlace> nights = new TreeMap<>();
        for (int day = 0; day <= 92; day += 4) {
            nights.put(day, night(day));

            assertThat(sentBytes > partBytes()).as("all is sent on day %d", day).isEqualTo(day % 8 == 0);
            assertThat(names()).contains("day" + Math.max(0, day - 12)).doesNotContain("day" + (day - 20));
            assertThat(session().list(OURS).folders()).hasSizeLessThanOrEqualTo(5);
        }
        for (StoredPlace kept : List.of(byHand, yearly, nights.get(80), nights.get(92))) {
            assertSound(kept);
        }
    }

    @Test
    @Tag("full")
    void theJobOfAnEmptyClusterLeavesTheSnapshotsOfTheLostOne() throws IOException {
        StoredPlace last = night(0);
        var before = FileTree.sizes(root.resolve(OURS));
        cluster = OTHER;
        for (int day : List.of(0, 30, 60, 90)) {
            night(day);
        }

        assertThatThrownBy(() -> repository().delete("day0"))
                .hasMessageContaining("has no complete snapshot day0 of cluster " + OTHER);
        assertThatThrownBy(() -> repository().delete(last.id())).isInstanceOf(StoreException.class);
        assertThat(names()).containsExactly("day0", "day60", "day90");
        assertSound(last);
        assertThat(FileTree.sizes(root.resolve(OURS))).isEqualTo(before);
    }

    @Test
    void oneClockThatIsYearsAheadExpiresNothing() throws IOException {
        for (int day : List.of(0, 7, 8)) {
            night(day);
        }
        UploadTarget target = begin("wrong", TWO_WEEKS, 4000);
        upload(target, 4000, NODES.subList(0, 1));
        upload(target, 9, NODES.subList(1, 3));

        assertThat(commit(target, false, 4000).pruned()).isEmpty();
        assertThat(repository().lastStored()).contains(day(9));
        assertThat(night(10).series()).doesNotEndWith(target.getSeries());
    }

    @Test
    void neitherDoesOneOfOnlyTwoClocks() throws IOException {
        night(0);
        night(7);
        UploadTarget target = begin("wrong", TWO_WEEKS, 4000);
        upload(target, 4000, List.of("n1"));
        upload(target, 8, List.of("n2"));
        commit(target, false, 4000);

        assertThat(names()).containsExactly("day0", "day7", "wrong");
    }

    @Test
    void failedNightsDoNotPileUpAndTheirSeriesCanBeRemoved() throws IOException {
        StoredPlace good = night(0);
        upload(begin("failed", TWO_WEEKS, 7), 7, List.of("n1"));
        UploadTarget again = begin("again", TWO_WEEKS, 8);

        assertThat(session().list(OURS + "/" + again.getSeries() + "/n1").files())
                .isEmpty();
        assertThat(names()).containsExactly("day0", again.getSeries());
        repository().delete(again.getSeries());
        assertThat(session().list(OURS).folders()).hasSize(1);
        assertSound(good);
    }

    @Test
    @Tag("full")
    void theLastTwoSeriesStayWhateverAllClocksSay() throws IOException {
        StoredPlace previous = night(0);
        for (int day : List.of(4000, 8000, -4000, 1, 12_000)) {
            StoredPlace latest = night(day);

            assertSound(previous);
            assertSound(latest);
            assertThat(repository().lastStored()).contains(day(day));
            previous = latest;
        }
    }

    @Test
    void unsafeDamagedAndVanishedSnapshotsReplaceNoGoodOne() throws IOException {
        StoredPlace good = night(0);
        store("unsafe", TWO_WEEKS, 20, List.of("n1"));
        StoredPlace rotten = night(40);
        flip(run(rotten, "n1"), 9000);
        assertThat(verify(rotten, "n1")).isNotEmpty();
        assertThat(repository().lastStored()).contains(day(0));
        Files.delete(run(night(60), "n2"));
        night(80);
        assertSound(good);

        night(100);
        assertThat(names()).containsExactly("day80", "day100");
    }

    @Test
    void aSeriesIsAsLateAsItsLastSnapshot() throws IOException {
        night(0);
        store("one", null, 1, NODES);
        store("two", null, 2, NODES);
        StoredPlace lastGood = night(3);
        store("unsafe", TWO_WEEKS, 30, List.of("n1"));

        assertSound(lastGood);
    }

    @Test
    @Tag("full")
    void twoJobsAtOnceBothEndWhole() throws IOException {
        night(0);
        night(10);
        UploadTarget slow = begin("slow", TWO_WEEKS, 30);
        UploadTarget fast = begin("fast", TWO_WEEKS, 30);
        upload(slow, 30, List.of("n1"));
        upload(fast, 30, NODES);
        assertThat(commit(fast, false, 30).pruned()).containsExactly("day0");
        upload(slow, 30, List.of("n2"));
        commit(slow, false, 30);

        assertThat(names()).containsExactly("day10", "fast", "slow");
        for (String name : names()) {
            assertSound(catalog().find(name, "", "").place());
        }
    }

    @Test
    void tooFewPartsCompleteAndPruneNothingAndTheNextAttemptUsesTheirRuns() throws IOException {
        night(0);
        night(10);
        UploadTarget first = begin("friday", null, 50);
        upload(first, 50, List.of("n3"));
        Path piece = Files.createFile(root.resolve(OURS + "/" + first.getSeries() + "/n3/runs/abandoned.piece"));

        assertThat(commit(first, false, 50).parts().incompleteBuckets()).containsExactly("default");
        assertThat(listed())
                .extracting(SnapshotEntry::state)
                .containsExactly(SnapshotState.COMPLETE, SnapshotState.COMPLETE, SnapshotState.INCOMPLETE);

        StoredPlace second = store("friday", null, 51, NODES);
        assertThat(sentBytes).isLessThan(partBytes());
        assertThat(verify(second, "n3")).isEmpty();
        assertThat(piece).doesNotExist();
        assertThatThrownBy(() -> begin("friday", TWO_WEEKS, 52)).hasMessageContaining("has a snapshot friday");
    }

    @Test
    void aRemovalLeavesSharedRunsAndCanBeRepeated() throws IOException {
        night(0);
        StoredPlace second = night(1);
        Files.delete(root.resolve(store("half-removed", null, 2, NODES).marker()));

        store("half-removed", TWO_WEEKS, 2, NODES);
        repository().delete("day0");
        assertSound(second);
        repository().delete(second.id());
        assertThat(repository().delete("half-removed").state()).isEqualTo(SnapshotState.INCOMPLETE);
        assertThat(repository().delete("half-removed").state()).isEqualTo(SnapshotState.COMPLETE);
        assertThat(root.resolve(OURS)).isEmptyDirectory();
    }

    @Test
    @Tag("full")
    void aSeriesWithAnUnreadableMarkerIsNeverPruned() throws IOException {
        StoredPlace first = night(0);
        flip(root.resolve(first.marker()), 20);
        night(20);
        night(40);

        assertSound(first);
        assertThat(listed().get(0).state()).isEqualTo(SnapshotState.DAMAGED);
    }
}
