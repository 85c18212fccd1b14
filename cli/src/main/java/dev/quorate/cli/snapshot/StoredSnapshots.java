package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreListing;
import java.time.Instant;
import java.util.Locale;

/** Prints the snapshots of a store. */
final class StoredSnapshots {
    private StoredSnapshots() {}

    static Table table(StoreListing listing) {
        Table table = new Table("NAME", "CLUSTER", "STATE", "TIME", "KEPT UNTIL", "PARTS", "NODES", "SIZE");
        for (SnapshotInStore snapshot : listing.getSnapshotsList()) {
            boolean known = snapshot.getMembers() > 0;
            table.row(
                    snapshot.getName(),
                    snapshot.getClusterId().split("-", 2)[0],
                    state(snapshot),
                    snapshot.hasTime() ? time(snapshot.getTime()) : "-",
                    snapshot.hasKeptUntil() ? time(snapshot.getKeptUntil()) : "-",
                    known ? String.valueOf(snapshot.getPartsCount()) : "-",
                    known ? String.valueOf(snapshot.getMembers()) : "-",
                    known ? Quantities.bytes(snapshot.getBytes()) : "-");
        }
        return table;
    }

    static JsonObject json(StoreListing listing) {
        JsonObject json = new JsonObject();
        json.addProperty("store", listing.getStore());
        json.add("snapshots", Json.array(listing.getSnapshotsList(), StoredSnapshots::json));
        return json;
    }

    static JsonObject json(SnapshotInStore snapshot) {
        JsonObject json = new JsonObject();
        json.addProperty("name", snapshot.getName());
        json.addProperty("id", snapshot.getId());
        json.addProperty("clusterId", snapshot.getClusterId());
        json.addProperty("clusterName", snapshot.getClusterName());
        json.addProperty("location", snapshot.getLocation());
        json.addProperty("state", state(snapshot));
        if (snapshot.hasTime()) {
            json.addProperty("time", time(snapshot.getTime()));
        }
        if (snapshot.hasKeptUntil()) {
            json.addProperty("keptUntil", time(snapshot.getKeptUntil()));
        }
        json.addProperty("nodes", snapshot.getMembers());
        json.add("storedParts", Json.strings(snapshot.getPartsList()));
        json.addProperty("bytes", snapshot.getBytes());
        return json;
    }

    private static String state(SnapshotInStore snapshot) {
        return snapshot.getState().name().replace("STATE_", "").toLowerCase(Locale.ROOT);
    }

    static String time(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds()).toString();
    }
}
