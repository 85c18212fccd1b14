package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.bulk.BulkDelete;
import dev.quorate.cli.bulk.KeySelection;
import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.key.WriteCommand.WriteAnswer;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.PartitionOption;
import dev.quorate.cli.terminal.WidePrefix;
import dev.quorate.proto.kv.v1.BucketType;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes one key, or with a context exactly the values that it covers; a value written concurrently stays. */
@Command(
        name = "del",
        description = "Delete a key, or all keys with a prefix or in a range.",
        footer = {
            "",
            "Without --context, it deletes all values that were acknowledged before it began,"
                    + WriteCommand.PLAIN_TERMS,
            "",
            "If W is a majority and too few owners answer, such a delete is refused, also in a sloppy bucket. A delete with --context is not.",
            "",
            "Succeeds also if the key does not exist.",
            "",
            "With --prefix or --partition, it counts the keys and asks before it deletes them. Keys that are written meanwhile may stay. If it stops early, run it again.",
            "",
            "In a bucket with a separator, end the prefix with it to delete one partition key: chat7 also covers chat70/, and needs --wide-prefix.",
            "",
            "Examples:",
            "  kvctl del hello",
            "  kvctl del --prefix eu/ --bucket carts",
            "  kvctl del --partition dev/private --bucket messages",
            "  kvctl del --prefix chat7/ --end chat7/0100 --bucket messages",
            "  kvctl del hello --if-current --context \"$(kvctl get hello --context-only)\""
        })
public final class DelCommand extends WriteCommand {
    private static final List<String> ONLY_WITH_PREFIX =
            List.of("--start", "--end", "--yes", "--dry-run", "--rate", "--retries", WidePrefix.OPTION);
    private static final List<String> ONLY_WITH_KEY = List.of(
            "--context", "--if-current", "--consistency", "--w", "--pw", "--mode", "--report", "--return-siblings");

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable String argument;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Delete all keys that begin with these bytes.")
    private @Nullable String prefix;

    @Option(names = WidePrefix.OPTION, description = WidePrefix.OPTION_HELP)
    private boolean widePrefix;

    @Mixin
    private PartitionOption partition;

    @Option(
            names = "--start",
            paramLabel = "KEY",
            description =
                    "With --partition, or a --prefix that contains the bucket's separator: the lowest whole key to delete.")
    private @Nullable String start;

    @Option(
            names = "--end",
            paramLabel = "KEY",
            description = "With --partition or such a --prefix: the first whole key above the range, which stays.")
    private @Nullable String end;

    @Mixin
    private BulkDelete many;

    @Option(names = "--context", paramLabel = "TOKEN", description = WriteCommand.CONTEXT)
    private @Nullable String context;

    @Option(names = "--if-current", description = WriteCommand.IF_CURRENT)
    private boolean ifCurrent;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        partition.refuseWith("--prefix", prefix != null);
        partition.refuseWith("KEY", argument != null);
        for (String option : deletesMany() ? ONLY_WITH_KEY : ONLY_WITH_PREFIX) {
            CommandFailure.require(
                    !spec().commandLine().getParseResult().hasMatchedOption(option),
                    option
                            + (deletesMany()
                                    ? " applies to one KEY, not to --prefix or --partition"
                                    : " needs --prefix or --partition")
                            + "; nothing was deleted");
        }
        if (partition.isSet()) {
            return deleteAll(prefixOfPartition());
        }
        if (prefix != null) {
            return deleteAll(key(prefix));
        }
        if (argument == null) {
            throw new MissingParameterException(
                    spec().commandLine(), spec().positionalParameters().get(0), "Missing required parameter: 'KEY'");
        }
        return deleteOne(key(argument));
    }

    @Override
    protected String fitted(String nextStep) {
        return deletesMany() ? Advice.forOptions(nextStep, option -> false) : super.fitted(nextStep);
    }

    private boolean deletesMany() {
        return prefix != null || partition.isSet();
    }

    private Key prefixOfPartition() {
        try (ClusterConnection cluster = connect()) {
            return new Key(partition.prefix(topology(), bucket()));
        }
    }

    private ExitCode deleteAll(Key beginning) throws IOException, InterruptedException {
        CommandFailure.require(argument == null, "KEY and --prefix exclude each other; nothing was deleted");
        // An unset variable of a script must not empty the bucket.
        if (beginning.bytes().isEmpty()) {
            throw CommandFailure.usage(
                    "the prefix is empty; nothing was deleted",
                    "to delete all keys: " + options().inSameCluster("kvctl bucket empty " + bucket()));
        }
        return many.run(
                options(),
                bucket(),
                new KeySelection(beginning.bytes(), bound("--start", start), bound("--end", end)),
                widePrefix);
    }

    private ExitCode deleteOne(Key key) {
        ByteString seen = ContextToken.parse(context);
        requireContext(ifCurrent, seen);
        try (ClusterConnection cluster = connect()) {
            if (!ifCurrent) {
                return printWritten(key, delete(cluster, key, seen, false));
            }

            WriteAnswer answer = delete(cluster, key, seen, true);
            return bucketType() == BucketType.BUCKET_TYPE_LINEARIZABLE
                    ? printWritten(key, answer)
                    : printConditional(key, answer, "it stays");
        }
    }
}
