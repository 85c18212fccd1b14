package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.cluster.Programs;
import dev.quorate.benchmarks.load.ColdStartTrial;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The processes and files of a store that Quorate is compared with. Both are removed at the end, also after an interrupt. Nodes count from 1. */
public abstract class OtherStore implements AutoCloseable {
    static final int NODES = 3;
    static final String HOST = "127.0.0.1";
    static final Duration START_PATIENCE = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;

    private final String name;
    private final Path folder;
    private final String advice;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private List<Integer> ports = List.of();

    /** @param advice the next step for the user if a node does not start */
    OtherStore(String name, Path folder, String advice) {
        if (Files.exists(folder)) {
            throw CommandFailure.precondition(
                    folder + " exists: another measurement runs, or one was killed", "if none runs, remove it");
        }
        this.name = name;
        this.folder = folder;
        this.advice = advice;
    }

    /** Runs in the node's home. */
    abstract List<String> command(int node) throws IOException;

    int nodes() {
        return NODES;
    }

    /** For clients. */
    InetSocketAddress address(int node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort(node));
    }

    final int clientPort(int node) {
        return ports.get(node - 1);
    }

    final int peerPort(int node) {
        return ports.get(nodes() + node - 1);
    }

    /** Returns when all nodes take connections of clients. */
    public void start() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        ports = freePorts(2 * nodes());
        for (int node = 1; node <= nodes(); node++) {
            launch(node);
        }
        for (int node = 1; node <= nodes(); node++) {
            InetSocketAddress address = address(node);
            await(node, () -> listens(address));
        }
    }

    /** Each visit gets empty nodes and a new client. */
    final ColdStartTrial.Side fresh(String title, Supplier<Target> connect) {
        return new ColdStartTrial.Side(title, visit -> {
            try {
                start();
                try (Target client = connect.get()) {
                    visit.accept(client, processes());
                }
            } finally {
                close();
            }
        });
    }

    /** Nodes run in other folders, so a relative path becomes absolute. A name stays, for the PATH. */
    public static String program(Terminal terminal, String given) {
        return given.contains("/") ? terminal.workingDirectory().resolve(given).toString() : given;
    }

    final String versionLine(String program) throws InterruptedException {
        return Programs.output(Path.of("."), program, "--version")
                .flatMap(text -> text.lines().findFirst())
                .orElseThrow(() -> CommandFailure.usage("cannot run " + program + "; nothing was measured", advice));
    }

    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (held.size() < count) {
                held.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    Path home(int node) throws IOException {
        return Files.createDirectories(folder.resolve("n" + node));
    }

    private void launch(int node) throws IOException {
        Path home = home(node);
        processes.add(new ProcessBuilder(command(node))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile())
                .start());
    }

    final void await(int node, BooleanSupplier started) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + START_PATIENCE.toNanos();
        while (!started.getAsBoolean()) {
            if (!processes.get(node - 1).isAlive() || System.nanoTime() > giveUpAtNanos) {
                List<String> lines = Files.readAllLines(home(node).resolve("output"));
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "node " + node + " of " + name + " did not start:\n"
                                + String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size())),
                        advice);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static boolean listens(InetSocketAddress address) {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    static void signal(ServerProcesses nodes, String option) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", option));
        nodes.pids().forEach(pid -> command.add(Long.toString(pid)));
        if (Programs.output(Path.of("."), command.toArray(String[]::new)).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE, String.join(" ", command) + " failed", "install the program kill");
        }
    }

    public ServerProcesses processes() {
        return new ServerProcesses(processes.stream().map(Process::pid).toList());
    }

    @Override
    public synchronized void close() {
        for (Process process : processes) {
            // Valkey forks to write its files.
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        processes.clear();
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException failed) {
                throw new CommandFailure(
                        ExitCode.FAILURE, "cannot remove " + folder + ": " + failed, "remove it", failed);
            }
        }
    }
}
