package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.Member;
import java.util.List;
import java.util.Optional;

/** Tells the commands that begin or await moves of lost keys. A slot with such keys stays queued until an operator accepts the loss, however long they wait. */
final class LostKeysNotice {
    private LostKeysNotice() {}

    /** One line with the cure for each member that has lost keys. */
    static List<String> lines(AdminConnection admin) {
        List<Member> members;
        try {
            members = ClusterChanges.cluster(admin).getMembersList();
        } catch (CommandFailure silent) {
            // The command's own calls report that.
            return List.of();
        }
        return members.stream()
                .filter(member -> ClusterChanges.takesPart(member) && member.getReachable())
                .flatMap(member -> line(admin, member).stream())
                .toList();
    }

    private static Optional<String> line(AdminConnection admin, Member member) {
        try {
            return new StorageReport(admin.callAt(member.getAdminAddress(), Stubs::getNodeStatus))
                    .lostKeys()
                    .map(warning -> "warning: " + member.getId() + ": " + warning);
        } catch (CommandFailure silent) {
            return Optional.empty();
        }
    }
}
