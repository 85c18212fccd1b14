package dev.quorate.server.store;

import dev.quorate.server.storage.snapshot.PartCheck;
import dev.quorate.server.storage.snapshot.PartFiles;
import dev.quorate.server.storage.snapshot.PartName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends a node's finished part to its series. Each file is verified before it is sent, and the list goes last (rules.md B11). */
final class PartUpload {
    private final StoreCatalog catalog;
    private final StoreSession store;
    private final StoredSeries series;
    private final StoredPlace place;
    private final String node;
    private final Path folder;
    private final Map<String, Integer> checksums = new ConcurrentHashMap<>();
    private final AtomicLong sentBytes = new AtomicLong();

    PartUpload(StoreCatalog catalog, StoredSeries series, PartName name, Path folder) {
        this.catalog = catalog;
        this.store = catalog.store();
        this.series = series;
        this.place = new StoredPlace(series.folder(), name.snapshot(), name.id());
        this.node = name.node().toString();
        this.folder = folder;
    }

    /** Returns the bytes that the series did not have. */
    long run() throws IOException {
        PartList list = catalog.format().readList(folder.resolve(place.listName(node)));
        PartFiles files = list.files();
        store.expect(files.bytes());
        FolderContents present = catalog.contentsOf(place, node);
        recallChecksums();
        Map<String, PartFiles.LinkedRun> runs =
                files.runs().stream().collect(Collectors.toMap(PartFiles.LinkedRun::path, run -> run));
        store.forEach(list.listedFiles(), file -> {
            PartFiles.LinkedRun run = runs.get(file.path());
            // No name stands for two contents (rules.md B9). An archived run is sent again.
            boolean stored = present.hasReadable(file.path(), file.bytes());
            if (run == null) {
                requireSound(PartCheck.ofTables(folder, files.tables(), bytes -> store.noteActivity()));
            } else if (!stored || !checksums.containsKey(run.path())) {
                check(run);
            }
            if (stored) {
                store.advance(file.bytes());
            } else {
                store.send(place.file(node, file.path()), folder.resolve(file.path()));
                sentBytes.addAndGet(file.bytes());
            }
        });
        byte[] text = list.withChecksums(checksums).encode();
        store.write(place.file(node, place.listName(node)), text);
        return sentBytes.get() + text.length;
    }

    /** With those of its previous list, the node need not read the runs that the series has. */
    private void recallChecksums() throws IOException {
        Optional<StoredSeries.MarkedSnapshot> previous = series.snapshots().stream()
                .filter(snapshot -> snapshot.marker().stream()
                        .anyMatch(marker -> marker.parts().contains(node)))
                .reduce((earlier, later) -> later);
        try {
            if (previous.isPresent()) {
                catalog.readList(previous.get().place(), node)
                        .listedFiles()
                        .forEach(file -> checksums.put(file.path(), file.crc32c()));
            }
        } catch (StoreException failure) {
            if (!failure.isLoss() && !failure.isArchived()) {
                throw failure;
            }
        }
    }

    private void check(PartFiles.LinkedRun run) throws IOException {
        // The sum comes first, so damage that appears after the check of the records cannot match it.
        checksums.put(run.path(), PartFiles.crc32c(folder.resolve(run.path()), bytes -> store.noteActivity()));
        requireSound(PartCheck.ofRuns(folder, List.of(run), bytes -> store.noteActivity()).stream()
                .findFirst()
                .orElse(null));
    }

    private void requireSound(@Nullable String finding) throws StoreException {
        if (finding != null) {
            throw StoreException.damaged(
                    "its own file " + finding,
                    "check the disk of " + node
                            + ", let it rewrite its runs with 'kvctl node compact', and take another snapshot");
        }
    }
}
