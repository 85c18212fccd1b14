package dev.quorate.benchmarks.wave;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a cluster at one moment, and how many it should have.
 *
 * @param members also those that join or leave: each takes a machine
 * @param normal the ids of those that have, or are getting, a share of the slots. Only a committed plan changes them
 * @param owning members with at least one slot
 * @param filled members with their whole share
 * @param needed 0 if the cluster does not say, as are {@code wanted} and {@code capacity}
 * @param busiest the highest demand of a member, in units per second and weight
 */
public record ClusterSize(
        int members,
        List<String> normal,
        int owning,
        int filled,
        int needed,
        int wanted,
        double busiest,
        long capacity) {

    static ClusterSize of(GetClusterResponse cluster, @Nullable GetAutoscaleResponse answer) {
        GetAutoscaleResponse decision = answer == null ? GetAutoscaleResponse.getDefaultInstance() : answer;
        List<Member> members = cluster.getMembersList().stream()
                .filter(ClusterChanges::takesPart)
                .toList();
        List<Member> normal = members.stream()
                .filter(member -> member.getStatus() == MemberStatus.MEMBER_STATUS_NORMAL)
                .toList();
        return new ClusterSize(
                members.size(),
                normal.stream().map(Member::getId).toList(),
                (int) members.stream().filter(member -> member.getSlots() > 0).count(),
                // While others join, an old node may get a few slots too.
                (int) normal.stream()
                        .filter(member ->
                                member.getSlots() > 0 && member.getSlotsArriving() <= member.getSlotsLeaving())
                        .count(),
                decision.getNeeded(),
                decision.getWanted(),
                members.stream()
                        .filter(member -> member.getWeight() > 0)
                        .mapToDouble(member -> member.getWork().getDemand() / member.getWeight())
                        .max()
                        .orElse(0),
                decision.getSettings().getCapacity());
    }

    boolean isOverloaded() {
        return capacity > 0 && busiest > capacity;
    }

    String text() {
        return "nodes " + members + ", " + owning + " own slots"
                + (needed == 0 ? "" : ", " + needed + " needed, " + wanted + " wanted")
                + (capacity == 0 ? "" : Text.format("; busiest at %.0f %% of capacity", 100 * busiest / capacity));
    }

    void addTo(JsonObject json) {
        json.addProperty("members", members);
        json.addProperty("owning", owning);
        json.addProperty("filled", filled);
        json.addProperty("busiestDemand", Math.round(busiest));
        if (needed > 0) {
            json.addProperty("needed", needed);
            json.addProperty("wanted", wanted);
            json.addProperty("capacity", capacity);
        }
    }
}
