package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.GatewayKind;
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
        boolean linked = isForAllLinked();
        ClusterFolder folder = linked ? top() : folder();
        if (linked || folder.read().isPresent()) {
            confirmWipe(folder);
            if (linked ? stopLinked(folder) : stop(folder, "")) {
                sayWhatIsLeft(folder, linked ? "the clusters" : "the cluster");
                return ExitCode.OK;
            }
        }
        say("no cluster in " + folder.root() + ": nothing to stop");
        if (!running().isEmpty()) {
            say("next: " + nextStep());
        }
        return ExitCode.OK;
    }

    /** @return false if another command has deleted the clusters meanwhile */
    private boolean stopLinked(ClusterFolder top) throws IOException, InterruptedException {
        ClusterFolder.Lock lock = top.lockUnlessDeleted(lockPatience(top)).orElse(null);
        if (lock == null) {
            return false;
        }
        try (lock) {
            LinkedClusters clusters = linked().orElseThrow();
            for (String name : clusters.existing().keySet()) {
                stop(top.linked(name), name + ": ");
            }
            clusters.stopProxy();
            if (wipe) {
                top.wipeRest();
            }
        }
        return true;
    }

    private void confirmWipe(ClusterFolder folder) {
        if (wipe) {
            requireOwn();
            confirmation.ask(terminal(), "All data and logs in " + folder.root() + " are deleted.");
        }
    }

    /** @return false if another command has deleted the cluster meanwhile */
    private boolean stop(ClusterFolder folder, String prefix) throws IOException, InterruptedException {
        ClusterFolder.Lock lock = folder.lockUnlessDeleted(lockPatience(folder)).orElse(null);
        if (lock == null) {
            return false;
        }
        try (lock) {
            if (LocalAutoscaler.stop(folder)) {
                say(prefix + "autoscaler stopped");
            }
            for (GatewayKind kind : LocalGateway.stopAll(folder)) {
                say(prefix + kind.title() + " gateway stopped");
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
        return true;
    }

    private void sayWhatIsLeft(ClusterFolder folder, String what) {
        say(
                wipe
                        ? "removed " + folder.root()
                        : "data stays in " + folder.root() + "; 'kvctl dev up' starts " + what + " again");
    }
}
