package dev.quorate.server.grpc.snapshot;

import com.google.protobuf.Message;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.backup.v1.DamageNote;
import dev.quorate.proto.backup.v1.SnapshotMarker;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.store.FolderContents;
import dev.quorate.server.store.Retention;
import dev.quorate.server.store.Series;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * A series with its markers, as the store has shown it.
 *
 * @param snapshots in the order of their uploads
 */
record StoredSeries(String clusterId, Series series, FolderContents contents, List<MarkedSnapshot> snapshots) {
    static final String MARKER_FORMAT = "quorate.stored.v1";

    private static final int MOST_MARKER_BYTES = 1 << 20;

    /** @param marker empty if it is damaged, or in the format of a later release */
    record MarkedSnapshot(StoredPlace place, SnapshotMarker marker) {
        boolean isReadable() {
            return marker.getFormat().equals(MARKER_FORMAT);
        }

        boolean isSafe() {
            return isReadable() && !marker.getUnsafe();
        }

        Instant time() {
            return Instant.ofEpochSecond(marker.getTime().getSeconds());
        }
    }

    /** @param wanted selects the markers to read */
    static StoredSeries read(StoreSession store, String clusterId, Series series, Predicate<StoredPlace> wanted)
            throws IOException {
        String folder = clusterId + "/" + series.folder();
        FolderContents contents = store.list(folder);
        List<MarkedSnapshot> snapshots = new ArrayList<>();
        for (String file : contents.files().keySet()) {
            Matcher name = StoredPlace.MARKER.matcher(file);
            StoredPlace place = name.matches() ? new StoredPlace(folder, name.group(1), name.group(2)) : null;
            if (place != null && wanted.test(place)) {
                SnapshotMarker marker = readOrEmpty(store, place.marker(), SnapshotMarker.newBuilder())
                        .build();
                snapshots.add(new MarkedSnapshot(
                        place,
                        marker.getFormat().equals(MARKER_FORMAT) ? marker : SnapshotMarker.getDefaultInstance()));
            }
        }
        snapshots.sort(Comparator.comparingLong(snapshot -> snapshot.marker.getNumber()));
        return new StoredSeries(clusterId, series, contents, snapshots);
    }

    /** One damaged file must not hide the other snapshots. */
    private static <B extends Message.Builder> B readOrEmpty(StoreSession store, String key, B message)
            throws StoreException {
        try {
            return CheckedJson.parse(key, store.read(key, MOST_MARKER_BYTES), message);
        } catch (IOException failure) {
            if (failure instanceof StoreException ofStore && !ofStore.isLoss()) {
                throw ofStore;
            }
            message.clear();
            return message;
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

    private Stream<String> notes() {
        return contents.files().keySet().stream().filter(StoredPlace.NOTE.asMatchPredicate());
    }

    /** The paths of that node which a verification has found damaged, in any snapshot of the series. */
    Set<String> damagedPaths(StoreSession store, String node) throws StoreException {
        Set<String> paths = new HashSet<>();
        for (String note :
                notes().filter(name -> name.endsWith("." + node + ".damage")).toList()) {
            paths.addAll(readOrEmpty(store, folder() + "/" + note, DamageNote.newBuilder())
                    .getPathsList());
        }
        return paths;
    }

    boolean hasUnreadableMarker() {
        return !snapshots.stream().allMatch(MarkedSnapshot::isReadable);
    }

    /** By which an operator removes it. */
    String nameOfIncomplete() {
        return series.keep() == null ? series.only() : series.folder();
    }

    /** Whether it has only the files of an upload or a removal that has not ended. */
    boolean isIncomplete() {
        return snapshots.isEmpty() && !contents.folders().isEmpty();
    }

    Retention.SeriesFacts facts() {
        return new Retention.SeriesFacts(
                series,
                snapshots.stream()
                        .mapToLong(snapshot -> snapshot.marker.getNumber())
                        .reduce(series.number(), Math::max),
                snapshots.stream()
                        .map(MarkedSnapshot::time)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                notes().findAny().isPresent() || hasUnreadableMarker());
    }

    /** The latest one that is neither unsafe nor in a series with known damage. */
    Optional<MarkedSnapshot> lastGood() {
        return notes().findAny().isPresent()
                ? Optional.empty()
                : snapshots.stream().filter(MarkedSnapshot::isSafe).reduce((earlier, later) -> later);
    }

    SnapshotInStore message(StoreSession store, MarkedSnapshot snapshot) {
        SnapshotMarker marker = snapshot.marker;
        SnapshotInStore.Builder message = SnapshotInStore.newBuilder()
                .setName(snapshot.place.name())
                .setId(snapshot.place.id())
                .setClusterId(clusterId)
                .setClusterName(marker.getClusterName())
                .setLocation(store.address(folder()))
                .setState(stateOf(snapshot))
                .setMembers(marker.getMembers())
                .addAllParts(marker.getPartsList())
                .setBytes(marker.getBytes());
        Duration keep = series.keep();
        if (snapshot.isReadable()) {
            message.setTime(marker.getTime());
            if (keep != null) {
                message.setKeptUntil(
                        ProtoValues.timestamp(snapshot.time().plus(keep).toEpochMilli()));
            }
        }
        return message.build();
    }

    SnapshotInStore messageOfIncomplete(StoreSession store) {
        return SnapshotInStore.newBuilder()
                .setName(nameOfIncomplete())
                .setClusterId(clusterId)
                .setLocation(store.address(folder()))
                .setTime(ProtoValues.timestamp(series.begun().toEpochMilli()))
                .setState(SnapshotInStore.State.STATE_INCOMPLETE)
                .build();
    }

    private SnapshotInStore.State stateOf(MarkedSnapshot snapshot) {
        if (!snapshot.isReadable() || notes().anyMatch(note -> note.contains("." + snapshot.place.id() + "."))) {
            return SnapshotInStore.State.STATE_DAMAGED;
        }
        if (snapshot.marker.getUnsafe()) {
            return SnapshotInStore.State.STATE_UNSAFE;
        }
        return notes().findAny().isPresent()
                ? SnapshotInStore.State.STATE_SUSPECT
                : SnapshotInStore.State.STATE_COMPLETE;
    }
}
