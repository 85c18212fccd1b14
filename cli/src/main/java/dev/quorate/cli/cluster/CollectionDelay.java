package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What holds up the collection of deleted data, and other work that follows writes. Each node knows only its own keys, so the one whose keys have waited longest is quoted. */
final class CollectionDelay {
    private static final long HOUR_SECONDS = 3600;
    private static final long MOST_HOURS_SHOWN = 47;

    private final Map<String, GetClusterResponse> answered = new LinkedHashMap<>();
    private GetClusterResponse longest = GetClusterResponse.getDefaultInstance();

    void add(GetClusterResponse view) {
        if (answered.isEmpty() || view.getCollectionOverdueSeconds() > longest.getCollectionOverdueSeconds()) {
            longest = view;
        }
        answered.put(view.getNode(), view);
    }

    void addTo(JsonObject json) {
        json.addProperty("collectionOverdueSeconds", longest.getCollectionOverdueSeconds());
        json.add("collectionWaitsForNodes", Json.strings(longest.getCollectionWaitsForNodesList()));
        json.add("collectionWaitsForLinks", Json.strings(longest.getCollectionWaitsForLinksList()));
        if (bytesForLinks() > 0) {
            json.addProperty("collectionBytesForLinks", bytesForLinks());
        }
        if (!nodesByLimit().isEmpty()) {
            json.add("reachedLimits", Json.array(nodesByLimit().entrySet(), CollectionDelay::json));
        }
    }

    private static JsonObject json(Map.Entry<Problem, List<String>> limit) {
        JsonObject json = new JsonObject();
        json.add("nodes", Json.strings(limit.getValue()));
        json.addProperty("text", limit.getKey().getText());
        json.addProperty("next", limit.getKey().getNext());
        return json;
    }

    private long bytesForLinks() {
        return answered.values().stream()
                .mapToLong(GetClusterResponse::getCollectionBytesForLinks)
                .sum();
    }

    private Map<Problem, List<String>> nodesByLimit() {
        Map<Problem, List<String>> nodes = new LinkedHashMap<>();
        answered.forEach((node, view) -> view.getReachedLimitsList()
                .forEach(limit ->
                        nodes.computeIfAbsent(limit, first -> new ArrayList<>()).add(node)));
        return nodes;
    }

    List<String> lines(GlobalOptions options) {
        List<String> lines = new ArrayList<>(causes(options));
        nodesByLimit()
                .forEach((limit, nodes) ->
                        lines.add(String.join(", ", nodes) + ": " + limit.getText() + " Next: " + limit.getNext()));
        return lines;
    }

    /** One for each cause; none below an hour, which an ordinary restart or repair of a node may take. */
    private List<String> causes(GlobalOptions options) {
        long hours = longest.getCollectionOverdueSeconds() / HOUR_SECONDS;
        if (hours == 0) {
            return List.of();
        }
        String waited = "deleted data has waited " + (hours <= MOST_HOURS_SHOWN ? hours + " h" : hours / 24 + " d");
        List<String> lines = new ArrayList<>();
        for (String node : longest.getCollectionWaitsForNodesList()) {
            // A node that answers kvctl is not lost: the reporting node may be the one that is cut off.
            lines.add(waited + " for " + node
                    + (answered.containsKey(node)
                            ? ", which " + longest.getNode() + " cannot reach: check the network between them"
                            : ", which is unreachable: start it, or run '" + options.inSameCluster(remedy() + node)
                                    + "'"));
        }
        for (String link : longest.getCollectionWaitsForLinksList()) {
            lines.add(waited + " for the link " + link + ", which is down, or whose cluster has other links: see '"
                    + options.inSameCluster("kvctl link status") + "'");
        }
        if (longest.getCollectionWaitsForLinksCount() > 0 && bytesForLinks() > 0) {
            lines.add("about " + Quantities.bytes(bytesForLinks()) + " on all nodes together wait for "
                    + String.join(" and ", longest.getCollectionWaitsForLinksList())
                    + ": restore the link or add disk space, or run '"
                    + options.inSameCluster("kvctl link remove " + longest.getCollectionWaitsForLinks(0))
                    + "' if that cluster's data will never return");
        }
        if (longest.getPaused()) {
            lines.add(waited + ", and waits while the cluster is paused: run '"
                    + options.inSameCluster("kvctl cluster resume") + "'");
        }
        if (lines.isEmpty()) {
            lines.add(waited + " on " + longest.getNode()
                    + ", which reaches all nodes now: if the time keeps growing, see its log");
        }
        return lines;
    }

    /** A replacement needs a host that has no replica of the slots yet. */
    private String remedy() {
        long hosts = longest.getMembersList().stream()
                .filter(member -> ClusterChanges.takesPart(member) && !member.getVacant())
                .map(Member::getHost)
                .distinct()
                .count();
        boolean hasNoSuccessor = hosts <= longest.getReplicas();
        return hasNoSuccessor ? "kvctl cluster vacate " : "kvctl cluster replace ";
    }
}
