package dev.quorate.server.store;

import java.time.Instant;
import java.util.Optional;

/**
 * A line in the listing of a store: a snapshot, or a series that has none.
 *
 * @param id empty for an incomplete series
 * @param location the address of the series
 * @param marker empty if there is none, or it cannot be read
 */
public record SnapshotEntry(
        String name,
        String id,
        String clusterId,
        String location,
        SnapshotState state,
        Series series,
        Optional<Marker> marker) {

    /** What is known about a snapshot without reading its runs and tables. */
    public enum SnapshotState {
        COMPLETE,
        /** It was stored with too few parts. */
        UNSAFE,
        /** Another snapshot of its series is damaged, and they may share that file. */
        SUSPECT,
        DAMAGED,
        /** The store has moved some of its files to a class that must be thawed before a read. They may be thawed already. */
        ARCHIVED,
        INCOMPLETE
    }

    SnapshotEntry asArchived() {
        return new SnapshotEntry(name, id, clusterId, location, SnapshotState.ARCHIVED, series, marker);
    }

    /** When the snapshot was taken, or the incomplete series was begun. */
    public Optional<Instant> time() {
        return state == SnapshotState.INCOMPLETE ? Optional.of(series.begun()) : marker.map(Marker::time);
    }

    public Optional<Instant> keptUntil() {
        return marker.flatMap(known -> Optional.ofNullable(series.keep()).map(known.time()::plus));
    }
}
