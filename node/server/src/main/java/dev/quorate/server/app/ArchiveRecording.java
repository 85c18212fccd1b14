package dev.quorate.server.app;

import dev.quorate.server.config.Address;
import dev.quorate.server.config.ConfigException;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.grpc.warmup.WarmUpClient;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.NativeLibraries;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a cluster in one process and serves operations on buckets of all types, while the launcher records a class archive. So the archive has the classes that
 * a node needs for its start and for serving; otherwise it would load two thousand classes while its first clients wait. An AOT cache also has the profiles of
 * the methods that were hot, so its recording serves many more operations, and goes on with TLS and two event loops.
 */
final class ArchiveRecording {
    private static final int NODES = 3;
    private static final int PORTS_OF_A_NODE = 3;
    private static final int OPERATIONS_FOR_CLASSES = 300;

    /** The JVM optimises a method after 5,000 to 15,000 calls, and the three nodes share their code. */
    private static final int OPERATIONS_FOR_PROFILES = 20_000;

    private static final int OPERATIONS_WITH_TLS = 10_000;
    private static final int LOOPS_WITH_TLS = 2;

    /** For each step forward, since the recording has the lowest priority and may be slow as a whole. */
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private static final long POLL_MILLIS = 50;
    private static final FatalErrors PRINTED = (what, cause) -> cause.printStackTrace();

    /** Sends a few operations, and returns how many succeeded. */
    private interface Exchange {
        int run() throws InterruptedException, ExecutionException, StatusException;
    }

    private ArchiveRecording() {}

    /** @param arguments an empty folder, which the caller removes, and {@code profiles} for an AOT cache */
    public static void main(String[] arguments) {
        try {
            Path folder = Path.of(arguments[0]);
            boolean profiles = List.of(arguments).contains("profiles");
            serveWithoutTls(folder, profiles ? OPERATIONS_FOR_PROFILES : OPERATIONS_FOR_CLASSES);
            if (profiles) {
                serveWithTls(folder.resolve("tls"));
            }
        } catch (Exception failed) {
            failed.printStackTrace();
            Runtime.getRuntime().halt(Kvnode.EXIT_FAILURE);
        }
        System.exit(Kvnode.EXIT_OK);
    }

    /** The nodes go on until the process ends. */
    private static void serveWithoutTls(Path folder, int operations)
            throws IOException, ConfigException, IdentityException, InterruptedException, ExecutionException,
                    TimeoutException {
        NativeLibraries.chooseTls();
        LmdbStorage.loadLibrary();
        List<Integer> ports = ScratchCluster.freePorts(NODES * PORTS_OF_A_NODE);
        for (int number = 2; number <= NODES; number++) {
            NodeProcess.start(ConfigFile.read(configuration(folder, number, ports), Map.of(), warning -> {}), PRINTED);
        }
        Path first = configuration(folder, 1, ports);
        Runnable node = () -> Kvnode.commandLine().execute("run", "--config", first.toString());
        Daemons.thread("recorded", node).start();

        NettyEventLoop loop = new NettyEventLoop("recording-client", Throwable::printStackTrace);
        // This succeeds once the nodes have met and raised their level.
        repeat(1, () -> {
            try (WarmUpClient operator = clientOf(ports.get(2), loop)) {
                operator.createBuckets();
                return 1;
            }
        });
        List<WarmUpClient> clients = new ArrayList<>();
        for (int index = 0; index < NODES; index++) {
            WarmUpClient client = clientOf(ports.get(index * PORTS_OF_A_NODE), loop);
            client.useAllTypes();
            clients.add(client);
            repeat(1, () -> {
                client.readTopology();
                return client.exchange();
            });
        }
        repeat(operations, () -> {
            int succeeded = 0;
            for (WarmUpClient client : clients) {
                succeeded += client.exchange();
            }
            return succeeded;
        });
    }

    private static WarmUpClient clientOf(int port, NettyEventLoop loop) {
        return new WarmUpClient(new Address("127.0.0.1", port), InsecureChannelCredentials.create(), "", loop);
    }

    private static void serveWithTls(Path folder)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        try (ScratchCluster cluster = new ScratchCluster(folder, LOOPS_WITH_TLS, PRINTED)) {
            long beganNanos = System.nanoTime();
            cluster.found(() -> System.nanoTime() - beganNanos < LIMIT.toNanos());
            repeat(OPERATIONS_WITH_TLS, cluster::exchange);
        }
    }

    private static void repeat(int operations, Exchange exchange)
            throws InterruptedException, ExecutionException, TimeoutException {
        long lastSuccessNanos = System.nanoTime();
        String failure = "all operations failed";
        int succeeded = 0;
        while (succeeded < operations) {
            int before = succeeded;
            try {
                succeeded += exchange.run();
            } catch (StatusException notYet) {
                failure = notYet.toString();
            }
            if (succeeded > before) {
                lastSuccessNanos = System.nanoTime();
            } else if (System.nanoTime() - lastSuccessNanos < LIMIT.toNanos()) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } else {
                throw new TimeoutException("the recording made no progress for %d s, after %d of %d operations: %s"
                        .formatted(LIMIT.toSeconds(), succeeded, operations, failure));
            }
        }
    }

    private static Path configuration(Path folder, int number, List<Integer> ports) throws IOException {
        StringBuilder yaml = new StringBuilder("cluster: {id: 00000000-0000-0000-0000-000000000001}\n")
                .append("node: n")
                .append(number)
                .append("\nhashSeed: '00000000000000000000000000000000'\n")
                .append("clusterKey: '00000000000000000000000000000000'\n")
                .append(
                        "storage: {dir: data, reserve: 0B, reservePercent: 0, logSegment: 8MiB, logQueue: 1MiB, memoryTable: 2MiB}\n")
                .append("members:\n");
        for (int member = 1; member <= NODES; member++) {
            int port = (member - 1) * PORTS_OF_A_NODE;
            yaml.append(
                    "  - {id: n%d, client: '127.0.0.1:%d', peer: '127.0.0.1:%d', admin: '127.0.0.1:%d', host: h%d}%n"
                            .formatted(member, ports.get(port), ports.get(port + 1), ports.get(port + 2), member));
        }
        Path file = Files.createDirectories(folder.resolve("n" + number)).resolve("kvnode.yaml");
        Files.writeString(file, yaml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file;
    }
}
