package dev.quorate.server.store;

import dev.quorate.server.store.SnapshotEntry.SnapshotState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A series with its markers, as the store has shown it. A plain value.
 *
 * @param location its address, for people
 * @param snapshots in the order of their uploads
 */
record StoredSeries(
        String clusterId, Series series, String location, FolderContents contents, List<MarkedSnapshot> snapshots) {

    /**
     * @param marker empty if it is damaged, in the format of a later release, or archived and not thawed
     * @param archived whether the marker is in an archive class, thawed or not
     */
    record MarkedSnapshot(StoredPlace place, Optional<Marker> marker, boolean archived) {
        /** 0 if it is unknown. */
        long number() {
            return marker.map(Marker::number).orElse(0L);
        }

        boolean isSafe() {
            return marker.filter(known -> !known.unsafe()).isPresent();
        }
    }

    String folder() {
        return clusterId + "/" + series.folder();
    }

    /** The members that have a folder. */
    List<String> nodes() {
        return contents.folders().stream()
                .filter(name -> name.matches("n[1-9][0-9]{0,8}"))
                .toList();
    }

    /** The names of the damage notes. */
    Stream<String> notes() {
        return contents.files().keySet().stream().filter(StoredPlace.NOTE.asMatchPredicate());
    }

    private boolean hasKnownDamage() {
        return notes().findAny().isPresent();
    }

    boolean hasUnreadableMarker() {
        return snapshots.stream().anyMatch(snapshot -> snapshot.marker.isEmpty());
    }

    boolean hasArchivedMarker() {
        return snapshots.stream().anyMatch(MarkedSnapshot::archived);
    }

    /** By which an operator removes it. */
    String nameOfIncomplete() {
        return series.keep() == null ? series.only() : series.folder();
    }

    /** Whether it has only the files of an upload or a removal that has not ended. */
    boolean isIncomplete() {
        return snapshots.isEmpty();
    }

    Retention.SeriesFacts facts() {
        return new Retention.SeriesFacts(
                series,
                snapshots.stream().mapToLong(MarkedSnapshot::number).reduce(series.number(), Math::max),
                snapshots.stream()
                        .flatMap(snapshot -> snapshot.marker.stream())
                        .map(Marker::time)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                hasKnownDamage() || hasUnreadableMarker());
    }

    /** The latest one that is neither unsafe nor in a series with known damage. */
    Optional<MarkedSnapshot> lastGood() {
        return hasKnownDamage()
                ? Optional.empty()
                : snapshots.stream().filter(MarkedSnapshot::isSafe).reduce((earlier, later) -> later);
    }

    SnapshotEntry entry(MarkedSnapshot snapshot) {
        StoredPlace place = snapshot.place;
        return new SnapshotEntry(
                place.name(), place.id(), clusterId, location, stateOf(snapshot), series, snapshot.marker);
    }

    SnapshotEntry entryOfIncomplete() {
        return new SnapshotEntry(
                nameOfIncomplete(), "", clusterId, location, SnapshotState.INCOMPLETE, series, Optional.empty());
    }

    private SnapshotState stateOf(MarkedSnapshot snapshot) {
        if (notes().anyMatch(note -> note.contains("." + snapshot.place.id() + "."))) {
            return SnapshotState.DAMAGED;
        }
        if (snapshot.marker.isEmpty()) {
            return snapshot.archived ? SnapshotState.ARCHIVED : SnapshotState.DAMAGED;
        }
        if (snapshot.archived) {
            return SnapshotState.ARCHIVED;
        }
        if (!snapshot.isSafe()) {
            return SnapshotState.UNSAFE;
        }
        return hasKnownDamage() ? SnapshotState.SUSPECT : SnapshotState.COMPLETE;
    }
}
