package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.DynamoTable.Request;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.cli.local.GatewayKind;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.DurableFiles;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Measures the gateway for DynamoDB clients beside emulators of that API. For each call, the servers take their turns directly after each other. */
final class DynamoTrial implements AutoCloseable {
    /** A page ends at 1 MB, and so does dynalite's answer to a batch. Two items fit in every server. */
    static final DynamoTable.Shape LARGE = new DynamoTable.Shape(400_000, 2, 2);

    private static final int LARGE_ITEMS = 64;
    private static final int MAX_LARGE_CONNECTIONS = 4;
    /** The most that BatchWriteItem takes. */
    private static final int SMALL_BATCH_ITEMS = 25;

    private static final int QUERIED_PARTITIONS = 16;
    private static final int BUSY_CONNECTIONS = 16;

    /** @param peer null for the gateway */
    private record Server(DynamoEmulator.@Nullable Kind peer, InetSocketAddress address, ServerProcesses processes) {}

    private record Call(DynamoResult.Row row, DynamoTable table, int connections, LongFunction<Request> request) {}

    private record Side(Call call, Server server) {}

    private record Taken(Measurement measured, long gatewayCpuMicros, long nodesCpuMicros) {}

    private final RunningCluster cluster;
    private final List<DynamoEmulator> emulators;
    private final GatewayTrial.Size size;
    private final Consumer<String> progress;
    private final Gateways gateways;
    private final DynamoResult result;
    private final String secret = UUID.randomUUID().toString();
    private final List<Server> servers = new ArrayList<>();
    /** Those of each call. */
    private final List<List<Side>> sides = new ArrayList<>();

    /** @param emulators are started and closed here */
    DynamoTrial(
            RunningCluster cluster,
            Path kvctl,
            List<DynamoEmulator> emulators,
            GatewayTrial.Size size,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.emulators = emulators;
        this.size = size;
        this.progress = progress;
        this.gateways = new Gateways(
                kvctl,
                cluster,
                token(),
                "dynamodb",
                "--credentials-file=" + credentials(),
                deadlineOption(size.timeout()));
        this.result =
                new DynamoResult(emulators.stream().map(DynamoEmulator::kind).toList());
    }

    /** @param warmUp of the gateway, divided among the calls. The emulators get a tenth */
    DynamoResult run(Duration warmUp, int rounds, Duration turn) throws IOException, InterruptedException {
        startServers();
        DynamoTable.Shape small = new DynamoTable.Shape(size.valueBytes(), SMALL_BATCH_ITEMS, SMALL_BATCH_ITEMS);
        DynamoTable smallItems = addCalls("small", small, size.keys(), size.inFlight());
        addTransactions(
                "TransactWriteItems of 2, one item in all", smallItems, BUSY_CONNECTIONS, smallItems::busyTransaction);
        addCalls("large", LARGE, LARGE_ITEMS, Math.min(size.inFlight(), MAX_LARGE_CONNECTIONS));
        progress.accept("warming up");
        Duration share = warmUp.dividedBy(sides.size());
        for (List<Side> ofCall : sides) {
            for (Side side : ofCall) {
                measure(side, 0, side.server.peer == null ? share : share.dividedBy(10), Duration.ZERO);
            }
        }
        new Turns(0, rounds, progress)
                .takeInGroups(sides, (side, round) -> measure(side, round, turn, turn.dividedBy(4)), DynamoTrial::keep);
        return result;
    }

    /** So that a longer {@code --timeout} helps on a busy machine. */
    private static String deadlineOption(Duration timeout) {
        return "--deadline=" + Math.min(timeout.toMillis(), QuorateClient.LONGEST_TIMEOUT.toMillis()) + "ms";
    }

    private void startServers() throws IOException, InterruptedException {
        if (Files.exists(cluster.folder().token())) {
            // Only an admin creates tables.
            DurableFiles.replace(token(), cluster.administer("user", "add", "dynamodb", "--admin"));
        }
        DurableFiles.replace(credentials(), DynamoTarget.ACCESS_KEY + " " + secret + "\n");
        progress.accept("starting the gateway");
        gateways.add();
        servers.add(new Server(null, gateways.addresses().get(0), gateways.withNodes()));
        for (DynamoEmulator emulator : emulators) {
            progress.accept("starting " + emulator.kind());
            emulator.start();
            servers.add(new Server(emulator.kind(), emulator.address(1), emulator.processes()));
        }
    }

