package dev.quorate.cli.dev;

import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.util.List;
import java.util.Optional;

/** How a local node has lost its place in the cluster. Its process may run on without serving, so no command waits for it. */
enum Departure {
    LEFT,
    REPLACED,
    VACANT;

    /** Empty for a member, and for a node that has not joined yet. */
    static Optional<Departure> of(ClusterFile.Node node, GetClusterResponse ring) {
        if (node.number() >= ring.getNextNodeNumber()) {
            return Optional.empty();
        }
        // A node that was replaced may have returned under a new id, at its old address.
        List<Member> entries = ring.getMembersList().stream()
                .filter(member -> member.getStatus() != MemberStatus.MEMBER_STATUS_LEFT)
                .filter(member -> member.getId().equals(node.id())
                        || member.getAdminAddress().equals(node.adminAddress()))
                .toList();
        List<Member> members =
                entries.stream().filter(ClusterChanges::takesPart).toList();
        if (members.isEmpty()) {
            return Optional.of(entries.isEmpty() ? LEFT : REPLACED);
        }
        return members.stream().allMatch(Member::getVacant) ? Optional.of(VACANT) : Optional.empty();
    }

    /** For the user, with the next step. */
    String note(ClusterFile.Node node) {
        String remove = "'kvctl dev remove " + node.number();
        String ifItStaysAway =
                ", and does not serve. Unless its log says that it joins again, delete it with " + remove + " --dead'";
        String words = switch (this) {
            case LEFT -> " has left the cluster. Delete it with " + remove + "'";
            case REPLACED -> " was replaced" + ifItStaysAway;
            case VACANT -> " is vacant" + ifItStaysAway;
        };
        return node.id() + words + " (--cluster NAME for one of several)";
    }
}
