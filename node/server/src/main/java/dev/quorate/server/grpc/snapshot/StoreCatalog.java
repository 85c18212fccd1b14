package dev.quorate.server.grpc.snapshot;

import dev.quorate.proto.admin.v1.StoreListing;
import dev.quorate.server.grpc.snapshot.StoredSeries.MarkedSnapshot;
import dev.quorate.server.store.Series;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the snapshots of all clusters in a store. It only reads. */
public record StoreCatalog(StoreSession store) {
    /** @param series without its other markers */
    record ChosenSnapshot(StoredSeries series, MarkedSnapshot snapshot) {
        StoredPlace place() {
            return snapshot.place();
        }
    }

    public StoreListing listing() throws IOException {
        StoreListing.Builder listing = StoreListing.newBuilder().setStore(store.address(""));
        for (String cluster : clusters("")) {
            List<StoredSeries> all = seriesOf(cluster, place -> true);
            snapshotsIn(all).forEach(each -> listing.addSnapshots(each.series.message(store, each.snapshot)));
            all.stream()
                    .filter(StoredSeries::isIncomplete)
                    .forEach(series -> listing.addSnapshots(series.messageOfIncomplete(store)));
        }
        return listing.build();
    }

    private List<String> clusters(String beginning) throws StoreException {
        return store.list("").folders().stream()
                .filter(name -> name.matches("[0-9a-f-]{36}") && name.startsWith(beginning))
                .toList();
    }

    /** @param wanted selects the markers to read */
    List<StoredSeries> seriesOf(String clusterId, Predicate<StoredPlace> wanted) throws IOException {
        List<StoredSeries> all = new ArrayList<>();
        for (String folder : store.list(clusterId).folders()) {
            Optional<Series> series = Series.parse(folder);
            if (series.isPresent()) {
                all.add(StoredSeries.read(store, clusterId, series.get(), wanted));
            }
        }
        return all;
    }

    private static List<ChosenSnapshot> snapshotsIn(List<StoredSeries> all) {
        return all.stream()
                .flatMap(series -> series.snapshots().stream().map(snapshot -> new ChosenSnapshot(series, snapshot)))
                .sorted(Comparator.comparingLong(each -> each.snapshot.marker().getNumber()))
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
                            .map(each -> each.place().id() + " of cluster " + each.series.clusterId() + " from "
                                    + each.snapshot.time())
                            .collect(Collectors.joining(
                                    "; ", found.size() + " snapshots have the name " + wanted + ": ", "")),
                    "name its cluster with --cluster-id, or give the snapshot's id in place of its name");
        }
        return found.get(0);
    }
}
