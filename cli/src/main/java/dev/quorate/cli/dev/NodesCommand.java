package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that act on the processes of some nodes of a local cluster. */
abstract class NodesCommand extends DevCommand {
    @Parameters(arity = "1..*", paramLabel = "NODE", description = "Id of a node, for example 2 or n2.")
    private List<String> ids;

    abstract void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException;

    ClusterFolder.Lock lock() throws IOException, InterruptedException {
        return lockExisting();
    }

    @Override
    protected final ExitCode run() throws Exception {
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
    @Command(name = "pause", description = "Pause nodes with SIGSTOP. They keep their connections and do not answer.")
    static final class Pause extends NodesCommand {

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            for (ClusterFile.Node node : nodes) {
                cluster.pause(node);
                say(node.id() + " paused; continue it with: " + commandOn("resume", node));
            }
        }
    }

    /** Undoes {@code pause}. */
    @Command(name = "resume", description = "Continue paused nodes.")
    static final class Resume extends NodesCommand {

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
            for (ClusterFile.Node node : nodes) {
                cluster.resume(node);
                say(node.id() + " continues");
            }
        }
    }

    /** Deletes the data of nodes, but not their configuration. */
    @Command(name = "wipe", description = "Kill nodes and delete their data, like a lost disk.")
    static final class Wipe extends NodesCommand {

        @Override
        void act(LocalCluster cluster, List<ClusterFile.Node> nodes) throws IOException, InterruptedException {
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
