package dev.quorate.benchmarks.cluster;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import java.time.Duration;
import java.util.List;

/** The sums of the metrics of all running nodes of a local cluster at one moment. */
public final class NodeMetrics {
    private static final String PREFIX = "quorate_";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<String> texts;

    /** @param texts the metrics of each node, in the format of Prometheus */
    public NodeMetrics(List<String> texts) {
        this.texts = List.copyOf(texts);
    }

    static NodeMetrics of(List<Endpoint> adminPorts) {
        return new NodeMetrics(adminPorts.stream().map(NodeMetrics::text).toList());
    }

    /** @return 0 where no node has such metrics */
    public double sum(String... names) {
        double sum = 0;
        for (String name : names) {
            for (String text : texts) {
                sum += sum(text, name);
            }
        }
        return sum;
    }

    /** Whether no flush or merge runs or is due. */
    public boolean storageRests() {
        return sum(
                        "storage_frozen_tables",
                        "storage_merges_running",
                        "storage_awaiting_merge_bytes",
                        "storage_compaction_left_bytes")
                == 0;
    }

    /** The sum over all labels. */
    public static double sum(String text, String name) {
        double sum = 0;
        for (String line : text.split("\n", -1)) {
            int end = PREFIX.length() + name.length();
            boolean ours = line.startsWith(PREFIX + name) && line.length() > end;
            if (ours && (line.charAt(end) == ' ' || line.charAt(end) == '{')) {
                sum += Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
            }
        }
        return sum;
    }

    private static String text(Endpoint adminPort) {
        try {
            return ClusterConnection.readOnce(
                    adminPort,
                    PATIENCE,
                    stubs -> stubs.node()
                            .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                            .getText());
        } catch (CommandFailure unreachable) {
            if (unreachable.exitCode() == ExitCode.CANNOT_CONNECT) {
                return "";
            }
            throw unreachable;
        }
    }
}
