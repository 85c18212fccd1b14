package dev.quorate.cli.dev;

import static dev.quorate.cli.terminal.CommandFailure.require;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds nodes that join with seeds and a token, as on any machine. */
@Command(
        name = "add",
        description = "Add nodes to a local cluster, and wait until they hold their share of the data.",
        footer = {
            "",
            "Watch the data move in another terminal: kvctl cluster ring --watch",
            "",
            "Examples:",
            "  kvctl dev add",
            "  kvctl dev add 3",
            "  kvctl dev add --weight 2 --stage    then: kvctl cluster plan"
        })
public final class DevAddCommand extends DevCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NUMBER", description = "Number of nodes. Default: 1.")
    private int count = 1;

    @Option(
            names = "--weight",
            paramLabel = "WEIGHT",
            description = "Share of the data of each new node, relative to the other nodes. Default: ${DEFAULT-VALUE}.")
    private String weight = "1";

    @Option(names = "--rack", paramLabel = "LABEL", description = "Rack of the new nodes. Default: ${DEFAULT-VALUE}.")
    private String rack = NodeConfiguration.DEFAULT_RACK;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "Java heap of each new node. Default: ${DEFAULT-VALUE}.")
    private String heap = "256m";

    @Option(names = "--stage", description = "Only stage the change. No data moves until you commit the plan.")
    private boolean stageOnly;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "Time limit for the nodes to start. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "Time limit for the data to move. Default: ${DEFAULT-VALUE}.")
    private Duration movePatience;

    @Override
    protected ExitCode run() throws Exception {
        check();
        warnOfIgnoredVariables();
        try (ClusterFolder.Lock ignored = lockExisting()) {
            LocalCluster cluster = existing();
            require(
                    cluster.file().nodes().size() + count <= MOST_NODES,
                    "a local cluster has at most " + MOST_NODES + " nodes; this one has "
                            + cluster.file().nodes().size());
            try (AdminConnection admin = admin(cluster, cluster.file().nodes())) {
                List<ClusterFile.Node> added = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    added.add(addOne(cluster, admin));
                }
                if (stageOnly) {
                    say("next: " + options().inSameCluster("kvctl cluster plan") + ", then "
                            + options().inSameCluster("kvctl cluster commit --wait"));
                    return ExitCode.OK;
                }
                commitAndWait(admin, movePatience);
                for (ClusterFile.Node node : added) {
                    say("to remove " + node.id() + " again: " + commandOn("remove", node));
                }
            }
            if (options().json()) {
                printJson(DevStatusCommand.json(folder(), cluster.file(), cluster.faults()));
            }
        }
        return ExitCode.OK;
    }

    private void check() {
        require(count >= 1 && count <= MOST_NODES, "NUMBER must be 1 to " + MOST_NODES + ", not " + count);
        require(
                weight.matches("[0-9]{1,6}(\\.[0-9]{1,3})?") && Double.parseDouble(weight) >= 0.001,
                "--weight '" + weight + "' is not a number such as 2 or 0.5");
        require(rack.matches("[A-Za-z0-9._-]{1,64}"), "--rack '" + rack + "' is not 1 to 64 of A-Z a-z 0-9 . _ -");
        checkHeap(heap);
    }

    private ClusterFile.Node addOne(LocalCluster cluster, AdminConnection admin)
            throws IOException, InterruptedException {
        // Nodes join here only under the lock of the folder.
        int number = ClusterChanges.cluster(admin).getNextNodeNumber();
        if (cluster.file().node("n" + number).isPresent()) {
            throw CommandFailure.precondition(
                    "n" + number + " was started, and has not joined yet", "see 'kvctl dev status', then try again");
        }
        ClusterFile.Node node = cluster.prepare(number, heap, rack, weight);
        say("starting " + node.id() + " at " + node.clientAddress());
        try {
            cluster.start(List.of(node), patience);
        } catch (CommandFailure failure) {
            if (!cluster.file().node(node.id()).orElse(node).alive()) {
                cluster.discard(node);
            }
            throw failure;
        }
        String name = new NodeProbe(folder(), cluster.file(), options().timeout()).name(node);
        if (!name.equals(node.id())) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the new node got the id " + name + " instead of " + node.id()
                            + ", because another node joined at the same time",
                    "remove it: kvctl cluster leave " + name + ", then kvctl cluster commit");
        }
        return node;
    }
}
