package dev.quorate.server.store;

import dev.quorate.server.store.SnapshotRepository.VerifiedPart;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reads every byte of a stored part, and keeps none. Damage leaves a note in the series, which ends it. */
final class PartVerification {
    /** Keeps a note small. Any one of them makes the part count as missing. */
    private static final int MOST_NOTED_PATHS = 1000;

    private final StoreCatalog catalog;
    private final StoreSession store;
    private final StoredPlace place;
    private final String node;
    private final Queue<String> findings = new ConcurrentLinkedQueue<>();
    private final Queue<String> damagedPaths = new ConcurrentLinkedQueue<>();

    PartVerification(StoreCatalog catalog, StoredPlace place, String node) {
        this.catalog = catalog;
        this.store = catalog.store();
        this.place = place;
        this.node = node;
    }

    /** @param ownCluster a cluster writes nothing into the folder of another */
    VerifiedPart run(String ownCluster) throws IOException {
        long bytes = 0;
        try {
            PartList list = catalog.readList(place, node);
            bytes = list.files().bytes();
            store.expect(bytes);
            store.forEach(list.listedFiles(), this::read);
        } catch (StoreException failure) {
            found(failure);
        }
        String finding = findings.stream().sorted().findFirst().orElse("")
                + (findings.size() > 1 ? ", and " + (findings.size() - 1) + " more files are damaged or missing" : "");
        FolderContents series = store.list(place.series());
        if (!has(series, place.marker())) {
            throw StoreException.missing("snapshot " + place.name() + " was removed meanwhile");
        }
        if (!place.clusterId().equals(ownCluster)) {
            return new VerifiedPart(node, bytes, finding);
        }
        if (!findings.isEmpty()) {
            return new VerifiedPart(node, bytes, noted(finding));
        }
        if (has(series, place.note(node))) {
            // An operator has put sound copies back.
            store.delete(place.note(node));
        }
        return new VerifiedPart(node, bytes, "");
    }

    private boolean has(FolderContents series, String key) {
        return series.files().containsKey(key.substring(place.series().length() + 1));
    }

    private void read(PartList.ListedFile file) throws IOException {
        try {
            store.receive(place.file(node, file.path()), file.bytes(), file.crc32c(), (buffer, length) -> {});
        } catch (StoreException failure) {
            found(failure);
            if (failure.fault() == StoreException.StoreFault.DAMAGED) {
                damagedPaths.add(file.path());
            }
        }
    }

    /** Neither a store that does not answer nor an archived file shows damage. */
    private void found(StoreException failure) throws StoreException {
        if (!failure.isLoss()) {
            throw failure;
        }
        findings.add(failure.finding());
    }

    private String noted(String finding) throws IOException {
        byte[] note = catalog.format()
                .encodeDamageNote(
                        finding, damagedPaths.stream().limit(MOST_NOTED_PATHS).toList());
        try {
            store.write(place.note(node), note);
            return finding;
        } catch (StoreException failure) {
            return finding + ". The series goes on until a verification can note that, but " + failure.finding();
        }
    }
}
