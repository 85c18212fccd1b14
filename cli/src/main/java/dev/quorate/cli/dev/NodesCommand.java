package dev.quorate.cli.dev;

import static dev.quorate.cli.terminal.CommandFailure.require;

import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that act on the processes of some nodes of a local cluster. */
abstract class NodesCommand extends DevCommand {
    @Parameters(arity = "1..*", paramLabel = "NODE", description = "Id of a node, for example 2 or n2.")
    private List<String> ids;

    abstract void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException;

    /** Checks the arguments, before the cluster is looked for. */
    void check() {}

    ClusterFolder.Lock lock() throws IOException, InterruptedException {
        return lockExisting();
    }

    @Override
    protected final ExitCode run() throws Exception {
        check();
        try (ClusterFolder.Lock ignored = lock()) {
            LocalCluster cluster = existing();
            act(cluster, ids.stream().map(id -> node(cluster, id)).toList());
        }
        return ExitCode.OK;
    }

    /** Ends nodes like a crash. */
    @Command(name = "kill", description = "Kill nodes with SIGKILL, like a crash. Their data stays.")
    static final class Kill extends NodesCommand {

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            for (ClusterFile.Node node : nodes) {
                cluster.kill(node);
                say(node.id() + " killed; start it again with: " + commandOn("start", node));
            }
        }
    }

    /** Starts nodes that were killed. */
    @Command(name = "start", description = "Start nodes that do not run, with their data.")
    static final class Start extends NodesCommand {

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                defaultValue = "60s",
                description = "Time limit for the nodes to become ready. Default: ${DEFAULT-VALUE}.")
        private Duration patience;

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            for (ClusterFile.Node node : nodes) {
                if (node.alive()) {
                    say(node.id() + " runs already");
                }
            }
            warnOfIgnoredVariables();
            cluster.start(nodes, patience);
        }
    }

    /** Stops processes without ending them. */
    @Command(
            name = "pause",
            description = "Pause nodes with SIGSTOP. They keep their connections and do not answer.",
            footer = {
                "",
                "With --for and --every, the nodes pause again and again, until 'kvctl dev heal'",
                "or 'kvctl dev resume', or until they end.",
                "",
                "Examples:",
                "  kvctl dev pause 2                          until 'kvctl dev resume 2'",
                "  kvctl dev pause 2 --for 200ms --every 1s   like long garbage collections"
            })
    static final class Pause extends NodesCommand {
        @Option(names = "--for", paramLabel = "DURATION", description = "Length of each repeated pause.")
        private @Nullable Duration length;

        @Option(
                names = "--every",
                paramLabel = "DURATION",
                description = "Time from the start of one pause to the start of the next.")
        private @Nullable Duration period;

        @Override
        void check() {
            require(
                    (length == null) == (period == null),
                    "repeated pauses need both --for and --every, for example: --for 200ms --every 1s");
            if (length != null && period != null) {
                require(
                        length.compareTo(period) < 0,
                        "--for " + DurationConverter.text(length) + " must be shorter than --every "
                                + DurationConverter.text(period) + "; leave out both to pause for good");
            }
        }

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            nodes.forEach(LocalCluster::requireProcess);
            for (ClusterFile.Node node : nodes) {
                if (length == null || period == null) {
                    cluster.pause(node);
                    say(node.id() + " paused; continue it with: " + commandOn("resume", node));
                } else {
                    Pauses pauses = new Pauses(length, period);
                    cluster.faultsOf(node).repeat(pauses, LocalCluster.requireProcess(node));
                    say(node.id() + " has " + pauses + "; end them with: " + commandOn("resume", node));
                }
            }
        }
    }

    /** Undoes {@code pause}. */
    @Command(name = "resume", description = "Continue paused nodes, and end their repeated pauses.")
    static final class Resume extends NodesCommand {

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            for (ClusterFile.Node node : nodes) {
                cluster.resume(node);
                say(node.id() + " continues");
            }
        }
    }

    /** Makes the syncs of the commit log wait. */
    @Command(
            name = "disk",
            description = "Make the disk of nodes slow, or stall it.",
            footer = {
                "",
                "The fault affects the syncs of the commit log, for which each write waits.",
                "It lasts until 'kvctl dev heal', or until the node ends.",
                "",
                "Examples:",
                "  kvctl dev disk 2 --delay 100ms",
                "  kvctl dev disk 2 --stall"
            })
    static final class Disk extends NodesCommand {
        @Option(names = "--delay", paramLabel = "DURATION", description = "Add this delay to each sync.")
        private @Nullable Duration delay;

        @Option(names = "--stall", description = "Let no sync return until the fault ends.")
        private boolean stall;

        @Override
        void check() {
            require(delay != null || stall, "no fault given: add --delay, for example --delay 100ms, or --stall");
            require(delay == null || !stall, "a disk is either slow or stalled: leave out --delay or --stall");
        }

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException {
            DiskFault fault = delay == null ? DiskFault.STALLED : DiskFault.delayedBy(delay);
            for (ClusterFile.Node node : nodes) {
                LocalCluster.requireProcess(node);
            }
            for (ClusterFile.Node node : nodes) {
                cluster.faultsOf(node).disturb(fault);
                say(node.id() + " has " + fault + "; end it with: " + options().inSameCluster("kvctl dev heal"));
            }
        }
    }

    /** Deletes the data of nodes, but not their configuration. */
    @Command(name = "wipe", description = "Kill nodes and delete their data, like a lost disk.")
    static final class Wipe extends NodesCommand {
        @Mixin
        private Confirmation confirmation;

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            List<String> names = nodes.stream().map(ClusterFile.Node::id).toList();
            confirmation.ask(terminal(), "The data of " + String.join(", ", names) + " is deleted.");
            for (ClusterFile.Node node : nodes) {
                cluster.wipe(node);
                say(node.id() + " wiped and down; start it empty with: " + commandOn("start", node));
            }
        }

        @Override
        ClusterFolder.Lock lock() throws IOException, InterruptedException {
            return lockOwn();
        }
    }
}
