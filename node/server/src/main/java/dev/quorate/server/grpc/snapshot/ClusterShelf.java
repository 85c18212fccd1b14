package dev.quorate.server.grpc.snapshot;

import dev.quorate.core.model.Check;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.admin.v1.UploadTarget;
import dev.quorate.proto.backup.v1.SnapshotMarker;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.proto.files.RestorePlans;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.snapshot.StoredSeries.MarkedSnapshot;
import dev.quorate.server.storage.snapshot.PartName;
import dev.quorate.server.store.Retention;
import dev.quorate.server.store.Series;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One cluster's folder in the store. Only this class completes and deletes snapshots, and it does so only there (rules.md B12, B13). */
record ClusterShelf(StoreSession store, String clusterId) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterShelf.class);
    private static final Duration LONGEST_KEEP = Duration.ofDays(36_500);

    private List<StoredSeries> all() throws IOException {
        return new StoreCatalog(store).seriesOf(clusterId, place -> true);
    }

    private static List<Retention.SeriesFacts> facts(List<StoredSeries> all) {
        return all.stream().map(StoredSeries::facts).toList();
    }

    /** Returns the name of the series for a new snapshot. */
    String prepare(String name, @Nullable Duration keep, Instant now) throws IOException {
        PartName.requireValid(name);
        Check.argument(
                keep == null || (keep.toSeconds() >= 1 && keep.compareTo(LONGEST_KEEP) <= 0),
                "a snapshot is kept for 1 second to %d days",
                LONGEST_KEEP.toDays());
        List<StoredSeries> all = all();
        if (hasSnapshot(all, name)) {
            throw StoreException.refused(
                    "the store has a snapshot " + name + " of this cluster already",
                    "choose another name, or first run: kvctl snapshot rm --stored " + name);
        }
        Series chosen = Retention.seriesFor(facts(all), name, keep, now);
        try {
            store.removePieces(clusterId);
            for (StoredSeries series : all) {
                if (series.series().equals(chosen)) {
                    deleteUnmarked(series);
                }
            }
        } catch (StoreException failure) {
            // That is no reason to go without a snapshot. Pruning reports a store that lets nothing be deleted.
            LOG.warn("{}", failure.getMessage());
        }
        return chosen.folder();
    }

    StoredSeries seriesOf(UploadTarget target) throws IOException {
        Series series = Series.parse(target.getSeries())
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + target.getSeries() + "' is not the name of a series"));
        return StoredSeries.read(store, clusterId, series, place -> true);
    }

    /** Writes the marker if this node sees enough whole parts, and then prunes. */
    StoreJobResult complete(UploadTarget target, boolean unsafe, Instant now) throws IOException {
        StoredSeries series = seriesOf(target);
        StoredPlace place = new StoredPlace(series.folder(), target.getName(), target.getId());
        StoredParts parts = StoredParts.inspect(store, series, place, List.of());
        StoreJobResult.Builder result = parts.result();
        if (parts.whole().isEmpty() || !(parts.suffice() || unsafe)) {
            return result.build();
        }
        Instant taken = RestorePlans.timeOf(parts.whole().values());
        SnapshotMarker marker = SnapshotMarker.newBuilder()
                .setFormat(StoredSeries.MARKER_FORMAT)
                .setNumber(Retention.nextNumber(facts(all())))
                .setTime(ProtoValues.timestamp(taken.toEpochMilli()))
                .setClusterName(parts.common().getClusterName())
                .setMembers(parts.common().getMembersCount())
                .addAllParts(parts.whole().keySet())
                .setBytes(parts.whole().values().stream()
                        .mapToLong(StoredPlace::bytesOf)
                        .sum())
                .setUnsafe(!parts.suffice())
                .build();
        store.write(place.marker(), CheckedJson.bytesOf(marker));
        LOG.info("snapshot {} is complete in {}", place.name(), store.address(series.folder()));
        result.setSnapshot(series.message(store, new MarkedSnapshot(place, marker)));
        try {
            prune(surelyReached(parts, now), result::addPruned);
            store.removePieces(clusterId);
        } catch (StoreException failure) {
            result.setPruningProblem(SnapshotCodec.message(failure));
        }
        return result.build();
    }

    /** A time that this node and a majority of the parts have reached, so that one clock which is ahead expires nothing. */
    private static Instant surelyReached(StoredParts parts, Instant now) {
        long[] seconds = parts.whole().values().stream()
                .mapToLong(list -> list.getTime().getSeconds())
                .sorted()
                .toArray();
        return Instant.ofEpochSecond(Math.min(now.getEpochSecond(), seconds[(seconds.length - 1) / 2]));
    }

    private void prune(Instant now, Consumer<String> pruned) throws IOException {
        List<StoredSeries> all = all();
        // The time of a marker that cannot be read is unknown.
        List<StoredSeries> expired = all.stream()
                .filter(series -> !series.hasUnreadableMarker() && Retention.hasExpired(series.facts(), now))
                .toList();
        List<Long> good = expired.isEmpty() ? List.of() : latestWhole(all);
        for (StoredSeries series : expired) {
            if (Retention.isSuperseded(series.facts(), good)) {
                delete(series);
                series.snapshots()
                        .forEach(snapshot -> pruned.accept(snapshot.place().name()));
            }
        }
    }

    /** The numbers of the snapshots on which pruning relies. Their files may have gone since their markers were written, so it looks again. */
    private List<Long> latestWhole(List<StoredSeries> all) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (StoreCatalog.ChosenSnapshot each : goodOnes(all)) {
            if (numbers.size() < Retention.SUCCESSORS
                    && StoredParts.inspect(store, each.series(), each.place(), List.of())
                            .suffice()) {
                numbers.add(each.snapshot().marker().getNumber());
            }
        }
        return numbers;
    }

    /** One of each series that has any, the latest first. */
    private static List<StoreCatalog.ChosenSnapshot> goodOnes(List<StoredSeries> all) {
        return all.stream()
                .flatMap(series ->
                        series.lastGood().map(snapshot -> new StoreCatalog.ChosenSnapshot(series, snapshot)).stream())
                .sorted(Comparator.comparingLong(
                        each -> -each.snapshot().marker().getNumber()))
                .toList();
    }

    /** When the latest good snapshot was taken. */
    Optional<Instant> lastStored() throws IOException {
        return goodOnes(all()).stream().findFirst().map(each -> each.snapshot().time());
    }

    /** The markers go first, so that an interruption leaves no snapshot that lacks files. */
    private void delete(StoredSeries series) throws StoreException {
        for (MarkedSnapshot snapshot : series.snapshots()) {
            store.delete(snapshot.place().marker());
        }
        store.deleteTree(series.folder());
        LOG.info("deleted {}", store.address(series.folder()));
    }

    /** The runs stay while the series has another snapshot. */
    SnapshotInStore remove(String wanted) throws IOException {
        List<StoredSeries> all = all();
        List<StoredSeries> incomplete = all.stream()
                .filter(series ->
                        series.isIncomplete() && series.nameOfIncomplete().equals(wanted))
                .toList();
        for (StoredSeries series : incomplete) {
            delete(series);
        }
        if (!incomplete.isEmpty() && !hasSnapshot(all, wanted)) {
            return incomplete.get(0).messageOfIncomplete(store);
        }
        StoreCatalog.ChosenSnapshot chosen = new StoreCatalog(store).find(wanted, clusterId, clusterId);
        store.delete(chosen.place().marker());
        StoredSeries rest = StoredSeries.read(store, clusterId, chosen.series().series(), other -> true);
        if (rest.snapshots().isEmpty()) {
            delete(rest);
        } else {
            deleteUnmarked(rest);
        }
        return chosen.series().message(store, chosen.snapshot());
    }

    private static boolean hasSnapshot(List<StoredSeries> all, String name) {
        return all.stream()
                .flatMap(series -> series.snapshots().stream())
                .anyMatch(snapshot -> snapshot.place().name().equals(name));
    }

    /** Deletes the lists and tables of failed uploads and of removed snapshots. */
    private void deleteUnmarked(StoredSeries series) throws StoreException {
        Set<String> marked = series.snapshots().stream()
                .map(snapshot -> snapshot.place().id())
                .collect(Collectors.toSet());
        for (String node : series.nodes()) {
            String folder = series.folder() + "/" + node;
            for (String file : store.list(folder).files().keySet()) {
                Matcher name = StoredPlace.LIST_OR_TABLES.matcher(file);
                if (name.matches() && !marked.contains(name.group(1))) {
                    store.delete(folder + "/" + file);
                }
            }
        }
    }
}
