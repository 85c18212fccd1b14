package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A cluster whose nodes have their data on {@link Disks}, with a {@link Ledger} of its writes. Their configurations and logs are on an ordinary disk. */
final class Machines implements AutoCloseable {
    /** With tables and segments this small, flushes, merges and new segments follow each other all the time. */
    private static final String STORAGE =
            "{dir: %s, memoryTable: 128KiB, logSegment: 4MiB, logQueue: 1MiB, reserve: 16MiB, reservePercent: 0}";

    final Cluster cluster;
    final Disks disks;
    final Random random;

    private final Path folder;
    private final FileSystemType type;
    private final Ledger ledger = new Ledger();
    private final List<Path> otherDisks = new ArrayList<>();
    private List<ClusterNode> affected = List.of();

    /** Starts no node, and formats no disk. */
    private Machines(Path folder, FileSystemType type, ClusterPlan plan) throws IOException, InterruptedException {
        this.folder = folder;
        this.type = type;
        random = new Random(Trial.SEED + type.ordinal());
        // The disks come first, since they may skip the test.
        disks = new Disks(folder.resolve("disks"), type);
        try {
            cluster = Cluster.prepare(
                    folder,
                    plan.withStorage(Path.of("disk/data"), STORAGE).withSettings("warmUp: 0s\n" + plan.settings()));
        } catch (IOException | RuntimeException | AssertionError failed) {
            disks.close();
            throw failed;
        }
    }

    static ClusterPlan plan(int nodes) {
        return ClusterPlan.of(nodes, Trial.SEED).withSlots(16);
    }

    /** The nodes have empty disks, and are not started. */
    static Machines prepare(Path folder, FileSystemType type, ClusterPlan plan)
            throws IOException, InterruptedException {
        System.out.println("Power cuts on " + type + ": repeat the choices with -Dseed=" + Trial.SEED);
        Machines machines = new Machines(folder, type, plan);
        try {
            machines.setEnvironment(List.of());
            machines.replaceDisks();
            return machines;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError failed) {
            machines.close();
            throw failed;
        }
    }

    /** Later starts of the nodes have these variables, each as {@code NAME=value}. */
    void setEnvironment(List<String> variables) {
        for (ClusterNode node : cluster.nodes()) {
            node.launchedBy(Stream.concat(disks.launcher(node.folder()).stream(), variables.stream())
                    .toArray(String[]::new));
        }
    }

    /** Kills the nodes, and gives them empty disks. */
    void replaceDisks() throws IOException, InterruptedException {
        for (ClusterNode node : cluster.nodes()) {
            if (node.alive()) {
                node.kill();
            }
            disks.format(diskOf(node));
        }
    }

    /** Adds a disk that loses its power with every cut. */
    void addDisk(Path mountPoint) throws IOException, InterruptedException {
        disks.format(mountPoint);
        otherDisks.add(mountPoint);
    }

    static Path diskOf(ClusterNode node) {
        return node.folder().resolve("disk");
    }

    /** Starts a new cluster, with a bucket of each type. */
    void bootstrap() throws IOException {
        cluster.start();
        KeyType.createBuckets(cluster);
    }

    Writers startWriters() {
        return new Writers(cluster, ledger, random);
    }

    /** Plans a cut of all machines. See {@link Disks#stallAt}. */
    void stallAt(int flush) {
        stallAt(flush, cluster.nodes());
    }

    void stallAt(int flush, List<ClusterNode> nodes) {
        affected = List.copyOf(nodes);
        disks.stallAt(
                flush,
                Stream.concat(nodes.stream().map(Machines::diskOf), otherDisks.stream())
                        .toList());
    }

    /** Waits until the planned flush has come, or the step is over before it. Returns whether the flush has come. */
    boolean awaitStallOr(BooleanSupplier stepIsOver) {
        await("the planned flush").until(() -> disks.haveStalled() || stepIsOver.getAsBoolean());
        return disks.haveStalled();
    }

    /** Waits for the planned flush of nodes that are being written to. */
    void awaitStall() {
        awaitStallOr(() -> affected.stream().noneMatch(ClusterNode::alive));
        assertThat(disks.haveStalled())
                .as("the nodes have lived until the planned flush")
                .isTrue();
    }

    /** Carries out the planned cut, and mounts the disks again. Returns the number of flushes since it was planned. */
    int cut(String moment) throws IOException, InterruptedException {
        return cut(moment, Loss.any(type, random));
    }

    int cut(String moment, Loss loss) throws IOException, InterruptedException {
        // A process that waits for its disk ends only after the cut, but runs no more code of its own.
        affected.forEach(ClusterNode::abandon);
        int flushes = disks.cut(loss);
        System.out.println("Cut %s, at flush %d: %s. So far: %s".formatted(moment, flushes, loss, ledger));
        for (ClusterNode node : affected) {
            node.awaitEnd();
        }
        disks.restorePower();
        return flushes;
    }

    /**
     * What had happened when the power failed.
     *
     * @param flushes since the command began
     */
    record Interruption(boolean wasReportedDone, int flushes) {}

    /** Runs a command, and cuts all machines at this flush, or right after the command if that ends first. */
    Interruption cutDuring(String line, int flush) throws IOException, InterruptedException {
        stallAt(flush);
        boolean isDone;
        try (Command command = new Command(line, disks.launcher(folder), cluster)) {
            awaitStallOr(command::hasEnded);
            isDone = command.hasEnded();
            if (isDone) {
                command.awaitSuccess();
            }
        }
        return new Interruption(isDone, cut((isDone ? "after " : "during ") + line));
    }

    /** Runs a command that sees the disks, and demands its success. */
    void run(String line) throws IOException {
        try (Command command = new Command(line, disks.launcher(folder), cluster)) {
            command.awaitSuccess();
        }
    }

    /** Starts the nodes that are down, and does not wait. */
    void startNodes() throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            if (!node.alive()) {
                node.start();
            }
        }
    }

    /** Starts nodes with empty disks, and returns when they wait for {@code cluster init}. */
    void startWaitingNodes() throws IOException {
        List<LogLine> lines = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            lines.add(LogLine.ofNextStart(node, LogLine.WAITS_FOR_A_CLUSTER));
        }
        await("the nodes wait for a cluster").until(() -> lines.stream().allMatch(LogLine::hasCome));
    }

    /** Demands that the nodes start without an operator, and have every acknowledged write. */
    void recover() throws IOException {
        startNodes();
        awaitReady();
        verify();
    }

    void awaitReady() {
        cluster.awaitReady(cluster.nodes());
        Polls.sparingly("all nodes serve reads")
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.status().getState().equals("READY")));
    }

    void verify() {
        try (QuorateClient client = cluster.client()) {
            ledger.verify(client);
        }
        assertNoAlarms();
    }

    void assertNoAlarms() {
        cluster.nodes().forEach(node -> Alarms.assertNone(node, node.logText()));
    }

    @Override
    public void close() {
        // Nodes cannot end while their disks stall, and would log errors if the disks went first.
        cluster.nodes().forEach(ClusterNode::abandon);
        disks.close();
        cluster.close();
    }
}
