package dev.quorate.server.grpc.snapshot;

import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.backup.v1.DamageNote;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.store.FolderContents;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reads every byte of a stored part, and keeps none. Damage leaves a note in the series, which ends it. */
final class PartVerification {
    /** Keeps a note small. Any one of them makes the part count as missing. */
    private static final int MOST_NOTED_PATHS = 1000;

    private final StoreSession store;
    private final StoredPlace place;
    private final String node;
    private final Queue<String> findings = new ConcurrentLinkedQueue<>();
    private final Queue<String> damagedPaths = new ConcurrentLinkedQueue<>();

    PartVerification(StoreSession store, StoredPlace place, String node) {
        this.store = store;
        this.place = place;
        this.node = node;
    }

    /** @param ownCluster a cluster writes nothing into the folder of another */
    PartInStore run(String ownCluster) throws IOException {
        PartInStore.Builder part = PartInStore.newBuilder().setNode(node);
        try {
            SnapshotList list = place.readList(store, node);
            part.setBytes(StoredPlace.bytesOf(list));
            store.expect(part.getBytes());
            store.forEach(StoredPlace.filesOf(list), this::read);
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
            return part.setProblem(finding).build();
        }
        if (!findings.isEmpty()) {
            return part.setProblem(noted(finding)).build();
        }
        if (has(series, place.note(node))) {
            // An operator has put sound copies back.
            store.delete(place.note(node));
        }
        return part.build();
    }

    private boolean has(FolderContents series, String key) {
        return series.files().containsKey(key.substring(place.series().length() + 1));
    }

    private void read(StoredPlace.ListedFile file) throws IOException {
        try {
            store.receive(place.file(node, file.path()), file.bytes(), file.crc32c(), (buffer, length) -> {});
        } catch (StoreException failure) {
            found(failure);
            if (failure.fault() == StoreException.StoreFault.DAMAGED) {
                damagedPaths.add(file.path());
            }
        }
    }

    /** A store that does not answer shows no damage. */
    private void found(StoreException failure) throws StoreException {
        if (!failure.isLoss()) {
            throw failure;
        }
        findings.add(failure.finding());
    }

    private String noted(String finding) throws IOException {
        DamageNote note = DamageNote.newBuilder()
                .setFinding(finding)
                .addAllPaths(damagedPaths.stream().limit(MOST_NOTED_PATHS).toList())
                .build();
        try {
            store.write(place.note(node), CheckedJson.bytesOf(note));
            return finding;
        } catch (StoreException failure) {
            return finding + ". The series goes on until a verification can note that, but " + failure.finding();
        }
    }
}
