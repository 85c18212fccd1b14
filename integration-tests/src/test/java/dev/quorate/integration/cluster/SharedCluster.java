package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Trial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * One cluster for all tests of a JVM that need only the wire, a command or a client. It has three nodes in this JVM, and the shape that users run: TLS, a
 * token and the latest level. A test keeps to buckets of its own, and leaves the nodes, the ring, the users and the bucket {@code default} as they are.
 * Idle nodes still exchange heartbeats, which cost as much in a minute as their start. So the cluster ends unless another class soon asks for it.
 *
 * <pre>{@code
 * @ExtendWith(SharedCluster.Extension.class)
 * final class CartsIT {
 *     @Test
 *     void aCartKeepsItsItems(SharedCluster shared) {  // or a parameter of the constructor, or of @BeforeAll
 *         String carts = shared.newBucket("set");
 *         try (QuorateClient client = shared.cluster().client()) { ... }
 *     }
 * }
 * }</pre>
 */
public final class SharedCluster {
    private static final Duration LINGER = Duration.ofSeconds(20);

    private static @Nullable SharedCluster running;
    private static int classesRunning;
    private static int classesBegun;

    static {
        // JUnit's stores end with each class if Maven deals the classes out to several JVMs.
        Runtime.getRuntime().addShutdownHook(new Thread(SharedCluster::end, "shared-cluster"));
    }

    private final Path folder;
    private final Cluster cluster;
    private final AtomicInteger buckets = new AtomicInteger();

    private SharedCluster() throws IOException {
        folder = Files.createTempDirectory("quorate-shared");
        cluster = Cluster.start(folder, ClusterPlan.of(3, Trial.SEED).inThisJvm());
    }

    /** Do not close it. */
    public Cluster cluster() {
        return cluster;
    }

    /**
     * Creates a bucket, waits until all nodes know it, and returns its name.
     *
     * @param options more arguments of {@code kvctl bucket create}, such as {@code "--ttl", "1h"}
     */
    public String newBucket(String type, String... options) {
        String name = type + "-" + buckets.incrementAndGet();
        List<String> arguments = new ArrayList<>(List.of("--type", type));
        arguments.addAll(List.of(options));
        cluster.createBucket(name, arguments.toArray(String[]::new));
        return name;
    }

    private static synchronized SharedCluster get() {
        if (running == null) {
            try {
                running = new SharedCluster();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        return running;
    }

    private static synchronized void classBegins() {
        classesRunning++;
        classesBegun++;
    }

    /** A cluster that fails the check is replaced, so that only the class that broke it fails. */
    private static synchronized void classEnds() {
        classesRunning--;
        int begun = classesBegun;
        CompletableFuture.delayedExecutor(LINGER.toSeconds(), TimeUnit.SECONDS).execute(() -> endIfUnused(begun));
        try {
            if (running != null) {
                running.assertHealthy();
            }
        } catch (RuntimeException | AssertionError unhealthy) {
            end();
            throw unhealthy;
        }
    }

    private static synchronized void endIfUnused(int begun) {
        if (classesRunning == 0 && classesBegun == begun) {
            end();
        }
    }

    private static synchronized void end() {
        SharedCluster ended = running;
        running = null;
        if (ended != null) {
            ended.close();
        }
    }

    private void assertHealthy() {
        cluster.awaitReady(cluster.nodes());
        for (ClusterNode node : cluster.nodes()) {
            Polls.sparingly(node.id() + " is ready")
                    .until(() -> node.status().getState().equals("READY"));
            assertThat(node.logText().lines().filter(line -> line.contains("Z ERROR ")))
                    .as("errors in the log of %s of the shared cluster", node.id())
                    .isEmpty();
        }
    }

    private void close() {
        cluster.close();
        try {
            ClusterNode.deleteTree(folder);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Starts the cluster when a test first asks for it, and checks its health after each class. */
    public static final class Extension implements ParameterResolver, BeforeAllCallback, AfterAllCallback {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == SharedCluster.class;
        }

        @Override
        public SharedCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return get();
        }

        @Override
        public void beforeAll(ExtensionContext context) {
            classBegins();
        }

        @Override
        public void afterAll(ExtensionContext context) {
            classEnds();
        }
    }
}
