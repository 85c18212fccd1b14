package dev.quorate.server.app;

import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.server.config.NodeSettings;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Runs a node in a process that collects deleted keys within seconds. These times are no settings, so {@code kvnode} cannot do that. */
final class QuicklyCollectingNode {
    private static final LifecycleConfig QUICK = new LifecycleConfig(
            Duration.ZERO,
            Duration.ofSeconds(10),
            Duration.ofSeconds(1),
            Duration.ofSeconds(3),
            Duration.ofHours(1),
            Duration.ZERO);

    private QuicklyCollectingNode() {}

    /** @param arguments the configuration file */
    public static void main(String[] arguments) {
        try {
            PrintWriter warnings = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
            NodeSettings settings = Kvnode.settings(Path.of(arguments[0]), warnings);
            // Its event loops keep the process alive.
            var unused = NodeProcess.start(settings, QUICK, QuicklyCollectingNode::fail, named -> {});
        } catch (Exception failed) {
            fail("it could not start", failed);
        }
    }

    private static void fail(String what, Throwable cause) {
        System.err.println("the node ends because of an error: " + what);
        cause.printStackTrace();
        Runtime.getRuntime().halt(Kvnode.EXIT_FAILURE);
    }
}
