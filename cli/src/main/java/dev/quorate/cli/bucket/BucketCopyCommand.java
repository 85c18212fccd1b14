package dev.quorate.cli.bucket;

import dev.quorate.cli.bulk.CopyTally;
import dev.quorate.cli.bulk.CopyTarget;
import dev.quorate.cli.bulk.CopyWrites;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.key.ScanPosition;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.TokenFile;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Scans one bucket and gives each page to {@link CopyTarget}. */
@Command(
        name = "copy",
        description = "Copy all keys of a bucket into another one, also of another cluster.",
        footer = {
            "",
            "Concurrent values stay siblings, and values that expire keep their remaining life; others get"
                    + " the default expiry of TO, if it has one. Keys that TO holds with the same values are not"
                    + " written again, so the command is safe to repeat. It deletes no key, and is no snapshot: it may"
                    + " miss writes that are made while it runs.",
            "",
            "If it stops early, standard error has the command that continues it. Exits with 9 if TO refused"
                    + " some keys, or holds other values for them and --overwrite is not set.",
            "",
            "Examples:",
            "  kvctl bucket copy carts carts2",
            "  kvctl bucket copy carts carts --to-endpoints w1:7400,w2:7400"
        })
final class BucketCopyCommand extends KvctlCommand {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    @Parameters(index = "0", paramLabel = "FROM", description = "The bucket to read.")
    private String from;

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description = "The bucket to write. It must exist, unless FROM is linearizable.")
    private String to;

    @Option(
            names = "--to-endpoints",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "Client addresses of nodes of the cluster that has TO. Default: the cluster of FROM.")
    private List<String> toEndpoints = List.of();

    @Option(
            names = "--to-ca",
            paramLabel = "FILE",
            description = "As --ca, for the cluster that has TO. Default: --ca.")
    private @Nullable Path toCa;

    @Option(
            names = "--to-token-file",
            paramLabel = "FILE",
            description = "As --token-file, for the cluster that has TO. Default: the same user.")
    private @Nullable Path toTokenFile;

    @Option(
            names = "--to-certificate",
            paramLabel = "FILE",
            description = "A certificate with its key, for the cluster that has TO.")
    private @Nullable Path toCertificate;

    @Option(names = "--overwrite", description = "Replace other values that TO holds for a key. Default: keep them.")
    private boolean overwrite;

    @Option(names = "--resume", paramLabel = "TOKEN", description = ScanPosition.RESUME)
    private @Nullable String resume;

    @Override
    protected ExitCode run() throws InterruptedException {
        BucketChanges.checkName(from);
        BucketChanges.checkName(to);
        CommandFailure.require(
                !toEndpoints.isEmpty() || (toCa == null && toTokenFile == null && toCertificate == null),
                "--to-ca, --to-token-file and --to-certificate need --to-endpoints");
        List<Endpoint> sourceNodes = Endpoint.of(options());
        List<Endpoint> targetNodes = toEndpoints.isEmpty()
                ? sourceNodes
                : Endpoint.with(
                        targetCredentials(),
                        toEndpoints.stream().map(Endpoint::parse).toList());
        List<String> arguments = spec().root().commandLine().getParseResult().originalArgs();
        CopyTally tally = new CopyTally(this::say);
        try (ClusterConnection source =
                        new ClusterConnection(sourceNodes, options().timeout());
                ClusterConnection target =
                        new ClusterConnection(targetNodes, options().timeout());
                ScanPosition position =
                        new ScanPosition(arguments, resume, terminal().err())) {
            Topology targetTopology = target.topology();
            CopyWrites writes = new CopyWrites(
                    to,
                    prepare(source.topology(), targetTopology, targetNodes),
                    CopyWrites.Expiry.REMAINING_LIFE,
                    Levels.allowExactExpiry(targetTopology));
            try {
                copy(source, new CopyTarget(target, targetTopology, writes, overwrite, tally), position, tally);
            } catch (CommandFailure failure) {
                say("so far: " + tally.line("copied"));
                throw position.withCommand(failure);
            }
        }
        if (options().json()) {
            printJson(tally.json());
        } else {
            printLine(tally.line("copied"));
        }
        if (tally.hasDifferent()) {
            say("to replace the other values in " + to + ", repeat the command with --overwrite");
        }
        return tally.isComplete() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private Credentials targetCredentials() {
        Path tokenFile = resolved(toTokenFile);
        Credentials.User user = new Credentials.User(
                tokenFile == null ? null : TokenFile.read(tokenFile), resolved(toCertificate), null);
        return Credentials.of(options()).changed(resolved(toCa), user);
    }

    private @Nullable Path resolved(@Nullable Path file) {
        return file == null ? null : terminal().workingDirectory().resolve(file);
    }

    /** @return the type of TO */
    private TypeName prepare(Topology source, Topology target, List<Endpoint> targetNodes) throws InterruptedException {
        Levels.requireLifecycle(source, "bucket copy");
        CommandFailure.require(
                !from.equals(to) || !source.getClusterId().equals(target.getClusterId()),
                "FROM and TO are the same bucket of the same cluster; nothing was written");
        Topology.Bucket original = named(source, from);
        Topology.Bucket copy = named(target, to);
        TypeName type = original == null ? TypeName.siblings : TypeName.of(original.getType());
        if (original != null
                && type == TypeName.linearizable
                && (copy == null || copy.getType() == original.getType())) {
            prepareLinearizable(new FirstVersions(original.getFirstVersion(), source.getEpoch()), copy, targetNodes);
            return type;
        }
        if (copy == null) {
            String create = "kvctl bucket create " + to + (type == TypeName.siblings ? "" : " --type " + type);
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "there is no bucket " + to + " to copy into; nothing was written",
                    "create it: "
                            + (toEndpoints.isEmpty()
                                    ? options().inSameCluster(create)
                                    : create + " -e " + String.join(",", toEndpoints)));
        }
        return TypeName.of(copy.getType());
    }

    private void prepareLinearizable(FirstVersions versions, Topology.@Nullable Bucket copy, List<Endpoint> targetNodes)
            throws InterruptedException {
        if (copy == null) {
            try (AdminConnection admin =
                    AdminConnection.of(targetNodes, options().timeout())) {
                Levels.requireTypes(admin.topology(), "a linearizable bucket");
                Bucket wanted = Bucket.newBuilder()
                        .setName(to)
                        .setType(TypeName.linearizable.type())
                        .setFirstVersion(versions.ofCopy(admin.topology().getEpoch()))
                        .build();
                BucketChanges.awaitNodes(
                        admin, BucketChanges.create(admin, wanted), options().timeout());
                say("created " + to + ", with versions above those of " + from + " and without a default expiry");
            }
        } else if (!versions.allows(copy.getFirstVersion())) {
            throw CommandFailure.precondition(
                    "the versions in " + to + " are not above those in " + from
                            + ", so fencing numbers could go back; nothing was written",
                    "name a bucket that does not exist yet, which this command then creates");
        }
    }

    private static Topology.@Nullable Bucket named(Topology topology, String name) {
        return topology.getBucketsList().stream()
                .filter(bucket -> bucket.getName().equals(name))
                .findFirst()
                .orElse(null);
    }

    private void copy(ClusterConnection source, CopyTarget target, ScanPosition position, CopyTally tally)
            throws InterruptedException {
        long reportedAtNanos = System.nanoTime();
        while (!position.isComplete()) {
            ScanRequest request = ScanRequest.newBuilder()
                    .setBucket(from)
                    .setPageToken(position.token())
                    .build();
            ScanResponse page = source.call(Effect.READS, stubs -> stubs.kv().scan(request));
            target.store(page.getEntriesList());
            position.pass(page.getNextPageToken(), () -> {});
            if (System.nanoTime() - reportedAtNanos >= PROGRESS_NANOS) {
                reportedAtNanos = System.nanoTime();
                say("so far: " + tally.line("copied"));
            }
        }
    }
}
