package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.PartitionOption;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Lists the keys of a bucket, or of all, in the order of their hashes. */
@Command(
        name = "scan",
        description = "List the keys of a bucket, with their values.",
        footer = {
            "",
            "Prints one line per value, in the order of the keys' hashes, with tabs between the bucket (only with"
                    + " --all-buckets), the key, the value and its expiry (only if it has one). Keys and values that"
                    + " are not printable text are in base64, followed by a space and (base64). With -o json, prints one"
                    + " document per key.",
            "",
            "A key that exists during the whole scan is printed exactly once; this is no snapshot. --timeout"
                    + " applies to each page. If the scan stops early, standard error has the command that continues it.",
            "",
            "Examples:",
            "  kvctl scan --bucket carts --prefix user/ --keys-only",
            "  kvctl scan --all-buckets -o json > keys.jsonl"
        })
public final class ScanCommand extends ListingCommand {
    @Option(names = "--all-buckets", description = "List the keys of all buckets.")
    private boolean allBuckets;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description =
                    "Only keys that begin with these bytes. Nodes still read the whole bucket, unless the prefix contains its separator.")
    private @Nullable String prefix;

    @Mixin
    private PartitionOption partition;

    @Option(names = "--hash", paramLabel = "HEX", description = "Only the key with this hash, by which logs name it.")
    private @Nullable String hash;

    @Option(names = "--resume", paramLabel = "TOKEN", description = ScanPosition.RESUME)
    private @Nullable String resume;

    @Mixin
    private QuorumOptions.ScanQuorum quorum;

    @Override
    protected ExitCode run() {
        ParseResult given = spec().commandLine().getParseResult();
        CommandFailure.require(
                !(allBuckets && given.hasMatchedOption("--bucket")), "--bucket and --all-buckets exclude each other");
        partition.refuseWith("--prefix", prefix != null);
        partition.refuseWith("--all-buckets", allBuckets);
        checkLimit();
        ScanRequest.Builder request = ScanRequest.newBuilder()
                .setBucket(allBuckets ? "" : bucket())
                .setAllBuckets(allBuckets)
                .setKeysOnly(keysOnly())
                .setOptions(quorum.options());
        if (prefix != null) {
            request.setPrefix(key(prefix).bytes());
        }
        if (hash != null) {
            CommandFailure.require(hash.matches("\\p{XDigit}{32}"), "--hash takes 32 hexadecimal digits");
            request.setFirstHash(ByteString.fromHex(hash)).setLastHash(ByteString.fromHex(hash));
        }
        List<String> arguments = spec().root().commandLine().getParseResult().originalArgs();
        try (ClusterConnection cluster = connect();
                ScanPosition position =
                        new ScanPosition(arguments, resume, terminal().err())) {
            Topology topology = topology();
            listedKeys.learn(topology);
            if (partition.isSet()) {
                request.setPrefix(partition.prefix(topology, bucket()));
            }
            list(
                    (token, mostKeys) -> {
                        ScanRequest next = request.setPageToken(token)
                                .setPageSize(mostKeys)
                                .build();
                        ScanResponse page = cluster.call(Effect.READS, stubs -> stubs.scan(next));
                        if (allBuckets
                                && !page.getEntriesList().stream()
                                        .allMatch(entry -> listedKeys.knows(entry.getBucket()))) {
                            listedKeys.learn(cluster.topology()); // A bucket was created during the scan.
                        }
                        return new Page(page.getEntriesList(), page.getNextPageToken());
                    },
                    position);
        }
        return ExitCode.OK;
    }

    @Override
    boolean namesBuckets() {
        return allBuckets;
    }
}
