package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the nodes of a local cluster have logged since this command started them, without earlier runs. */
final class NodeLogs {
    private static final int TAIL_LINES = 20;
    private static final int TAIL_BYTES = 1 << 20;

    private final ClusterFolder folder;
    private final Map<Integer, Long> begins = new TreeMap<>();

    NodeLogs(ClusterFolder folder) {
        this.folder = folder;
    }

    /** Call before the node starts. */
    void begin(ClusterFile.Node node) throws IOException {
        Path log = folder.log(node);
        begins.put(node.number(), Files.exists(log) ? Files.size(log) : 0L);
    }

    /** Whether the node has ended, and the end of its log has this text. */
    boolean endedWith(ClusterFile.Node node, String text) throws IOException {
        Long begin = begins.get(node.number());
        return begin != null && !node.alive() && tail(folder.log(node), begin).contains(text);
    }

    void requireAlive(ClusterFile.Node node) throws IOException {
        if (!node.alive()) {
            throw ended(node);
        }
    }

    CommandFailure ended(ClusterFile.Node node) throws IOException {
        String tail = tail(folder.log(node), begins.getOrDefault(node.number(), 0L));
        return new CommandFailure(
                ExitCode.FAILURE,
                node.id() + " ended before it was ready. The end of its log " + folder.log(node) + ":\n" + tail,
                tail.contains("NODE_REMOVED: " + node.id() + " has left ")
                        ? Departure.LEFT.note(node)
                        : "fix what the log names, then run 'kvctl dev up' again; 'kvctl dev down' stops the other nodes");
    }

    static String tail(Path log, long begin) throws IOException {
        List<String> lines;
        try (InputStream in = Files.newInputStream(log)) {
            long from = Math.max(begin, Files.size(log) - TAIL_BYTES);
            byte[] end = in.skip(from) == from ? in.readNBytes(TAIL_BYTES) : new byte[0];
            lines = new String(end, StandardCharsets.UTF_8).lines().toList();
        }
        if (lines.isEmpty()) {
            return "  (empty)";
        }
        StringBuilder text = new StringBuilder();
        lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())
                .forEach(line -> text.append("  ").append(line).append('\n'));
        return text.toString().stripTrailing();
    }
}
