package dev.quorate.server.grpc.snapshot;

import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.RestorePlans;
import dev.quorate.server.store.FolderContents;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which parts of a snapshot are whole: the store has the list, and each of its files in the right size and without known damage.
 *
 * @param problems why each other member's part does not count
 */
record StoredParts(SortedMap<String, SnapshotList> whole, SortedMap<String, String> problems) {
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** @param without members whose parts do not count */
    static StoredParts inspect(StoreSession store, StoredSeries series, StoredPlace place, Collection<String> without)
            throws IOException {
        StoredParts parts = new StoredParts(new TreeMap<>(BY_NUMBER), new TreeMap<>(BY_NUMBER));
        for (String node : series.nodes()) {
            try {
                FolderContents contents = place.contentsOf(store, node);
                if (without.contains(node)) {
                    parts.problems.put(node, "its part is left out");
                } else if (contents.files().containsKey(place.listName(node))) {
                    SnapshotList list = place.readList(store, node);
                    requireFiles(store, place, list, contents, series.damagedPaths(store, node));
                    parts.whole.put(node, list);
                }
            } catch (StoreException failure) {
                if (!failure.isLoss()) {
                    throw failure;
                }
                parts.problems.put(node, failure.finding());
            }
        }
        for (SnapshotMember member : parts.common().getMembersList()) {
            if (!parts.whole.containsKey(member.getNode())) {
                parts.problems.putIfAbsent(
                        member.getNode(),
                        member.getHasPart()
                                ? "the store has no list of its part"
                                : "the snapshot was taken without it");
            }
        }
        return parts;
    }

    private static void requireFiles(
            StoreSession store, StoredPlace place, SnapshotList list, FolderContents contents, Set<String> damaged)
            throws StoreException {
        for (StoredPlace.ListedFile file : StoredPlace.filesOf(list)) {
            String key = place.file(list.getNode(), file.path());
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
    }

    /** For what all lists have in common; empty if no part is whole. */
    SnapshotList common() {
        return whole.values().stream().findFirst().orElse(SnapshotList.getDefaultInstance());
    }

    List<String> incompleteBuckets() {
        return whole.isEmpty()
                ? List.of("all buckets")
                : RestorePlans.incompleteBuckets(common().getQuorumsList(), whole.keySet());
    }

    boolean suffice() {
        return incompleteBuckets().isEmpty();
    }

    StoreJobResult.Builder result() {
        StoreJobResult.Builder result = StoreJobResult.newBuilder().addAllIncompleteBuckets(incompleteBuckets());
        whole.forEach((node, list) ->
                result.addParts(PartInStore.newBuilder().setNode(node).setBytes(StoredPlace.bytesOf(list))));
        problems.forEach((node, problem) ->
                result.addParts(PartInStore.newBuilder().setNode(node).setProblem(problem)));
        return result;
    }
}
