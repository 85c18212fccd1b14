package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What holds up the collection of deleted data. Each node knows only its own keys, so the one whose keys have waited longest is quoted. */
final class CollectionDelay {
    private static final long HOUR_SECONDS = 3600;
    private static final long MOST_HOURS_SHOWN = 47;

    private final Set<String> answered = new HashSet<>();
    private GetClusterResponse longest = GetClusterResponse.getDefaultInstance();

    void add(GetClusterResponse view) {
        if (answered.isEmpty() || view.getCollectionOverdueSeconds() > longest.getCollectionOverdueSeconds()) {
            longest = view;
        }
        answered.add(view.getNode());
    }

    void addTo(JsonObject json) {
        json.addProperty("collectionOverdueSeconds", longest.getCollectionOverdueSeconds());
        json.add("collectionWaitsForNodes", Json.strings(longest.getCollectionWaitsForNodesList()));
        json.add("collectionWaitsForLinks", Json.strings(longest.getCollectionWaitsForLinksList()));
    }

    /** One for each cause; none below an hour, which an ordinary restart or repair of a node may take. */
    List<String> lines(GlobalOptions options) {
        long hours = longest.getCollectionOverdueSeconds() / HOUR_SECONDS;
        if (hours == 0) {
            return List.of();
        }
        String waited = "deleted data has waited " + (hours <= MOST_HOURS_SHOWN ? hours + " h" : hours / 24 + " d");
        List<String> lines = new ArrayList<>();
        for (String node : longest.getCollectionWaitsForNodesList()) {
            // A node that answers kvctl is not lost: the reporting node may be the one that is cut off.
            lines.add(waited + " for " + node
                    + (answered.contains(node)
                            ? ", which " + longest.getNode() + " cannot reach: check the network between them"
                            : ", which is unreachable: start it, or run '" + options.inSameCluster(remedy() + node)
                                    + "'"));
        }
        for (String link : longest.getCollectionWaitsForLinksList()) {
            lines.add(waited + " for the link " + link + ", which is down, or whose cluster is below level "
                    + Levels.LIFECYCLE + " or has other links: see '" + options.inSameCluster("kvctl link status")
                    + "'");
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
        boolean hasNoSuccessor = Levels.of(longest) >= Levels.VACANCIES && hosts <= longest.getReplicas();
        return hasNoSuccessor ? "kvctl cluster vacate " : "kvctl cluster replace ";
    }
}
