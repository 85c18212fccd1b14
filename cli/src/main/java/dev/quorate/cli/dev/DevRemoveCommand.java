package dev.quorate.cli.dev;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.StagedChange;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A node that runs transfers its data itself; a dead one is rebuilt from the other replicas. */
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
            if (!dead && !runs) {
                throw CommandFailure.precondition(
                        node.id() + " does not run, so it cannot send its data to the other nodes",
                        "start it: kvctl dev start " + node.number() + "; or replace it without its data: kvctl dev"
                                + " remove " + node.number() + " --dead");
            }
            if (dead) {
                confirmation.ask(terminal(), node.id() + " is replaced, and its data is deleted without being sent.");
            }
            try (AdminConnection admin = admin(cluster, others)) {
                if (dead && node.alive()) {
                    cluster.kill(node);
                }
                StagedChange.Builder change = StagedChange.newBuilder().setNode(node.id());
                ClusterChanges.stage(
                        admin,
                        dead
                                ? change.setReplace(StagedChange.Replace.getDefaultInstance())
                                        .build()
                                : change.setLeave(StagedChange.Leave.getDefaultInstance())
                                        .build());
                try {
                    commitAndWait(admin, patience);
                } catch (CommandFailure failure) {
                    if (failure.exitCode() == ExitCode.PRECONDITION) {
                        // Or the change would be part of the next plan.
                        ClusterChanges.unstage(admin, node.id());
                    }
                    throw failure;
                }
            }
            cluster.discard(node);
            say(node.id() + " and its folder removed");
        }
        return ExitCode.OK;
    }
}
