package dev.quorate.cli.node;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.Member;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The nodes that a command is for. */
final class NamedNodes {
    @Parameters(paramLabel = "NODE", arity = "0..*", description = "For example n2. Default: all nodes.")
    private List<String> ids = new ArrayList<>();

    /** @throws CommandFailure if one of them is no member */
    List<Member> members(AdminConnection admin) {
        List<Member> all = ClusterChanges.members(admin);
        for (String id : ids) {
            if (all.stream().noneMatch(member -> member.getId().equals(id))) {
                throw CommandFailure.usage(
                        "no node " + id + " in this cluster", "list the nodes: kvctl cluster status");
            }
        }
        return all.stream()
                .filter(member -> ids.isEmpty() ? !member.getVacant() : ids.contains(member.getId()))
                .toList();
    }
}
