package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Stops all nodes. Only those of this folder, without a search for a cluster that runs: scripts call it to clean up, whether there is a cluster or not.
 */
@Command(
        name = "down",
        description =
                "Stop all nodes of a local cluster, or of all linked ones. Their data stays, unless you add --wipe.")
public final class DevDownCommand extends DevCommand {
    @Option(names = "--wipe", description = "Also delete the cluster with all its data and logs.")
    private boolean wipe;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws Exception {
        if (isForAllLinked()) {
            stopLinked();
            return ExitCode.OK;
        }
        ClusterFolder folder = folder();
        if (folder.read().isEmpty()) {
            say("no cluster in " + folder.root() + ": nothing to stop");
            if (!running().isEmpty()) {
                say("next: " + nextStep());
            }
            return ExitCode.OK;
        }
        confirmWipe(folder);
        stop(folder, "");
        sayWhatIsLeft(folder, "the cluster");
        return ExitCode.OK;
    }

    private void stopLinked() throws IOException, InterruptedException {
        ClusterFolder top = top();
        confirmWipe(top);
        try (ClusterFolder.Lock ignored = top.lock()) {
            LinkedClusters clusters = linked().orElseThrow();
            for (String name : clusters.existing().keySet()) {
                stop(top.linked(name), name + ": ");
            }
            clusters.stopProxy();
            if (wipe) {
                top.wipeRest();
            }
        }
        sayWhatIsLeft(top, "the clusters");
    }

    private void confirmWipe(ClusterFolder folder) {
        if (wipe) {
            requireOwn();
            confirmation.ask(terminal(), "All data and logs in " + folder.root() + " are deleted.");
        }
    }

    private void stop(ClusterFolder folder, String prefix) throws IOException, InterruptedException {
        try (ClusterFolder.Lock ignored = lock(folder)) {
            if (LocalAutoscaler.stop(folder)) {
                say(prefix + "autoscaler stopped");
            }
            if (LocalGateway.stop(folder)) {
                say(prefix + "gateway stopped");
            }
            ClusterFile file = folder.read().orElseThrow();
            long running = file.nodes().stream().filter(ClusterFile.Node::alive).count();
            LocalCluster.existing(folder, file, launcher(), this::say).stopAll();
            say(prefix + running + (running == 1 ? " node stopped" : " nodes stopped"));
            for (ClusterFile.Node node : file.nodes()) {
                folder.userOfData(node)
                        .ifPresent(process -> say(prefix + node.id() + " still runs as process " + process
                                + ", which 'kvctl dev' did not start or cannot see: stop it where it was started"));
            }
            if (wipe) {
                folder.wipe(file);
            }
        }
    }

    private void sayWhatIsLeft(ClusterFolder folder, String what) {
        say(
                wipe
                        ? "removed " + folder.root()
                        : "data stays in " + folder.root() + "; 'kvctl dev up' starts " + what + " again");
    }
}
