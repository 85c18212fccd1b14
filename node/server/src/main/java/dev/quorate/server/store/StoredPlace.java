package dev.quorate.server.store;

import dev.quorate.core.model.NodeId;
import dev.quorate.server.storage.snapshot.PartName;
import java.util.regex.Pattern;

/**
 * Where the files of a snapshot lie in the store.
 *
 * @param series the folder {@code CLUSTER-ID/SERIES}
 */
public record StoredPlace(String series, String name, String id) {
    static final Pattern MARKER = Pattern.compile("(" + PartName.NAME + ")\\.(" + PartName.ID + ")\\.marker");
    static final Pattern LIST_OR_TABLES = Pattern.compile(".*\\.(" + PartName.ID + ")\\.(?:json|mdb)");
    static final Pattern NOTE = Pattern.compile(PartName.NAME + "\\." + PartName.ID + "\\.(n[0-9]+)\\.damage");

    public String clusterId() {
        return series.split("/", 2)[0];
    }

    String marker() {
        return series + "/" + markerName();
    }

    private String markerName() {
        return name + "." + id + ".marker";
    }

    /** Whether the store has the marker, which every deletion removes first. */
    public boolean isCompleteIn(StoreSession store) throws StoreException {
        return store.list(series).files().containsKey(markerName());
    }

    String note(String node) {
        return series + "/" + name + "." + id + "." + node + ".damage";
    }

    String folder(String node) {
        return series + "/" + node;
    }

    public String file(String node, String path) {
        return folder(node) + "/" + path;
    }

    public String listName(String node) {
        return new PartName(name, NodeId.parse(node), id).list();
    }
}
