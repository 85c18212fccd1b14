package dev.quorate.integration.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Starts clusters for measurements: their nodes have the optimising compiler, and the memory and storage settings of an installed node. */
public final class ProductionNodes {
    private static final Path JVM_OPTIONS = Path.of("../node/server/src/main/conf/jvm-17.options");

    private ProductionNodes() {}

    public static Cluster start(Path folder, ClusterPlan plan) throws IOException {
        // Unlike JAVA_TOOL_OPTIONS, this variable overrides the command line.
        String options = Files.readAllLines(JVM_OPTIONS).stream()
                .filter(line -> line.startsWith("-X") || line.startsWith("-D"))
                .collect(Collectors.joining(" ", "_JAVA_OPTIONS=-XX:TieredStopAtLevel=4 ", ""));
        Cluster cluster = Cluster.prepare(folder, plan.withStorage(Path.of("data"), "{dir: %s, reservePercent: 0}"));
        try {
            cluster.nodes().forEach(node -> node.launchedBy("env", options));
            cluster.start();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failed) {
            cluster.close();
            throw failed;
        }
    }
}
