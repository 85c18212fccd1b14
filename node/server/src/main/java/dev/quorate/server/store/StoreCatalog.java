package dev.quorate.server.store;

import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.store.StoredSeries.MarkedSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** Reads the series, markers, lists and damage notes of all clusters in a store. It changes nothing. */
record StoreCatalog(StoreSession store, SnapshotFormat format) {
    private static final int MAX_MARKER_BYTES = 1 << 20;

    /** @param series may lack its other markers */
    record ChosenSnapshot(StoredSeries series, MarkedSnapshot snapshot) {
        StoredPlace place() {
            return snapshot.place();
        }

        SnapshotEntry entry() {
            return series.entry(snapshot);
        }
    }

    private interface FileDecoder<T> {
        T decode(byte[] content) throws IOException;
    }

    List<SnapshotEntry> entries() throws IOException {
        List<SnapshotEntry> entries = new ArrayList<>();
        for (String cluster : clusters("")) {
            List<StoredSeries> all = seriesOf(cluster, place -> true);
            Set<StoredPlace> archived = new HashSet<>();
            for (StoredSeries series : all) {
                archived.addAll(withArchivedParts(series));
            }
            for (ChosenSnapshot each : snapshotsIn(all)) {
                SnapshotEntry entry = each.entry();
                boolean damaged = entry.state() == SnapshotEntry.SnapshotState.DAMAGED;
                entries.add(archived.contains(each.place()) && !damaged ? entry.asArchived() : entry);
            }
            all.stream().filter(StoredSeries::isIncomplete).forEach(series -> entries.add(series.entryOfIncomplete()));
        }
        return entries;
    }

    /** The snapshots that have a list, tables or a run in an archive class. It reads the lists only of nodes that have such a file. */
    Set<StoredPlace> withArchivedParts(StoredSeries series) throws IOException {
        Set<StoredPlace> found = new HashSet<>();
        if (series.isIncomplete()) {
            return found;
        }
        for (String node : series.nodes()) {
            // All snapshots of a series share a node's folder.
            Set<String> archived =
                    contentsOf(series.snapshots().get(0).place(), node).archived();
            for (MarkedSnapshot snapshot : series.snapshots()) {
                StoredPlace place = snapshot.place();
                if (!archived.isEmpty() && !found.contains(place) && needsAnyOf(archived, place, node)) {
                    found.add(place);
                }
            }
        }
        return found;
    }

    /** Whether an operator has had a list, tables or a run of its snapshots thawed, and the thawed copy has not expired. */
    boolean hasThawedParts(StoredSeries series) throws StoreException {
        if (series.isIncomplete()) {
            return false;
        }
        StoredPlace any = series.snapshots().get(0).place();
        List<String> archived = new ArrayList<>();
        for (String node : series.nodes()) {
            contentsOf(any, node).archived().forEach(path -> archived.add(any.file(node, path)));
        }
        return store.isAnyThawed(archived);
    }

    private boolean needsAnyOf(Set<String> paths, StoredPlace place, String node) throws IOException {
        try {
            return paths.contains(place.listName(node))
                    || readList(place, node).listedFiles().stream().anyMatch(file -> paths.contains(file.path()));
        } catch (StoreException failure) {
            if (!failure.isLoss() && !failure.isArchived()) {
                throw failure;
            }
            return failure.isArchived();
        }
    }

    private List<String> clusters(String beginning) throws StoreException {
        return store.list("").folders().stream()
                .filter(name -> name.matches("[0-9a-f-]{36}") && name.startsWith(beginning))
                .toList();
    }

    /**
     * Leaves out the series without any file, since a bucket with versions may go on listing the folders of deleted ones.
     *
     * @param wanted selects the markers to read
     */
    List<StoredSeries> seriesOf(String clusterId, Predicate<StoredPlace> wanted) throws IOException {
        List<StoredSeries> all = new ArrayList<>();
        for (String folder : store.list(clusterId).folders()) {
            Optional<Series> name = Series.parse(folder);
            if (name.isPresent()) {
                StoredSeries series = read(clusterId, name.get(), wanted);
                if (!series.contents().files().isEmpty() || store.hasFileBelow(series.folder())) {
                    all.add(series);
                }
            }
        }
        return all;
    }

