package dev.quorate.cli.dev;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A node that runs transfers its data itself; a dead one is rebuilt from the other replicas. A repeated command goes on where the first one ended. */
@Command(
        name = "remove",
        description = "Move the data of a node to the other nodes, then stop it and delete its folder.",
        footer = {
            "",
            "A node that does not run cannot send its data. With --dead, the other nodes",
            "copy its replicas from each other.",
            "",
            "Examples:",
            "  kvctl dev remove 4",
            "  kvctl dev remove 3 --dead"
        })
public final class DevRemoveCommand extends DevCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "Id of the node, for example 4 or n4.")
    private String id;

    @Option(names = "--dead", description = "Replace a lost node: kill it if it runs, and do not use its data.")
    private boolean dead;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "Time limit for the data to move. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws Exception {
        try (ClusterFolder.Lock ignored = lockOwn()) {
            LocalCluster cluster = existing();
            ClusterFile.Node node = node(cluster, id);
            List<ClusterFile.Node> others = cluster.file().nodes().stream()
                    .filter(other -> other.number() != node.number())
                    .toList();
            boolean runs = node.alive() && (cluster.faultsOf(node).pauses().isPresent() || !LocalCluster.paused(node));
            if (!dead && !runs && others.stream().noneMatch(ClusterFile.Node::alive)) {
                throw cannotSend(node);
            }
            if (dead) {
                confirmation.ask(terminal(), node.id() + " is replaced, and its data is deleted without being sent.");
            }
            try (AdminConnection admin = admin(cluster, others)) {
                String id = memberId(admin, node);
                if (dead) {
                    replace(admin, cluster, node, id);
                } else {
                    leave(admin, node, id, runs);
                }
            }
            cluster.discard(node);
            say(node.id() + " and its folder removed");
        }
        return ExitCode.OK;
    }

    private void replace(AdminConnection admin, LocalCluster cluster, ClusterFile.Node node, String id)
            throws IOException, InterruptedException {
        if (node.alive()) {
            cluster.kill(node);
        }
        if (ClusterChanges.takesPart(member(admin, id))) {
            carryOut(admin, id, StagedChange.newBuilder().setReplace(StagedChange.Replace.getDefaultInstance()));
        } else {
            awaitMoves(admin, patience);
        }
    }

    private void leave(AdminConnection admin, ClusterFile.Node node, String id, boolean runs)
            throws InterruptedException {
        Member member = member(admin, id);
        if (member.getStatus() == MemberStatus.MEMBER_STATUS_LEFT) {
            say(node.id() + " has left the cluster already");
            return;
        }
        if (!runs) {
            throw cannotSend(node);
        }
        if (member.getStatus() != MemberStatus.MEMBER_STATUS_DRAINING) {
            carryOut(admin, id, StagedChange.newBuilder().setLeave(StagedChange.Leave.getDefaultInstance()));
        } else if (member.getSlots() > 0 && member.getSlotsLeaving() == 0) {
            // Its moves were cancelled.
            commitAndWait(admin, patience);
        } else {
            say(node.id() + " is leaving already");
            awaitMoves(admin, patience);
        }
        // The wait also ends if the leave is taken back.
        requireLeft(member(admin, id));
    }

    private void carryOut(AdminConnection admin, String id, StagedChange.Builder change) throws InterruptedException {
        ClusterChanges.stage(admin, change.setNode(id).build());
        try {
            commitAndWait(admin, patience);
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCode.PRECONDITION) {
                // Or the change would be part of the next plan.
                ClusterChanges.unstage(admin, id);
            }
            throw failure;
        }
    }

    /** A node that was replaced returns under a new id, in its old folder and at its old address. */
    private static String memberId(AdminConnection admin, ClusterFile.Node node) {
        return ClusterChanges.cluster(admin).getMembersList().stream()
                .filter(member -> ClusterChanges.takesPart(member)
                        && member.getAdminAddress().equals(node.adminAddress()))
                .map(Member::getId)
                .findFirst()
                .orElse(node.id());
    }

    /** The ring forgets a member some time after it has left, but never uses its number again. A node that has not joined has no status. */
    private static Member member(AdminConnection admin, String id) {
        GetClusterResponse ring = ClusterChanges.cluster(admin);
        Member.Builder unlisted = Member.newBuilder().setId(id);
        if (Integer.parseInt(id.substring(1)) < ring.getNextNodeNumber()) {
            unlisted.setStatus(MemberStatus.MEMBER_STATUS_LEFT);
        }
        return ring.getMembersList().stream()
                .filter(member -> member.getId().equals(id))
                .findFirst()
                .orElse(unlisted.build());
    }

    private static void requireLeft(Member member) {
        if (member.getStatus() != MemberStatus.MEMBER_STATUS_LEFT) {
            throw CommandFailure.precondition(
                    member.getId() + " has not left, but is " + ClusterChanges.words(member.getStatus())
                            + "; nothing was deleted",
                    "see 'kvctl cluster status', then try again");
        }
    }

    private static CommandFailure cannotSend(ClusterFile.Node node) {
        return CommandFailure.precondition(
                node.id() + " does not run, so it cannot send its data to the other nodes",
                "start it: kvctl dev start " + node.number() + "; or replace it without its data: kvctl dev"
                        + " remove " + node.number() + " --dead");
    }
}
