package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreProblem;
import dev.quorate.proto.admin.v1.UploadTarget;
import dev.quorate.server.grpc.snapshot.SnapshotCodec;
import dev.quorate.server.grpc.snapshot.StoreCodec;
import dev.quorate.server.store.SnapshotEntry.SnapshotState;
import dev.quorate.server.store.SnapshotRepository.CommitOutcome;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The repository in a bucket that archives old files, or keeps versions. */
class BucketFeaturesTest extends RepositoryFixture {
    private String runOf(StoredPlace place) {
        return place.file("n1", model.getRuns(0).getPath());
    }

    private static String listOf(StoredPlace place) {
        return place.file("n1", place.listName("n1"));
    }

    @Test
    void anArchivedRunIsSentAgainAlsoIfThePreviousListIsArchived() throws IOException {
        StoredPlace earlier = night(0);
        bucket.archived.addAll(List.of(runOf(earlier), listOf(earlier)));
        StoredPlace tonight = night(1);

        assertThat(tonight.series()).isEqualTo(earlier.series());
        assertSound(tonight);
    }

    @Test
    void aRunThatIsArchivedDuringTheUploadCompletesNoSnapshot() throws IOException {
        UploadTarget target = begin("friday", TWO_WEEKS, 0);
        upload(target, 0, NODES.subList(0, 2));
        bucket.archived.add(runOf(placeOf(target)));
        CommitOutcome outcome = commit(target, false, 0);

        assertThat(outcome.snapshot()).isEmpty();
        assertThat(outcome.parts().problems().get("n1")).contains("is archived");
    }

    @Test
    void anArchivedRunIsNoDamageAndCanBeReadWhenItIsThawed() throws IOException {
        StoredPlace place = night(0);
        bucket.archived.add(runOf(place));

        assertThatThrownBy(() -> verify(place, "n1")).hasMessageContainingAll("is archived", "thaw");
        assertThatThrownBy(() -> repository().inspect("day0", "", List.of()))
                .hasMessageContainingAll(runOf(place), "is archived", "thaw");
        assertThat(listed()).extracting(SnapshotEntry::state).containsExactly(SnapshotState.ARCHIVED);
        bucket.thawed = true;
        assertThat(repository().inspect("day0", "", List.of()).parts().suffice())
                .isTrue();
        assertSound(place);
    }

    @Test
    void anArchivedMarkerStopsNeitherTheListNorUploadsAndOnlyAnOperatorDeletesIt() throws IOException {
        bucket.archived.add(night(0).marker());
        night(20);
        night(40);

        assertThat(StoreCodec.listing(session()).getSnapshotsList())
                .extracting(SnapshotInStore::getState)
                .containsExactly(
                        SnapshotInStore.State.STATE_ARCHIVED,
                        SnapshotInStore.State.STATE_COMPLETE,
                        SnapshotInStore.State.STATE_COMPLETE);
        assertThatThrownBy(() -> repository().inspect("day0", "", List.of()))
                .hasMessageContainingAll("is archived", "thaw");
        // Before a removal, kvctl passes over the nodes that call the store unavailable.
        assertThat(SnapshotCodec.message(StoreException.archived("marker")).getKind())
                .isEqualTo(StoreProblem.Kind.KIND_REFUSED);
        repository().delete("day0");
        assertThat(names()).containsExactly("day20", "day40");
    }

    @Test
    void aSnapshotWhoseListIsArchivedReplacesNoOtherAndFailsNoPruning() throws IOException {
        StoredPlace first = night(0);
        bucket.archived.add(listOf(night(20)));
        night(40);

        assertSound(first);
    }

    private CommitOutcome commitOn(int day) throws IOException {
        UploadTarget target = begin("day" + day, TWO_WEEKS, day);
        upload(target, day, NODES.subList(0, 2));
        return commit(target, false, day);
    }

    @Test
    void aSeriesWithAnArchivedMarkerIsReportedAndStaysWhenItIsThawed() throws IOException {
        StoredPlace first = night(0);
        bucket.archived.add(first.marker());
        night(20);
        assertThat(commitOn(40).keptForArchive()).containsExactly(session().address(first.series()));

        bucket.thawed = true;
        assertThat(commitOn(41).keptForArchive()).containsExactly(session().address(first.series()));
        assertThat(repository().inspect("day0", "", List.of()).parts().suffice())
                .isTrue();
    }

    /** Amazon leaves small files in their class by default, so the marker of an archived snapshot is often not archived. */
    @Test
    void anExpiredSeriesStaysWhileOneOfItsFilesIsThawedAndGoesAfterwards() throws IOException {
        StoredPlace first = night(0);
        bucket.archived.add(runOf(first));
        night(20);
        bucket.thawed = true;

        assertThat(commitOn(40).keptForArchive()).containsExactly(session().address(first.series()));
        assertSound(first);

        bucket.thawed = false;
        CommitOutcome afterwards = commitOn(41);
        assertThat(afterwards.pruned()).containsExactly("day0");
        assertThat(afterwards.keptForArchive()).isEmpty();
    }

    @Test
    void aSnapshotWithAnArchivedRunReplacesNoOtherEvenIfItIsThawed() throws IOException {
        StoredPlace first = night(0);
        bucket.archived.add(runOf(night(20)));
        bucket.thawed = true;

        assertThat(commitOn(40).keptForArchive()).containsExactly(session().address(first.series()));
        assertSound(first);
    }

    @Test
    void onlyTheSnapshotsThatNeedAnArchivedFileAreListedAsArchived() throws IOException {
        bucket.archived.add(listOf(night(0)));
        night(1);

        assertThat(listed())
                .extracting(SnapshotEntry::state)
                .containsExactly(SnapshotState.ARCHIVED, SnapshotState.COMPLETE);
    }

    @Test
    void theFoldersOfDeletedFilesAreNoIncompleteSeries() throws IOException {
        bucket.listsDeletedFolders = true;
        night(0);
        upload(begin("failed", null, 1), 1, List.of("n1"));
        assertThat(names()).containsExactly("day0", "failed");
        repository().delete("day0");
        repository().delete("failed");

        assertThat(session().list(OURS).folders()).hasSize(2);
        assertThat(names()).isEmpty();
    }
}