    /** @param wanted selects the markers to read */
    StoredSeries read(String clusterId, Series series, Predicate<StoredPlace> wanted) throws IOException {
        String folder = clusterId + "/" + series.folder();
        FolderContents contents = store.list(folder);
        List<MarkedSnapshot> snapshots = new ArrayList<>();
        for (String file : contents.files().keySet()) {
            Matcher name = StoredPlace.MARKER.matcher(file);
            StoredPlace place = name.matches() ? new StoredPlace(folder, name.group(1), name.group(2)) : null;
            if (place != null && wanted.test(place)) {
                snapshots.add(readMarker(place, contents.archived().contains(file)));
            }
        }
        snapshots.sort(Comparator.comparingLong(MarkedSnapshot::number));
        return new StoredSeries(clusterId, series, store.address(folder), contents, snapshots);
    }

    /** One damaged or archived marker must not hide the other snapshots. */
    private MarkedSnapshot readMarker(StoredPlace place, boolean inArchiveClass) throws StoreException {
        try {
            return new MarkedSnapshot(place, readIfIntact(place.marker(), format::decodeMarker), inArchiveClass);
        } catch (StoreException failure) {
            if (!failure.isArchived()) {
                throw failure;
            }
            return new MarkedSnapshot(place, Optional.empty(), true);
        }
    }

    private <T> Optional<T> readIfIntact(String key, FileDecoder<T> decoder) throws StoreException {
        try {
            return Optional.of(decoder.decode(store.read(key, MAX_MARKER_BYTES)));
        } catch (IOException failure) {
            if (failure instanceof StoreException ofStore && !ofStore.isLoss()) {
                throw ofStore;
            }
            return Optional.empty();
        }
    }

    /** The paths of that node which a verification has found damaged, in any snapshot of the series. */
    Set<String> damagedPaths(StoredSeries series, String node) throws StoreException {
        Set<String> paths = new HashSet<>();
        for (String note : series.notes()
                .filter(name -> name.endsWith("." + node + ".damage"))
                .toList()) {
            readIfIntact(series.folder() + "/" + note, format::decodeDamageNote).ifPresent(paths::addAll);
        }
        return paths;
    }

    /** A list that names another part, or a path outside its folder, counts as damaged. */
    PartList readList(StoredPlace place, String node) throws IOException {
        String key = place.file(node, place.listName(node));
        byte[] content = store.read(key, format.maxListBytes());
        PartList list;
        try {
            list = format.decodeList(content);
        } catch (IOException malformed) {
            throw store.damaged(key, String.valueOf(malformed.getMessage()));
        }
        if (!list.describes(place, node)) {
            throw store.damaged(key, "it is the list of another part");
        }
        return list;
    }

    /** All that the series has of a node, by the paths of its lists. */
    FolderContents contentsOf(StoredPlace place, String node) throws StoreException {
        FolderContents contents = store.list(place.folder(node));
        contents.include(RunFolder.NAME, store.list(place.file(node, RunFolder.NAME)));
        return contents;
    }

    private static List<ChosenSnapshot> snapshotsIn(List<StoredSeries> all) {
        return all.stream()
                .flatMap(series -> series.snapshots().stream().map(snapshot -> new ChosenSnapshot(series, snapshot)))
                .sorted(Comparator.comparingLong(each -> each.snapshot.number()))
                .toList();
    }

    /**
     * @param wanted a name or id
     * @param clusterId the beginning of one, which may be empty
     * @param preferred the cluster that counts if several have such a snapshot; empty for none
     */
    ChosenSnapshot find(String wanted, String clusterId, String preferred) throws IOException {
        List<ChosenSnapshot> found = new ArrayList<>();
        for (String cluster : clusters(clusterId)) {
            found.addAll(snapshotsIn(seriesOf(
                    cluster, place -> place.name().equals(wanted) || place.id().equals(wanted))));
        }
        if (found.stream().anyMatch(each -> each.series.clusterId().equals(preferred))) {
            found.removeIf(each -> !each.series.clusterId().equals(preferred));
        }
        if (found.isEmpty()) {
            throw StoreException.missing("the store " + store.address("") + " has no complete snapshot " + wanted
                    + (clusterId.isEmpty() ? "" : " of cluster " + clusterId));
        }
        if (found.size() > 1) {
            throw StoreException.refused(
                    found.stream()
                            .map(each -> each.place().id() + " of cluster " + each.series.clusterId()
                                    + each.entry()
                                            .time()
                                            .map(time -> " from " + time)
                                            .orElse(""))
                            .collect(Collectors.joining(
                                    "; ", found.size() + " snapshots have the name " + wanted + ": ", "")),
                    "name its cluster with --cluster-id, or give the snapshot's id in place of its name");
        }
        return found.get(0);
    }
}
