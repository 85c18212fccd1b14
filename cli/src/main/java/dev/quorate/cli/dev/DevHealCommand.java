package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Ends the faults of connections, disks and repeated pauses. It starts and resumes no node. */
@Command(
        name = "heal",
        description = "End all cuts, disturbances, slow disks and repeated pauses.",
        footer = {
            "",
            "Killed nodes need 'kvctl dev start', and nodes that are paused for good need",
            "'kvctl dev resume'."
        })
final class DevHealCommand extends DevCommand {
    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Time limit for linked clusters to exchange their writes. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Override
    protected ExitCode run() throws Exception {
        if (!(isForAllLinked() ? healLinked() : healOne())) {
            say("nothing to heal: all connections work, and no node has a slow disk or repeated pauses");
        }
        return ExitCode.OK;
    }

    /** Returns whether there was a fault, as the other methods do. */
    private boolean healOne() throws IOException, InterruptedException {
        try (ClusterFolder.Lock ignored = lockExisting()) {
            LocalCluster cluster = existing();
            boolean ofNodes = healNodes(cluster.folder(), "");
            boolean ofNetwork = cluster.file().proxy().isPresent() && healNetwork(cluster);
            if (ofNetwork) {
                say("next: 'kvctl cluster status' shows when the nodes are connected again");
            }
            return ofNodes || ofNetwork;
        }
    }

    private boolean healLinked() throws IOException, InterruptedException {
        try (ClusterFolder.Lock ignored = lock(top())) {
            LinkedClusters clusters = linked().orElseThrow();
            boolean ofNodes = false;
            for (String name : clusters.existing().keySet()) {
                try (ClusterFolder.Lock alsoIgnored = lock(top().linked(name))) {
                    ofNodes |= healNodes(top().linked(name), name + ": ");
                }
            }
            boolean ofNetwork = healNetwork(clusters);
            if (ofNetwork) {
                say(catchUp(clusters));
            }
            return ofNodes || ofNetwork;
        }
    }

    private boolean healNodes(ClusterFolder folder, String prefix) throws IOException, InterruptedException {
        boolean any = false;
        for (ClusterFile.Node node : folder.read().orElseThrow().nodes()) {
            NodeFaults faults = new NodeFaults(folder, node);
            List<String> ended = faults.words();
            faults.end();
            if (!ended.isEmpty()) {
                any = true;
                say(prefix + node.id() + " works again (had " + String.join(" and ", ended) + ")");
            }
            if (LocalCluster.paused(node)) {
                say(prefix + node.id() + " stays paused until 'kvctl dev resume' continues it");
            }
        }
        return any;
    }

    private boolean healNetwork(ProxiedNetwork network) throws IOException, InterruptedException {
        FaultPlan faults = network.faults();
        network.disturb(faults.healed());
        faults.disturbances()
                .forEach((direction, disturbance) ->
                        say(network.words(direction) + " works again (was " + disturbance + ")"));
        return !faults.disturbances().isEmpty();
    }

    /** Waits, so that the next read shows the writes of both sides. A long backlog is no failure of this command. */
    private String catchUp(LinkedClusters clusters) throws IOException, InterruptedException {
        try {
            new Mesh(clusters, options().timeout()).awaitDelivery(patience);
            return "the nodes that run have exchanged their writes";
        } catch (CommandFailure late) {
            return late.text();
        }
    }
}
