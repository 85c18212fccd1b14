package dev.quorate.benchmarks;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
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
import java.util.stream.Stream;

/** The processes and files of a store that Quorate is compared with. Both are removed at the end, also after an interrupt. Nodes count from 1. */
final class OtherStore implements AutoCloseable {
    private static final Duration START_PATIENCE = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;

    private final String name;
    private final Path folder;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    OtherStore(String name, Path folder) {
        if (Files.exists(folder)) {
            throw CommandFailure.precondition(
                    folder + " exists: another measurement runs, or one was killed", "if none runs, remove it");
        }
        this.name = name;
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    static List<Integer> freePorts(int count) throws IOException {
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

    /** Starts the next node in its home. */
    void launch(List<String> command) throws IOException {
        Path home = home(processes.size() + 1);
        processes.add(new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output").toFile())
                .start());
    }

    /** @param advice the next step for the user if the node does not start */
    void awaitPort(int node, InetSocketAddress address, String advice) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + START_PATIENCE.toNanos();
        while (!listens(address)) {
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

    void signal(String option) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", option));
        processes.forEach(process -> command.add(Long.toString(process.pid())));
        if (Programs.output(folder, command.toArray(String[]::new)).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE, String.join(" ", command) + " failed", "install the program kill");
        }
    }

    ServerProcesses processes() {
        return new ServerProcesses(processes.stream().map(Process::pid).toList());
    }

    @Override
    public synchronized void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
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
