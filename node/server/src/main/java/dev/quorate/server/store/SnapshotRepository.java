package dev.quorate.server.store;

import dev.quorate.core.model.Check;
import dev.quorate.server.storage.snapshot.PartName;
import dev.quorate.server.store.StoreCatalog.ChosenSnapshot;
import dev.quorate.server.store.StoredSeries.MarkedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots in a store, for one job. It reads those of all clusters. Only this class completes and deletes snapshots, and it does so only in its own
 * cluster's folder (rules.md B12, B13). The methods block, and the caller lets only one command at a time change the store.
 */
public final class SnapshotRepository {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRepository.class);
    private static final Duration MAX_KEEP = Duration.ofDays(36_500);

    /**
     * What a commit has done.
     *
     * @param snapshot empty if the parts did not suffice, and nothing was changed
     * @param pruned the names of the expired snapshots that were deleted
     * @param keptForArchive as from {@link SnapshotRepository#prune}
     * @param keptForRestore the locations of the expired series that a restore holds
     */
    public record CommitOutcome(
            StoredParts parts,
            Optional<SnapshotEntry> snapshot,
            List<String> pruned,
            List<String> keptForArchive,
            List<String> keptForRestore,
            Optional<StoreException> pruningFailure) {}

    /** A snapshot with the state of its parts. */
    public record InspectedSnapshot(SnapshotEntry entry, StoredPlace place, StoredParts parts) {}

    /**
     * A part of which every byte was read.
     *
     * @param problem empty if the part is intact
     */
    public record VerifiedPart(String node, long bytes, String problem) {}

    private final StoreSession store;
    private final StoreCatalog catalog;
    private final String clusterId;

    /** @param clusterId empty on a node that waits for a cluster, which can only read */
    public SnapshotRepository(StoreSession store, SnapshotFormat format, String clusterId) {
        this.store = store;
        this.catalog = new StoreCatalog(store, format);
        this.clusterId = clusterId;
    }

    /** Of the store, for people. */
    public String address() {
        return store.address("");
    }

    /**
     * Returns the name of the series for a new snapshot, and deletes what failed uploads have left there except their runs.
     *
     * @param keep null if the snapshot stays until it is deleted
     */
    public String begin(String name, @Nullable Duration keep, Instant now) throws IOException {
        PartName.requireValid(name);
        Check.argument(
                keep == null || (keep.toSeconds() >= 1 && keep.compareTo(MAX_KEEP) <= 0),
                "a snapshot is kept for 1 second to %d days",
                MAX_KEEP.toDays());
        List<StoredSeries> all = ownSeries();
        if (all.stream()
                .flatMap(series -> series.snapshots().stream())
                .anyMatch(snapshot -> snapshot.place().name().equals(name))) {
            throw StoreException.refused(
                    "the store has a snapshot " + name + " of this cluster already",
                    "choose another name, or first run: kvctl snapshot rm --stored " + name);
        }
        Series chosen = Retention.seriesFor(facts(all), name, keep, now);
        try {
            store.removePieces(clusterId);
            deleteUnmarked(read(chosen));
        } catch (StoreException failure) {
            // That is no reason to go without a snapshot. Pruning reports a store that lets nothing be deleted.
            LOG.warn("{}", failure.getMessage());
        }
        return chosen.folder();
    }

    /**
     * Sends this node's finished part, and returns the bytes that the series did not have.
     *
     * @param series from {@link #begin}
     */
    public long upload(String series, PartName part, Path folder) throws IOException {
        return new PartUpload(catalog, read(parse(series)), part, folder).run();
    }

    /** Writes the marker if this node sees enough whole parts, and then prunes. */
    public CommitOutcome commit(String seriesName, String name, String id, boolean unsafe, Instant now)
            throws IOException {
        StoredSeries series = read(parse(seriesName));
        StoredPlace place = new StoredPlace(series.folder(), name, id);
        StoredParts parts = StoredParts.ofUnarchived(catalog, series, place);
        if (!parts.areUsable(unsafe)) {
            return new CommitOutcome(parts, Optional.empty(), List.of(), List.of(), List.of(), Optional.empty());
        }
        Marker marker = markerFor(parts);
        store.write(place.marker(), catalog.format().encodeMarker(marker));
        LOG.info("snapshot {} is complete in {}", name, series.location());
        SnapshotEntry entry = series.entry(new MarkedSnapshot(place, Optional.of(marker), false));
        List<String> pruned = new ArrayList<>();
        try {
            // This node and a majority of the parts have reached that time, so one clock that is ahead expires nothing.
            Instant reached = Collections.min(List.of(now, parts.reachedByMajority()));
            List<String> held = new ArrayList<>();
            List<String> kept = prune(reached, pruned::add, held::add);
            store.removePieces(clusterId);
            return new CommitOutcome(parts, Optional.of(entry), pruned, kept, held, Optional.empty());
        } catch (StoreException failure) {
            return new CommitOutcome(parts, Optional.of(entry), pruned, List.of(), List.of(), Optional.of(failure));
        }
    }

    private Marker markerFor(StoredParts parts) throws IOException {
        PartList common = parts.common().orElseThrow();
        Collection<PartList> lists = parts.whole().values();
        return new Marker(
                Retention.nextNumber(facts(ownSeries())),
                catalog.format().timeOf(lists),
                common.clusterName(),
                common.members().size(),
                List.copyOf(parts.whole().keySet()),
                lists.stream().mapToLong(list -> list.files().bytes()).sum(),
                !parts.suffice());
    }

    /** The snapshots of all clusters, each cluster's in the order of their uploads, and then its incomplete series. */
    public List<SnapshotEntry> list() throws IOException {
        return catalog.entries();
    }

    /** When this cluster's latest good snapshot was taken. */
    Optional<Instant> lastStored() throws IOException {
        return goodOnes(ownSeries()).stream()
                .findFirst()
                .flatMap(each -> each.entry().time());
    }

    /**
     * Compares the lists of a snapshot with the sizes of its files.
     *
     * @param wanted a name or id
     * @param ofCluster the beginning of an id, which may be empty. The own cluster comes first
     * @param without members whose parts do not count
     */
    public InspectedSnapshot inspect(String wanted, String ofCluster, Collection<String> without) throws IOException {
        ChosenSnapshot chosen = findReadable(wanted, ofCluster);
        return new InspectedSnapshot(chosen.entry(), chosen.place(), StoredParts.ofStored(catalog, chosen, without));
    }

    /** Reads every byte of the parts of these members. The snapshot is chosen as for {@link #inspect}. */
    public List<VerifiedPart> verify(String wanted, String ofCluster, List<String> nodes) throws IOException {
        StoredPlace place = findReadable(wanted, ofCluster).place();
        List<VerifiedPart> parts = new ArrayList<>();
        for (String node : nodes) {
            parts.add(new PartVerification(catalog, place, node).run(clusterId));
        }
        return parts;
    }

    private ChosenSnapshot findReadable(String wanted, String ofCluster) throws IOException {
        ChosenSnapshot chosen = catalog.find(wanted, ofCluster, clusterId);
        if (chosen.snapshot().archived() && chosen.snapshot().marker().isEmpty()) {
            throw StoreException.archived(store.address(chosen.place().marker()));
        }
        return chosen;
    }

    public PartList readList(StoredPlace place, String node) throws IOException {
        return catalog.readList(place, node);
    }

    /**
     * Deletes the series that have expired and have enough good successors.
     *
     * @param pruned receives the names of their snapshots, also if a later series fails
     * @param held receives the locations of those that stay because a restore reads them
     * @return the locations of the expired series that stay because their files are thawed, or their markers or successors are archived
     */
    public List<String> prune(Instant now, Consumer<String> pruned, Consumer<String> held) throws IOException {
        List<StoredSeries> all = ownSeries();
        List<StoredSeries> expired = all.stream()
                .filter(series -> Retention.hasExpired(series.facts(), now))
                .toList();
        // The time of a marker that cannot be read is unknown. An archived one that can be read was thawed for a
        // restore.
        Predicate<StoredSeries> mayGo = series -> !series.hasUnreadableMarker() && !series.hasArchivedMarker();
        List<Long> good = expired.stream().anyMatch(mayGo) ? latestWhole(all) : List.of();
        List<StoredSeries> waiting = new ArrayList<>();
        List<StoredSeries> kept = new ArrayList<>(
                expired.stream().filter(StoredSeries::hasArchivedMarker).toList());
        for (StoredSeries series : expired.stream().filter(mayGo).toList()) {
            if (!Retention.isSuperseded(series.facts(), good)) {
                waiting.add(series);
            } else if (catalog.hasThawedParts(series)) {
                // The thawing comes before the restore, and may take days.
                kept.add(series);
            } else if (RestoreHold.isOn(store.list(series.folder()), now)) {
                // It is listed again, because the checks and deletions since the first listing may have taken minutes.
                held.accept(series.location());
            } else {
                deleteSnapshots(series.series(), series.snapshots());
                series.snapshots()
                        .forEach(snapshot -> pruned.accept(snapshot.place().name()));
            }
        }
        List<Long> goodOrArchived = waiting.isEmpty() ? good : withArchived(good, all);
        return Stream.concat(
                        kept.stream(),
                        waiting.stream().filter(series -> Retention.isSuperseded(series.facts(), goodOrArchived)))
                .map(StoredSeries::location)
                .toList();
    }

    /** Adds a number for each other series that has an archived snapshot. */
    private List<Long> withArchived(List<Long> good, List<StoredSeries> all) throws IOException {
        List<Long> numbers = new ArrayList<>(good);
        for (StoredSeries series : all) {
            if (series.snapshots().stream().noneMatch(snapshot -> good.contains(snapshot.number()))
                    && (series.hasArchivedMarker()
                            || !catalog.withArchivedParts(series).isEmpty())) {
                numbers.add(series.facts().lastNumber());
            }
        }
        return numbers;
    }

    /** The numbers of the snapshots on which pruning relies. Their files may have gone since their markers were written, so it looks again. */
    private List<Long> latestWhole(List<StoredSeries> all) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (ChosenSnapshot each : goodOnes(all)) {
            if (numbers.size() < Retention.SUCCESSORS && isKnownToSuffice(each)) {
                numbers.add(each.snapshot().number());
            }
        }
        return numbers;
    }

    private boolean isKnownToSuffice(ChosenSnapshot chosen) throws IOException {
        return !chosen.snapshot().archived()
                && StoredParts.ofUnarchived(catalog, chosen.series(), chosen.place())
                        .suffice();
    }

    /** One of each series that has any, the latest first. */
    private static List<ChosenSnapshot> goodOnes(List<StoredSeries> all) {
        return all.stream()
                .flatMap(series -> series.lastGood().map(snapshot -> new ChosenSnapshot(series, snapshot)).stream())
                .sorted(Comparator.comparingLong(each -> -each.snapshot().number()))
                .toList();
    }

    /**
     * Deletes the incomplete series of that name, or else the snapshot of this cluster with that name or id. It never deletes both, so a caller must not
     * repeat a call whose outcome it does not know.
     */
    public SnapshotEntry delete(String wanted) throws IOException {
        List<StoredSeries> incomplete = ownSeries().stream()
                .filter(series ->
                        series.isIncomplete() && series.nameOfIncomplete().equals(wanted))
                .toList();
        for (StoredSeries series : incomplete) {
            deleteSnapshots(series.series(), List.of());
        }
        if (!incomplete.isEmpty()) {
            return incomplete.get(0).entryOfIncomplete();
        }
        ChosenSnapshot chosen = catalog.find(wanted, clusterId, clusterId);
        deleteSnapshots(chosen.series().series(), List.of(chosen.snapshot()));
        return chosen.entry();
    }

    /**
     * The only place that deletes markers or runs. The markers go first, so that an interruption leaves no snapshot that lacks files. The runs go only if
     * the series then shows no marker, so a snapshot that the caller has not seen or not named stays whole.
     */
    private void deleteSnapshots(Series series, List<MarkedSnapshot> snapshots) throws IOException {
        for (MarkedSnapshot snapshot : snapshots) {
            store.delete(snapshot.place().marker());
        }
        StoredSeries rest = read(series);
        if (rest.isIncomplete()) {
            store.deleteTree(rest.folder());
            LOG.info("deleted {}", rest.location());
        } else {
            deleteUnmarked(rest);
        }
    }

    /** Deletes the lists and tables of failed uploads and of deleted snapshots. A marker protects its files even if it cannot be read. */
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

    private List<StoredSeries> ownSeries() throws IOException {
        return catalog.seriesOf(ownCluster(), place -> true);
    }

    private StoredSeries read(Series series) throws IOException {
        return catalog.read(ownCluster(), series, place -> true);
    }

    /** Each change passes here first. An empty id would be the beginning of every cluster's. */
    private String ownCluster() {
        Check.state(!clusterId.isEmpty(), "a node without a cluster only reads the store");
        return clusterId;
    }

    private static Series parse(String series) {
        return Series.parse(series)
                .orElseThrow(() -> new IllegalArgumentException("'" + series + "' is not the name of a series"));
    }

    private static List<Retention.SeriesFacts> facts(List<StoredSeries> all) {
        return all.stream().map(StoredSeries::facts).toList();
    }
}
