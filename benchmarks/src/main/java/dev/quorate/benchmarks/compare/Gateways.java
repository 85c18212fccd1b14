package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Processes of {@code kvctl redis} or {@code kvctl dynamodb} for one measurement, started by the launcher as users start them. They end with it, also after an interrupt. */
final class Gateways implements AutoCloseable {
    private final RunningCluster cluster;
    private final List<String> command = new ArrayList<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final Thread onInterrupt = new Thread(this::kill);

    /**
     * @param token is used if the cluster has users
     * @param arguments the command, with the options that only it has
     */
    Gateways(Path kvctl, RunningCluster cluster, Path token, String... arguments) {
        this.cluster = cluster;
        ClusterFolder folder = cluster.folder();
        command.add(kvctl.toString());
        command.addAll(List.of(arguments));
        command.add("--listen=127.0.0.1:0");
        command.addAll(
                List.of("--output=table", "--timeout=30s", "--endpoints=" + String.join(",", cluster.addresses())));
        command.addAll(
                Files.exists(folder.token())
                        ? List.of("--ca=" + folder.publicAuthority(), "--token-file=" + token)
                        : List.of("--ca=none"));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    /** Returns when one more gateway serves. Its log goes to standard error, since it says why commands fail. */
    void add() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeAll(List.of("KVCTL_TOKEN", "KVCTL_CERTIFICATE", "KVCTL_CERTIFICATE_KEY"));
        builder.environment().put("KVCTL_BUILD", "never");
        Process process = builder.start();
        processes.add(process);
        String url = process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.matches("(redis|http)://.*"))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILURE,
                        "a gateway ended before it served; nothing was measured",
                        "correct the error above"));
        addresses.add(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), URI.create(url).getPort()));
    }

    List<InetSocketAddress> addresses() {
        return List.copyOf(addresses);
    }

    List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    ServerProcesses withNodes() {
        return new ServerProcesses(Stream.concat(cluster.processes().pids().stream(), pids().stream())
                .toList());
    }

    private void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Override
    public void close() {
        kill();
    }
}
