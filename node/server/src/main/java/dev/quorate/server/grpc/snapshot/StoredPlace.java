package dev.quorate.server.grpc.snapshot;

import dev.quorate.core.model.NodeId;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.TablesFile;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.storage.snapshot.PartName;
import dev.quorate.server.store.FolderContents;
import dev.quorate.server.store.StoreException;
import dev.quorate.server.store.StoreSession;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the files of a snapshot lie in the store.
 *
 * @param series the folder {@code CLUSTER-ID/SERIES}
 */
record StoredPlace(String series, String name, String id) {
    static final Pattern MARKER = Pattern.compile("(" + PartName.NAME + ")\\.(" + PartName.ID + ")\\.marker");
    static final Pattern LIST_OR_TABLES = Pattern.compile(".*\\.(" + PartName.ID + ")\\.(?:json|mdb)");
    static final Pattern NOTE = Pattern.compile(PartName.NAME + "\\." + PartName.ID + "\\.(n[0-9]+)\\.damage");

    /** A file of a part. */
    record ListedFile(String path, long bytes, int crc32c) {}

    String clusterId() {
        return series.split("/", 2)[0];
    }

    String marker() {
        return series + "/" + name + "." + id + ".marker";
    }

    String note(String node) {
        return series + "/" + name + "." + id + "." + node + ".damage";
    }

    String folder(String node) {
        return series + "/" + node;
    }

    String file(String node, String path) {
        return folder(node) + "/" + path;
    }

    String listName(String node) {
        return new PartName(name, NodeId.parse(node), id).list();
    }

    /** A list that names another part, or a path outside its folder, counts as damaged. */
    SnapshotList readList(StoreSession store, String node) throws IOException {
        String key = file(node, listName(node));
        byte[] bytes = store.read(key, CheckedJson.MOST_BYTES);
        SnapshotList list;
        try {
            list = SnapshotCodec.readable(
                    "the list",
                    CheckedJson.parse("the list", bytes, SnapshotList.newBuilder())
                            .build());
            var unused = SnapshotCodec.files(list);
        } catch (IOException | IllegalArgumentException malformed) {
            throw store.damaged(key, String.valueOf(malformed.getMessage()));
        }
        if (!list.getNode().equals(node)
                || !list.getSnapshot().getId().equals(id)
                || !list.getSnapshot().getName().equals(name)
                || !list.getClusterId().equals(clusterId())) {
            throw store.damaged(key, "it is the list of another part");
        }
        return list;
    }

    /** The largest come first, so that the threads of a transfer end together. */
    static List<ListedFile> filesOf(SnapshotList list) {
        TablesFile tables = list.getTables();
        return Stream.concat(
                        Stream.of(new ListedFile(tables.getPath(), tables.getBytes(), tables.getCrc32C())),
                        list.getRunsList().stream()
                                .map(run -> new ListedFile(run.getPath(), run.getBytes(), run.getCrc32C())))
                .sorted(Comparator.comparingLong(ListedFile::bytes).reversed())
                .toList();
    }

    static long bytesOf(SnapshotList list) {
        return SnapshotCodec.files(list).bytes();
    }

    /** All that the series has of a node, by the paths of its lists. */
    FolderContents contentsOf(StoreSession store, String node) throws StoreException {
        FolderContents contents = store.list(folder(node));
        store.list(file(node, RunFolder.NAME))
                .files()
                .forEach((run, bytes) -> contents.files().put(RunFolder.NAME + "/" + run, bytes));
        return contents;
    }
}
