package dev.quorate.cli.backup;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.backup.v1.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A full backup and the increments that build on it, oldest first and without a gap. The last one says which buckets, settings and users there are. */
record BackupChain(List<Backup> backups) {
    static final String FOLDERS = "A full backup, and all its increments up to the one that you want, in any order.";

    /** A part, with those of its buckets that a restore needs. */
    record Piece(Backup backup, Part part, Set<String> buckets) {
        /** Differs between the pieces of a chain. */
        String name() {
            return (backup.isIncrement() ? backup.manifest().getId() + "/" : "") + part.getName();
        }

        long keys() {
            return part.getCountsList().stream()
                    .filter(count -> buckets.contains(count.getBucket()))
                    .mapToLong(Part.Count::getKeys)
                    .sum();
        }

        boolean holdsChanges() {
            return PartNames.holdsChanges(part);
        }
    }

    /** Reads the manifests only. */
    static BackupChain open(Path workingDirectory, List<Path> folders) {
        Map<String, Backup> byParent = new LinkedHashMap<>();
        Set<String> ids = new HashSet<>();
        for (Path folder : folders) {
            Backup backup = Backup.open(workingDirectory.resolve(folder));
            // A link such as "latest" names a backup a second time.
            Backup rival = ids.add(backup.manifest().getId())
                    ? byParent.put(backup.manifest().getParentId(), backup)
                    : null;
            if (rival != null) {
                throw CommandFailure.precondition(
                        rival.folder() + " and " + backup.folder()
                                + (backup.isIncrement() ? " build on the same backup" : " are both full backups")
                                + "; nothing was written",
                        "name only one of them");
            }
        }
        List<Backup> ordered = new ArrayList<>();
        for (Backup next = byParent.remove("");
                next != null;
                next = byParent.remove(next.manifest().getId())) {
            ordered.add(next);
        }
        if (!byParent.isEmpty()) {
            Backup orphan = Collections.min(
                    byParent.values(),
                    Comparator.comparing(
                            backup -> ids.contains(backup.manifest().getParentId())));
            throw CommandFailure.precondition(
                    "the chain has a gap: " + orphan.folder() + " builds on the backup "
                            + orphan.manifest().getParentFolder() + " (id "
                            + orphan.manifest().getParentId()
                            + "), which is not among these folders; nothing was written",
                    "name the full backup, and every increment after it");
        }
        return new BackupChain(List.copyOf(ordered));
    }

    Backup last() {
        return backups.get(backups.size() - 1);
    }

    /** What these buckets consist of, oldest first. A bucket begins at the last backup that has saved it in full. */
    List<Piece> pieces(Set<String> buckets) {
        List<Piece> pieces = new ArrayList<>();
        Set<String> needed = new HashSet<>(buckets);
        for (int i = backups.size() - 1; i >= 0; i--) {
            Backup backup = backups.get(i);
            pieces.addAll(
                    0,
                    backup.manifest().getPartsList().stream()
                            .map(part -> new Piece(
                                    backup,
                                    part,
                                    Backup.keysByBucket(List.of(part)).keySet().stream()
                                            .filter(needed::contains)
                                            .collect(Collectors.toSet())))
                            .filter(piece -> !piece.buckets().isEmpty())
                            .toList());
            needed.retainAll(Backup.incrementalBuckets(backup.manifest()));
        }
        return pieces;
    }

    /** As {@link Backup#verify}; passes on the entries of the pieces' buckets. */
    void verify(List<Piece> pieces, Workers workers, Consumer<Entry> entries) throws IOException, InterruptedException {
        for (Backup backup : backups) {
            List<Piece> own = pieces.stream()
                    .filter(piece -> piece.backup().equals(backup))
                    .toList();
            Set<String> buckets = bucketsOf(own.stream());
            backup.verify(own.stream().map(Piece::part).toList(), workers, entry -> {
                if (buckets.contains(entry.getBucket())) {
                    entries.accept(entry);
                }
            });
        }
    }

    static Set<String> bucketsOf(Stream<Piece> pieces) {
        return pieces.flatMap(piece -> piece.buckets().stream()).collect(Collectors.toSet());
    }

    /** The keys of which a backup lacks siblings. */
    long partialKeys() {
        return backups.stream().mapToLong(Backup::partialKeys).sum();
    }

    void warnOfMissingData(Consumer<String> messages) {
        long partialKeys = partialKeys();
        if (partialKeys > 0) {
            messages.accept("warning: siblings of " + Quantities.count(partialKeys, "key") + " were not backed up");
        }
        last().warnOfMissingNodes(messages);
    }
}
