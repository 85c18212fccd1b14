package dev.quorate.cli;

import dev.quorate.cli.connect.NetworkThread;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.ProcessArguments;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.StandardOutput;
import dev.quorate.cli.terminal.Terminal;
import io.grpc.Server;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs everyday commands, so that the class archive that the launcher makes holds the classes that they load. {@link FixedServices} answer them.
 */
final class ArchiveRecording {
    /** A busy machine must not end the recording, or it would be without an archive for good. */
    private static final String PATIENCE = "30s";

    private ArchiveRecording() {}

    /** @param arguments an empty folder, which the caller removes */
    public static void main(String[] arguments) throws IOException {
        // As main does before each command.
        Terminal process = Terminal.ofProcess(new StandardOutput());
        boolean typed = ProcessArguments.typed(arguments).length == arguments.length;
        process.out().flush();
        List<String> failed = runCommands(Path.of(arguments[0]));
        NetworkThread.stop();
        System.exit(typed && failed.isEmpty() ? 0 : 1);
    }

    /** Returns the everyday commands that have failed. */
    static List<String> runCommands(Path folder) throws IOException {
        Server server = FixedServices.start();
        try {
            Terminal silent = terminalOf(folder, server.getPort());
            // These fail, with the classes that report failures.
            failing(silent, "ping", "cluster status", "dev status", "get", "get hello -e localhost:1");
            // A backup needs a native library, which may not load here. The other commands must have their archive all
            // the same.
            failing(silent, "backup create backup");
            return failing(
                    silent,
                    "put hello world",
                    "get hello",
                    "get hello -o json",
                    "--help",
                    "export rows.jsonl",
                    "import rows.jsonl");
        } finally {
            server.shutdownNow();
        }
    }

    private static List<String> failing(Terminal terminal, String... commands) {
        return Stream.of(commands)
                .filter(command -> Kvctl.run(terminal, command.split(" ")) != 0)
                .toList();
    }

    private static Terminal terminalOf(Path folder, int port) throws IOException {
        clusterOf(folder, port);
        return new Terminal(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(OutputStream.nullOutputStream(), true, RawText.CHARSET),
                new PrintStream(OutputStream.nullOutputStream(), true, RawText.CHARSET),
                Map.of("KVCTL_DEV_DIR", folder.toString(), "KVCTL_TIMEOUT", PATIENCE),
                folder,
                false);
    }

    /** As {@code kvctl dev up} leaves it, with this process as its node. */
    private static void clusterOf(Path folder, int port) throws IOException {
        ProcessIdentity process =
                ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
        new ClusterFolder(folder)
                .write(new ClusterFile(
                        FixedServices.CLUSTER_ID,
                        1,
                        List.of(new ClusterFile.Node(1, port, port, port, "256m", process)),
                        Optional.empty()));
    }
}
