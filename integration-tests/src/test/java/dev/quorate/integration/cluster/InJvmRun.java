package dev.quorate.integration.cluster;

import dev.quorate.server.app.NodeProcess;
import dev.quorate.server.config.ConfigException;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.system.IdentityException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A run of a node in the test's JVM. One thread does what the main thread of {@code kvnode} does, so the nodes of a cluster start and stop together. */
final class InJvmRun implements NodeRun {
    private static final Logger LOG = LoggerFactory.getLogger(InJvmRun.class);

    private final Path configuration;
    private final Path log;
    private final Thread main = new Thread(this::run, "kvnode");
    private final CompletableFuture<Void> stopRequest = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean failed;
    private boolean starting = true;

    private InJvmRun(Path configuration, Path log) {
        this.configuration = configuration;
        this.log = log;
    }

    static InJvmRun start(Path configuration, Path log) {
        InJvmRun run = new InJvmRun(configuration, log);
        run.main.start();
        return run;
    }

    private void run() {
        InJvmLog.directTo(log);
        try (NodeProcess node = open()) {
            LOG.info("kvnode {} ready client={} peer={}", node.node(), node.clientAddress(), node.peerAddress());
            stopRequest.join();
        } catch (ConfigException invalid) {
            invalid.problems().forEach(LOG::error);
            exitCode.complete(2);
        } catch (IOException | IdentityException | InterruptedException | RuntimeException | Error thrown) {
            fail("it could not start or stop", thrown);
        } finally {
            exitCode.complete(failed ? 1 : 0);
        }
    }

    private NodeProcess open() throws ConfigException, IOException, IdentityException, InterruptedException {
        try {
            return NodeProcess.start(ConfigFile.read(configuration, overrides(), LOG::warn), this::fail);
        } finally {
            endStarting();
        }
    }

    /** The code is warm after the first node of a JVM. {@code QUORATE_LOOPS=4} runs all tests with so many loops. */
    private static Map<String, String> overrides() {
        Map<String, String> overrides = new TreeMap<>(System.getenv());
        overrides.keySet().removeIf(variable -> !variable.equals("QUORATE_LOOPS"));
        overrides.put("QUORATE_WARM_UP", "0s");
        return overrides;
    }

    private synchronized void endStarting() {
        starting = false;
        // An interrupt that came too late for the start must not break off the stop.
        var unused = Thread.interrupted();
    }

    private void fail(String what, Throwable cause) {
        LOG.error("kvnode ends because of an error: {}", what, cause);
        failed = true;
        stop();
    }

    @Override
    public CompletableFuture<Integer> exitCode() {
        return exitCode;
    }

    @Override
    public boolean alive() {
        return !exitCode.isDone();
    }

    @Override
    public void stop() {
        stopRequest.complete(null);
    }

    @Override
    public synchronized void abandon() {
        stop();
        if (starting) {
            main.interrupt();
        }
    }
}
