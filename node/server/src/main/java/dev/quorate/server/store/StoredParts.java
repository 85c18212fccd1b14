package dev.quorate.server.store;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which parts of a snapshot are whole: the store has the list, and each of its files in the right size and without known damage.
 *
 * @param problems why each other member's part does not count
 */
public record StoredParts(SortedMap<String, PartList> whole, SortedMap<String, String> problems) {
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /**
     * Fails if a part has an archived file that is not thawed. A thawed file keeps its class, so only a read can tell.
     *
     * @param without members whose parts do not count
     */
    static StoredParts ofStored(StoreCatalog catalog, StoreCatalog.ChosenSnapshot chosen, Collection<String> without)
            throws IOException {
        return inspect(catalog, chosen.series(), chosen.place(), without, false);
    }

    /** Files in an archive class do not count, even if they are thawed, since that ends after some days. */
    static StoredParts ofUnarchived(StoreCatalog catalog, StoredSeries series, StoredPlace place) throws IOException {
        return inspect(catalog, series, place, List.of(), true);
    }

    private static StoredParts inspect(
            StoreCatalog catalog,
            StoredSeries series,
            StoredPlace place,
            Collection<String> without,
            boolean unarchivedOnly)
            throws IOException {
        StoredParts parts = new StoredParts(new TreeMap<>(BY_NUMBER), new TreeMap<>(BY_NUMBER));
        for (String node : series.nodes()) {
            try {
                FolderContents contents = catalog.contentsOf(place, node);
                if (without.contains(node)) {
                    parts.problems.put(node, "its part is left out");
                } else if (contents.files().containsKey(place.listName(node))) {
                    if (unarchivedOnly && contents.archived().contains(place.listName(node))) {
                        throw StoreException.archived(catalog.store().address(place.file(node, place.listName(node))));
                    }
                    PartList list = catalog.readList(place, node);
                    Set<String> damaged = catalog.damagedPaths(series, node);
                    for (PartList.ListedFile file : list.listedFiles()) {
                        String key = place.file(node, file.path());
                        requireIntact(catalog.store(), key, file, contents, damaged);
                        if (contents.archived().contains(file.path())) {
                            if (unarchivedOnly) {
                                throw StoreException.archived(catalog.store().address(key));
                            }
                            catalog.store().requireReadable(key, file.bytes());
                        }
                    }
                    parts.whole.put(node, list);
                }
            } catch (StoreException failure) {
                if (!(failure.isLoss() || (unarchivedOnly && failure.isArchived()))) {
                    throw failure;
                }
                parts.problems.put(node, failure.finding());
            }
        }
        parts.noteAbsentMembers();
        return parts;
    }

    private static void requireIntact(
            StoreSession store, String key, PartList.ListedFile file, FolderContents contents, Set<String> damaged)
            throws StoreException {
        Long bytes = contents.files().get(file.path());
        if (bytes == null) {
            throw StoreException.missing(store.address(key) + " is missing");
        }
        if (bytes != file.bytes()) {
            throw store.damaged(key, "it has " + bytes + " bytes, not " + file.bytes());
        }
        if (damaged.contains(file.path())) {
            throw store.damaged(key, "'kvctl snapshot verify' has found that");
        }
    }

    private void noteAbsentMembers() {
        for (PartList.ListedMember member : common().map(PartList::members).orElse(List.of())) {
            if (!whole.containsKey(member.node())) {
                problems.putIfAbsent(
                        member.node(),
                        member.hasPart() ? "the store has no list of its part" : "the snapshot was taken without it");
            }
        }
    }

    /** For what all lists have in common; empty if no part is whole. */
    public Optional<PartList> common() {
        return whole.values().stream().findFirst();
    }

    public List<String> incompleteBuckets() {
        return common().map(list -> list.incompleteBuckets(whole.keySet())).orElse(List.of("all buckets"));
    }

    public boolean suffice() {
        return incompleteBuckets().isEmpty();
    }

    /** @param unsafe whether the operator accepts the possible loss of acknowledged writes */
    public boolean areUsable(boolean unsafe) {
        return !whole.isEmpty() && (unsafe || suffice());
    }

    /** A time that the clocks of a majority of the whole parts have reached. Call only if there is such a part. */
    Instant reachedByMajority() {
        List<Instant> times =
                whole.values().stream().map(PartList::time).sorted().toList();
        return times.get((times.size() - 1) / 2);
    }
}