    /** Returns the table without a sort key, which all calls but queries use. */
    private DynamoTable addCalls(String name, DynamoTable.Shape shape, long items, int connections)
            throws InterruptedException {
        DynamoTable plain = new DynamoTable(name, shape, items, false);
        DynamoTable sorted =
                new DynamoTable(name + "-sorted", shape, (long) QUERIED_PARTITIONS * shape.batchItems(), true);
        progress.accept("writing " + (plain.items() + sorted.items()) + " " + name + " items");
        for (Server server : servers) {
            fill(server, plain);
            fill(server, sorted);
        }
        add("GetItem", plain, connections, plain::get, servers);
        add("PutItem", plain, connections, plain::put, servers);
        add("UpdateItem", plain, connections, plain::update, servers);
        add("Query of " + shape.pageItems(), sorted, connections, sorted::query, servers);
        add("Scan of " + shape.pageItems(), plain, connections, item -> plain.scan(), servers);
        add("BatchGetItem of " + shape.batchItems(), plain, connections, plain::batchGet, servers);
        add("BatchWriteItem of " + shape.batchItems(), plain, connections, plain::batchWrite, servers);
        addTransactions(
                "TransactWriteItems of " + DynamoTable.TRANSACTION_ITEMS, plain, connections, plain::transaction);
        return plain;
    }

    private void addTransactions(String title, DynamoTable table, int connections, LongFunction<Request> request) {
        List<Server> able = servers.stream()
                .filter(server -> server.peer == null || server.peer.hasTransactions)
                .toList();
        add(title, table, connections, request, able);
    }

    private void add(
            String title, DynamoTable table, int connections, LongFunction<Request> request, List<Server> able) {
        Call call = new Call(result.newRow(title, table.valueBytes(), connections), table, connections, request);
        sides.add(able.stream().map(server -> new Side(call, server)).toList());
    }

    private void fill(Server server, DynamoTable table) throws InterruptedException {
        try (Target creating = connect(server, table, item -> table.create());
                Target writing = connect(server, table, table::put)) {
            long beganNanos = System.nanoTime();
            Map<String, Long> failures = Loads.once(Target.Operation.PUT, creating, 0, 1);
            if (!failures.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        (server.peer == null ? "the gateway" : server.peer) + " did not create a table: "
                                + failures.keySet() + "; nothing was measured",
                        "on a busy machine, raise --timeout");
            }
            Loads.awaitAnswer(creating);
            if (server.peer == null) {
                result.addCreation(Duration.ofNanos(System.nanoTime() - beganNanos));
            }
            Loads.fill(writing, table.items());
        }
    }

    /** Each turn has new connections, since a server may close an idle one just when it is used again. */
    private Taken measure(Side side, int round, Duration duration, Duration leadIn) throws InterruptedException {
        Call call = side.call;
        ServerProcesses gateway = new ServerProcesses(gateways.pids());
        ServerProcesses nodes = cluster.processes();
        try (Target target = connect(side.server, call.table, call.request)) {
            long gatewayMicros = gateway.cpuMicros();
            long nodesMicros = nodes.cpuMicros();
            Measurement measured = Loads.measured(
                    Loads.closed(
                            target,
                            call.connections,
                            Mix.onlyPuts(),
                            KeyDistribution.uniform.over(call.table.items()),
                            round),
                    side.server.processes,
                    leadIn,
                    duration);
            return new Taken(measured, gateway.cpuMicros() - gatewayMicros, nodes.cpuMicros() - nodesMicros);
        }
    }

    private static void keep(Side side, Taken taken) {
        if (side.server.peer == null) {
            side.call.row.addOwn(taken.measured, taken.gatewayCpuMicros, taken.nodesCpuMicros);
        } else {
            side.call.row.add(side.server.peer, taken.measured);
        }
    }

    private Target connect(Server server, DynamoTable table, LongFunction<Request> request) {
        // Longer than the gateway's deadline, whose answer says more than a timeout of the socket.
        return new DynamoTarget(server.address, secret, size.timeout().plusSeconds(30), table::get, request);
    }

    private Path token() {
        return GatewayKind.DYNAMODB.token(cluster.folder());
    }

    private Path credentials() {
        return GatewayKind.DYNAMODB.secrets(cluster.folder());
    }

    @Override
    public void close() {
        gateways.close();
        emulators.forEach(OtherStore::close);
    }
}
