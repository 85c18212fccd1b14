package dev.quorate.cli.dev;

import dev.quorate.cli.bucket.BucketSpec;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.GatewayKind;
import dev.quorate.cli.program.Invocation;
import dev.quorate.cli.program.Supervisor;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.proto.admin.v1.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives a command, such as a test runner, a cluster that exists only while the command runs. It prints nothing of its own unless something fails. */
@Command(
        name = "run",
        description = "Run a command, such as your tests, against a new cluster, and delete the cluster afterwards.",
        footer = {
            "",
            "The cluster has a temporary folder and free ports, so several runs can share a machine. The command gets"
                    + " the client addresses in KVCTL_ENDPOINTS, and the folder in KVCTL_DEV_DIR, so that kvctl acts on"
                    + " this cluster there. Exits with the command's code.",
            "",
            "Examples:",
            "  kvctl dev run --bucket carts:set --bucket names:linearizable -- pytest",
            "  kvctl dev run --dynamodb -- npm test",
            "  kvctl dev run --nodes 3 --bucket prices:latest,changes=1h -- go test ./..."
        })
final class DevRunCommand extends KvctlCommand {
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** They are meant for another cluster. */
    private static final List<String> CREDENTIALS =
            List.of("KVCTL_CA", "KVCTL_TOKEN", "KVCTL_CERTIFICATE", "KVCTL_CERTIFICATE_KEY");

    @Parameters(
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments. Write -- before them.")
    private List<String> command;

    @Option(names = "--nodes", paramLabel = "NUMBER", description = "Number of nodes. Default: 1.")
    private int nodes = 1;

    @Option(names = "--bucket", paramLabel = "BUCKET", description = DevUpCommand.BUCKET)
    private List<String> buckets = List.of();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Java heap of each node. Default: ${DEFAULT-VALUE}.")
    private String heap = "256m";

    @Option(
            names = "--proxied",
            description = "Connect the nodes through a proxy, which 'dev partition' and 'dev disturb' need.")
    private boolean proxied;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "Time limit for the nodes to become ready. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Option(
            names = "--dynamodb",
            description = "Also run 'kvctl dynamodb'. The command gets its URL in AWS_ENDPOINT_URL_DYNAMODB, and dummy"
                    + " credentials in place of yours. It makes 1MiB the default of --max-record.")
    private boolean dynamodb;

    @Mixin
    private MaxRecordOption maxRecord;

    private @Nullable String dynamodbUrl;

    private int commandStatus;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        CommandFailure.require(
                nodes >= 1 && nodes <= DevCommand.MOST_NODES,
                "--nodes must be 1 to " + DevCommand.MOST_NODES + ", not " + nodes);
        CommandFailure.require(
                options().cluster().isEmpty(), "--cluster names a cluster of 'dev up'; 'dev run' creates its own");
        DevCommand.checkHeap(heap);
        List<Bucket> wanted = BucketSpec.parseAll(buckets).stream()
                .filter(bucket -> !bucket.getName().equals("default"))
                .toList();
        NodeConfiguration configuration = NodeConfiguration.single(List.of())
                .withMaxRecord(dynamodb ? MaxRecordOption.forGateways(maxRecord.bytes()) : maxRecord.bytes());
        Path launcher = DevCommand.launcher(terminal());
        try (Supervisor supervisor = new Supervisor(terminal(), GRACE)) {
            ClusterFolder folder = new ClusterFolder(temporaryFolder());
            try {
                OptionalInt cancelled =
                        supervisor.prepare(() -> start(folder, configuration, launcher, wanted, supervisor));
                commandStatus = cancelled.isPresent()
                        ? cancelled.getAsInt()
                        : supervisor
                                .run(invocation(folder), Supervisor.TimeLimit.NONE)
                                .exitCode();
            } finally {
                delete(folder, launcher);
            }
        }
        return ExitCode.OK;
    }

    @Override
    protected int statusOf(ExitCode exitCode) {
        return commandStatus;
    }

    private Path temporaryFolder() {
        String named = terminal().environment().getOrDefault("TMPDIR", "");
        Path parent = terminal().workingDirectory().resolve(RawText.path(named.isEmpty() ? "/tmp" : named));
        try {
            return Files.createTempDirectory(parent, "quorate-run-");
        } catch (IOException failure) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot create a folder for the cluster in " + parent + "\nthe command was not run",
                    "set TMPDIR to a folder in which you can write",
                    failure);
        }
    }

    private void start(
            ClusterFolder folder,
            NodeConfiguration configuration,
            Path launcher,
            List<Bucket> wanted,
            Supervisor supervisor)
            throws IOException, InterruptedException {
        LocalCluster cluster = LocalCluster.temporary(
                folder, new LocalCluster.Shape(nodes, heap, proxied), configuration, launcher, supervisor::guardAlso);
        try {
            cluster.startAll(patience);
            List<Endpoint> endpoints =
                    Endpoint.of(folder, cluster.file(), cluster.file().nodes());
            Supplier<AdminConnection> connect =
                    () -> AdminConnection.of(endpoints, options().timeout());
            try (AdminConnection admin = connect.get()) {
                Retries.within(patience, () -> Levels.raise(admin));
            }
            RingBuckets.create(connect, wanted, patience);
            if (dynamodb) {
                dynamodbUrl = LocalGateway.temporary(
                                folder,
                                GatewayKind.DYNAMODB,
                                launcher.resolveSibling("kvctl").toAbsolutePath(),
                                supervisor::guardAlso)
                        .start(cluster.file(), options().timeout(), patience);
            }
        } catch (CommandFailure failure) {
            // The usual next steps are about a cluster that stays.
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.text() + "\nthe command was not run",
                    failure.exitCode() == ExitCode.DEADLINE ? "allow more time with --wait and --timeout" : null,
                    failure);
        }
    }

    private ProcessBuilder invocation(ClusterFolder folder) {
        ProcessBuilder builder = Invocation.of(command);
        Map<String, String> variables = builder.environment();
        CREDENTIALS.forEach(variables::remove);
        variables.put("KVCTL_DEV_DIR", folder.root().toString());
        variables.put(
                "KVCTL_ENDPOINTS",
                folder.read().orElseThrow().nodes().stream()
                        .map(ClusterFile.Node::clientAddress)
                        .collect(Collectors.joining(",")));
        if (dynamodbUrl != null) {
            new GatewayAccess(folder, GatewayKind.DYNAMODB).pointAws(variables, dynamodbUrl);
        }
        return builder;
    }

    /** Reads the folder again, since the command may have restarted or added nodes. A failure here must not hide the command's exit code. */
    private void delete(ClusterFolder folder, Path launcher) throws InterruptedException {
        try {
            LocalAutoscaler.stop(folder);
            LocalGateway.stopAll(folder);
            ClusterFile file = folder.read().orElse(null);
            if (file != null) {
                LocalCluster.existing(folder, file, launcher, this::say).killAll();
            }
            folder.removeAll();
        } catch (IOException | CommandFailure failure) {
            say("warning: the cluster was not deleted: " + failure.getMessage() + "\nnext: kvctl dev down --wipe --dir "
                    + folder.root());
        }
    }
}
