package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Growth;
import dev.quorate.proto.admin.v1.StagedReplicas;
import java.util.ArrayList;
import java.util.List;

/** Staged, planned and running increases of replicas, in words and as JSON. */
final class ReplicasText {
    private ReplicasText() {}

    static String words(StagedReplicas staged) {
        return (staged.getBucket().isEmpty() ? "the ring" : "bucket " + staged.getBucket()) + " gets "
                + staged.getReplicas() + " replicas";
    }

    /** One line for the ring, if it grows, and one for each bucket. */
    static List<String> changes(Growth growth) {
        List<String> lines = new ArrayList<>();
        if (growth.getReplicasAfter() > growth.getReplicasBefore()) {
            lines.add("the ring goes from " + growth.getReplicasBefore() + " to " + growth.getReplicasAfter()
                    + " replicas");
        }
        growth.getRaisesList()
                .forEach(raise -> lines.add("bucket " + raise.getBucket() + " goes from " + words(raise.getBefore())
                        + " to " + words(raise.getAfter())));
        return lines;
    }

    private static String words(Growth.Quorums quorums) {
        return "N=" + quorums.getN() + " R=" + quorums.getR() + " W=" + quorums.getW();
    }

    /** For a cluster that has a growth. */
    static String progress(GetClusterResponse cluster) {
        Growth growth = cluster.getGrowth();
        String phase = growth.getReadsSwitched()
                ? "reads use the new replicas, and writes still need the old owners"
                : Math.max(0, growth.getMoves() - cluster.getMoves()) + " of " + growth.getMoves()
                        + " copies are complete, and reads use the old owners";
        return "the replicas are being raised: " + phase
                + (growth.getWaitsForCount() == 0
                        ? ""
                        : "; waiting for " + String.join(", ", growth.getWaitsForList()));
    }

    static JsonObject json(StagedReplicas staged) {
        JsonObject json = new JsonObject();
        json.addProperty("bucket", staged.getBucket());
        json.addProperty("replicas", staged.getReplicas());
        return json;
    }

    static JsonObject json(Growth growth) {
        JsonObject json = new JsonObject();
        json.addProperty("replicasBefore", growth.getReplicasBefore());
        json.addProperty("replicasAfter", growth.getReplicasAfter());
        json.add("raises", Json.array(growth.getRaisesList(), ReplicasText::json));
        json.addProperty("moves", growth.getMoves());
        json.addProperty("readsSwitched", growth.getReadsSwitched());
        json.add("waitsFor", Json.strings(growth.getWaitsForList()));
        return json;
    }

    private static JsonObject json(Growth.Raise raise) {
        JsonObject json = new JsonObject();
        json.addProperty("bucket", raise.getBucket());
        json.add("before", json(raise.getBefore()));
        json.add("after", json(raise.getAfter()));
        return json;
    }

    private static JsonObject json(Growth.Quorums quorums) {
        JsonObject json = new JsonObject();
        json.addProperty("n", quorums.getN());
        json.addProperty("r", quorums.getR());
        json.addProperty("w", quorums.getW());
        return json;
    }
}
