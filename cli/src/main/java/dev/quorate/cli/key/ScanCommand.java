package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Prints each page as it arrives. Columns are separated by tabs, because their widths are unknown until the last page. */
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
public final class ScanCommand extends KeyCommand {
    /** The most keys that a node puts into one page. */
    private static final int PAGE_KEYS = 1000;

    @Option(names = "--all-buckets", description = "List the keys of all buckets.")
    private boolean allBuckets;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description = "Only keys that begin with these bytes. Nodes still read the whole bucket.")
    private @Nullable String prefix;

    @Option(names = "--hash", paramLabel = "HEX", description = "Only the key with this hash, by which logs name it.")
    private @Nullable String hash;

    @Option(names = "--keys-only", description = "Leave out the values.")
    private boolean keysOnly;

    @Option(names = "--limit", paramLabel = "NUMBER", description = "Stop after this many keys. Default: no limit.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--resume", paramLabel = "TOKEN", description = ScanPosition.RESUME)
    private @Nullable String resume;

    @Mixin
    private QuorumOptions.ScanQuorum quorum;

    @Override
    protected ExitCode run() {
        ParseResult given = spec().commandLine().getParseResult();
        CommandFailure.require(
                !(allBuckets && given.hasMatchedOption("--bucket")), "--bucket and --all-buckets exclude each other");
        CommandFailure.require(limit >= 1, "--limit must be at least 1, not " + limit);
        ScanRequest.Builder request = ScanRequest.newBuilder()
                .setBucket(allBuckets ? "" : bucket())
                .setAllBuckets(allBuckets)
                .setKeysOnly(keysOnly)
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
            Levels.requireLifecycle(cluster.topology(), "scan");
            try {
                scan(cluster, request, position);
            } catch (CommandFailure failure) {
                throw position.withCommand(failure);
            }
        }
        return ExitCode.OK;
    }

    private void scan(ClusterConnection cluster, ScanRequest.Builder request, ScanPosition position) {
        long keys = 0;
        // An error means that the reader has closed the pipe, as 'head' does, or that the disk is full.
        while (!position.isComplete() && !terminal().out().checkError()) {
            if (keys >= limit) {
                say("stopped after " + keys + (keys == 1 ? " key" : " keys") + "; continue with: "
                        + position.command());
                return;
            }
            // No page goes beyond the limit, since a token exists only for the end of a page.
            ScanRequest next = request.setPageToken(position.token())
                    .setPageSize((int) Math.min(PAGE_KEYS, limit - keys))
                    .build();
            ScanResponse page = cluster.call(Effect.READS, stubs -> stubs.kv().scan(next));
            StringBuilder text = new StringBuilder();
            page.getEntriesList().forEach(entry -> append(text, entry));
            position.pass(page.getNextPageToken(), () -> print(text));
            keys += page.getEntriesCount();
        }
    }

    private void append(StringBuilder text, ScanResponse.Entry entry) {
        List<Sibling> siblings = Siblings.ordered(entry.getSiblingsList());
        if (options().json()) {
            text.append(json(entry, siblings)).append('\n');
            return;
        }
        String head = (allBuckets ? entry.getBucket() + "\t" : "") + ValueText.whole(entry.getKey());
        if (keysOnly) {
            text.append(head).append('\n');
            return;
        }
        for (Sibling sibling : siblings) {
            text.append(head).append('\t').append(ValueText.whole(sibling.getValue()));
            if (sibling.hasExpireTime()) {
                text.append('\t').append(Siblings.expires(sibling));
            }
            text.append('\n');
        }
        if (entry.getPartial()) {
            sayPartial(entry.getBucket(), new Key(entry.getKey()));
        }
    }

    private JsonObject json(ScanResponse.Entry entry, List<Sibling> siblings) {
        JsonObject json = new Key(entry.getKey()).json(entry.getBucket());
        if (!keysOnly) {
            json.add("siblings", Json.array(siblings, Siblings::json));
            if (entry.getPartial()) {
                json.addProperty("partial", true);
            }
            json.addProperty("context", ContextToken.text(entry.getContext()));
        }
        return json;
    }
}
