package dev.quorate.cli.snapshot;

import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.StoredSnapshot;
import java.time.Instant;
import java.util.Comparator;
import java.util.SortedMap;

/**
 * A snapshot with all the parts that its lists name.
 *
 * @param missing why each other member has no part
 * @param verdict of any of its nodes
 */
record TakenSnapshot(
        SortedMap<String, StoredSnapshot> parts, SortedMap<String, String> missing, FinishSnapshotResponse verdict) {
    String id() {
        return verdict.getFinished().getId();
    }

    /** It has the writes that were acknowledged before. */
    Instant start() {
        return parts.values().stream()
                .map(part -> Instant.ofEpochSecond(part.getTime().getSeconds()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    long bytes() {
        return parts.values().stream().mapToLong(StoredSnapshot::getBytes).sum();
    }
}
