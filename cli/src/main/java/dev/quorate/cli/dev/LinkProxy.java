package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts, controls and stops the proxy of a local cluster. */
final class LinkProxy {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(10);

    private final ClusterFolder folder;

    LinkProxy(ClusterFolder folder) {
        this.folder = folder;
    }

    /** Chooses a port for each direction of each pair of nodes; starts nothing. */
    static ClusterFile.Proxy between(List<ClusterFile.Node> nodes) {
        List<Integer> ports = FreePorts.singles(nodes.size() * (nodes.size() - 1));
        List<ClusterFile.ProxiedLink> links = new ArrayList<>();
        for (ClusterFile.Node from : nodes) {
            for (ClusterFile.Node to : nodes) {
                if (from.number() != to.number()) {
                    links.add(new ClusterFile.ProxiedLink(from.number(), to.number(), ports.get(links.size())));
                }
            }
        }
        return new ClusterFile.Proxy(links, null);
    }

    /** Starts the proxy, and waits until it listens and has applied the cuts and disturbances of the last one. */
    ProcessIdentity start() throws IOException, InterruptedException {
        Files.deleteIfExists(folder.faultsInForce());
        List<String> command = new ArrayList<>(DetachedProcess.java("64m", FaultProxyProcess.class.getName()));
        command.add(folder.root().toString());
        Process started = DetachedProcess.launch(command, folder.root(), Map.of(), folder.proxyLog());
        ProcessIdentity process = ProcessIdentity.of(started.pid())
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILURE,
                        "the proxy between the nodes ended at once",
                        "see its log " + folder.proxyLog()));
        awaitInForce(process, FaultPlan.read(folder).revision());
        return process;
    }

    /** Returns when the proxy has applied the plan. */
    void apply(ClusterFile.Proxy proxy, FaultPlan plan) throws IOException, InterruptedException {
        ProcessIdentity process = proxy.process();
        if (process == null || !process.alive()) {
            throw CommandFailure.precondition("the proxy between the nodes does not run", "start it: kvctl dev up");
        }
        plan.write(folder);
        awaitInForce(process, plan.revision());
    }

    private void awaitInForce(ProcessIdentity process, long revision) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!inForce(revision)) {
            boolean ended = !process.alive();
            if (ended || System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ended ? ExitCode.FAILURE : ExitCode.DEADLINE,
                        "the proxy between the nodes "
                                + (ended ? "has ended" : "did not respond within " + PATIENCE.toSeconds() + " s"),
                        "see its log " + folder.proxyLog());
            }
            Thread.sleep(POLL.toMillis());
        }
    }

    private boolean inForce(long revision) throws IOException {
        Path file = folder.faultsInForce();
        return Files.exists(file) && Files.readString(file).equals(Long.toString(revision));
    }

    /** Also ends all cuts and disturbances. */
    void stop(ClusterFile.Proxy proxy) throws IOException, InterruptedException {
        end(proxy);
        Files.deleteIfExists(folder.faults());
        Files.deleteIfExists(folder.faultsInForce());
    }

    /** The next proxy applies the same cuts and disturbances. */
    void end(ClusterFile.Proxy proxy) throws IOException, InterruptedException {
        ProcessIdentity process = proxy.process();
        if (process != null) {
            DetachedProcess.signal("KILL", process);
            DetachedProcess.awaitEnd(process, PATIENCE);
        }
    }
}
