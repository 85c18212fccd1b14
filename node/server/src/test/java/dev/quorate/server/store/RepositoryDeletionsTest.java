package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.admin.v1.UploadTarget;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.store.SnapshotEntry.SnapshotState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each deletion of the repository, beside a complete snapshot that it must not take. {@link SnapshotRepositoryTest} has the rules of retention. */
class RepositoryDeletionsTest extends RepositoryFixture {
    private static final List<String> TWO = NODES.subList(0, 2);

    @Test
    void aNewUploadDeletesOnlyTheListsAndTablesThatHaveNoMarker() throws IOException {
        StoredPlace good = night(0);
        UploadTarget failed = begin("failed", TWO_WEEKS, 1);
        upload(failed, 1, TWO);

        assertThat(begin("failed", TWO_WEEKS, 2).getSeries()).isEqualTo(failed.getSeries());
        assertThat(session().list(good.folder("n1")).files().keySet())
                .hasSize(2)
                .allMatch(file -> file.contains(good.id()));
        assertSound(good);
    }

    @Test
    void aMarkerThatTheStoreFailsToSendIsNotTakenForAbsent() throws IOException {
        night(0);
        var before = FileTree.sizes(root);
        bucket.onOpen = key -> {
            throw StoreException.unavailable("the store is down", "wait");
        };

        assertThatThrownBy(() -> begin("next", TWO_WEEKS, 1)).hasMessageContaining("is down");
        assertThatThrownBy(() -> repository().delete("day0")).hasMessageContaining("is down");
        assertThatThrownBy(() -> repository().prune(day(99), name -> {}, held -> {}))
                .hasMessageContaining("is down");
        assertThat(FileTree.sizes(root)).isEqualTo(before);
    }

    @Test
    void theRemovalOfPiecesTakesEmptyFoldersButNoSnapshotWithSuchAName() throws IOException {
        StoredPlace named = store("last.piece", null, 0, TWO);
        Path series = root.resolve(OURS + "/000009-20310101T030000Z-only-failed");
        Files.createFile(Files.createDirectories(series.resolve("n1/runs")).resolve("abandoned.piece"));
        begin("next", null, 1);

        assertThat(series).doesNotExist();
        assertSound(named);
    }

    @Test
    void aNameThatFitsAnIncompleteSeriesAndASnapshotDeletesOnlyTheSeries() throws IOException {
        upload(begin("friday", null, 0), 0, List.of("n1"));
        StoredPlace complete = store("friday", TWO_WEEKS, 1, TWO);

        assertThat(repository().delete("friday").state()).isEqualTo(SnapshotState.INCOMPLETE);
        assertThat(listed()).extracting(SnapshotEntry::id).containsExactly(complete.id());
        assertSound(complete);
    }

    @Test
    void theNameOfASeriesThatHasASnapshotDeletesNothing() throws IOException {
        StoredPlace good = night(0);

        assertThatThrownBy(() -> repository().delete(listed().get(0).series().folder()))
                .hasMessageContaining("has no complete snapshot");
        assertSound(good);
    }

    @Test
    void aNameThatIsTheIdOfAnotherSnapshotDeletesNeither() throws IOException {
        StoredPlace first = night(0);
        store(first.id(), TWO_WEEKS, 1, TWO);

        assertThatThrownBy(() -> repository().delete(first.id())).hasMessageContaining("2 snapshots have the name");
        assertThat(names()).containsExactly("day0", first.id());
    }

    @Test
    void aDeletionLeavesTheFilesOfANeighbourWhoseMarkerIsDamaged() throws IOException {
        StoredPlace neighbour = night(0);
        night(1);
        flip(root.resolve(neighbour.marker()), 20);
        repository().delete("day1");

        assertThat(names()).containsExactly("day0");
        assertSound(neighbour);
    }

    @Test
    void aDeletionLeavesTheSnapshotOfThatNameInAnotherCluster() throws IOException {
        StoredPlace theirs = night(0);
        upload(begin("failed", null, 1), 1, List.of("n1"));
        cluster = OTHER;
        night(0);
        repository().delete("day0");

        assertThatThrownBy(() -> repository().delete("failed")).hasMessageContaining("has no complete snapshot");
        cluster = "";
        assertThatThrownBy(() -> repository().delete("day0")).hasMessageContaining("only reads the store");
        assertThat(names()).containsExactly("day0", "failed");
        assertSound(theirs);
    }

    @Test
    void pruningLeavesASnapshotThatWasCommittedAfterItsDecision() throws IOException {
        StoredPlace expired = night(0);
        StoredPlace late = night(1);
        Path hidden = Files.move(root.resolve(late.marker()), folder.resolve("marker"));
        store("one", null, 2, TWO);
        store("two", null, 3, TWO);
        bucket.onDelete = key -> {
            if (key.equals(expired.marker())) {
                Files.move(hidden, root.resolve(late.marker()));
            }
        };
        List<String> pruned = new ArrayList<>();
        repository().prune(day(15), pruned::add, held -> {});

        assertThat(pruned).containsExactly("day0");
        assertSound(late);
    }

    @Test
    void pruningThatCannotDeleteAMarkerLeavesItsFilesAndStillReportsTheNewSnapshot() throws IOException {
        night(0);
        StoredPlace held = night(1);
        night(10);
        bucket.onDelete = key -> {
            if (key.equals(held.marker())) {
                throw StoreException.unavailable("access denied", "grant it");
            }
        };
        UploadTarget target = begin("day30", TWO_WEEKS, 30);
        upload(target, 30, TWO);

        assertThat(commit(target, false, 30).pruningFailure()).isPresent();
        assertThat(names()).containsExactly("day1", "day10", "day30");
        assertSound(held);
    }

    @Test
    void pruningTakesAnExpiredIncompleteSeriesButNoSnapshotWithoutKeep() throws IOException {
        StoredPlace byHand = store("by-hand", null, 0, TWO);
        upload(begin("failed", TWO_WEEKS, 0), 0, List.of("n1"));
        night(20);
        night(30);

        assertThat(names()).containsExactly("by-hand", "day20", "day30");
        assertSound(byHand);
    }
}
