package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of {@code kvctl dev} with real nodes, and what an operator sees of its autoscaling. */
final class ScaledFolder implements AutoCloseable {
    private final Path folder;
    private final Map<String, String> environment;
    private final List<Process> controllers = new ArrayList<>();

    /** @param beforeStart a line of shell that runs in the folder of each node before it starts */
    ScaledFolder(Path folder, int slots, String beforeStart) throws IOException {
        this.folder = folder;
        this.environment = Map.of(
                "KVCTL_HOME",
                folder.toString(),
                "KVCTL_DEV_DIR",
                "dev",
                "KVCTL_TIMEOUT",
                Patience.LIMIT.toSeconds() + "s");
        String kvnode = Programs.kvnode().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        script(
                "kvnode",
                "grep -q '^members:' kvnode.yaml && export QUORATE_SLOTS=" + slots + "\n" + beforeStart + "\nexec "
                        + kvnode + " \"$@\"");
    }

    Path script(String name, String lines) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + lines + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** As a process, because the autoscaler that it starts gets its class path. */
    void up(String options) throws IOException, InterruptedException {
        Programs.Ended ended = Programs.run(
                command("dev up --wait 3m " + DevPorts.ownOption() + " " + options),
                environment,
                folder,
                Patience.LIMIT.multipliedBy(3));
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
    }

    private static List<String> command(String line) {
        return Stream.concat(Programs.kvctl().stream(), Stream.of(line.split(" +")))
                .toList();
    }

    /** Another copy of the autoscaler, with the log of the first. */
    Process startController() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command("autoscale run --machines local --act"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("dev/autoscaler.log").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("KVCTL_"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        Orphans.started(process);
        controllers.add(process);
        return process;
    }

    Programs.Ended kvctl(String line) {
        return InProcessKvctl.run(folder, environment, line.split(" +"));
    }

    String succeeds(String line) {
        Programs.Ended ended = kvctl(line);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended.out();
    }

    private ClusterFolder cluster() {
        return new ClusterFolder(folder.resolve("dev"));
    }

    List<ClusterFile.Node> machines() {
        return cluster().read().orElseThrow().nodes();
    }

    String seeds() {
        return machines().stream().map(ClusterFile.Node::clientAddress).collect(Collectors.joining(","));
    }

    GetClusterResponse ring() {
        List<Endpoint> endpoints = Endpoint.of(cluster(), cluster().read().orElseThrow(), machines());
        try (AdminConnection admin = AdminConnection.of(endpoints, Patience.LIMIT)) {
            return ClusterChanges.cluster(admin);
        }
    }

    /** The different answers of the nodes. */
    Set<List<String>> explanations() {
        Set<List<String>> answers = new HashSet<>();
        List<Endpoint> endpoints = Endpoint.of(cluster(), cluster().read().orElseThrow(), machines());
        try (AdminConnection admin = AdminConnection.of(endpoints, Patience.LIMIT)) {
            assertThat(admin.askAll(Stubs::getAutoscale, (node, answer) -> answers.add(answer.getExplanationList())))
                    .isEmpty();
        }
        return answers;
    }

    List<String> members(MemberStatus status) {
        return ring().getMembersList().stream()
                .filter(member -> member.getStatus() == status)
                .map(Member::getId)
                .toList();
    }

    /** Waits until so many nodes own their share, and returns how long that took. */
    Duration awaitOwners(int nodes) {
        long beganNanos = System.nanoTime();
        await(nodes + " owners")
                // The autoscaler and each new node start one after the other.
                .atMost(Patience.LIMIT.multipliedBy(2))
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(CommandFailure.class)
                .until(() -> {
                    GetClusterResponse ring = ring();
                    return ring.getMoves() == 0
                            && ring.getMembersList().stream()
                                            .filter(member -> member.getSlots() > 0)
                                            .count()
                                    == nodes;
                });
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    String log() throws IOException {
        return Files.exists(cluster().autoscalerLog())
                ? Files.readString(cluster().autoscalerLog())
                : "";
    }

    @Override
    public void close() throws IOException {
        controllers.forEach(process -> process.destroyForcibly().onExit().join());
        System.out.print(log());
        succeeds("dev down --wipe");
        assertThat(folder.resolve("dev")).doesNotExist();
    }
}
