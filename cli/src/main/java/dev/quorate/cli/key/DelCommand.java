package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.cluster.Levels;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Topology;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Deletes one key, or with a context exactly the values that it covers; a value written concurrently stays. */
@Command(
        name = "del",
        description = "Delete a key.",
        footer = {
            "",
            "Without --context, it deletes all values that were acknowledged before it began,"
                    + WriteCommand.PLAIN_TERMS,
            "",
            "Succeeds also if the key does not exist.",
            "",
            "Examples:",
            "  kvctl del hello",
            "  kvctl del hello --if-current --context \"$(kvctl get hello --context-only)\""
        })
public final class DelCommand extends WriteCommand {

    @Option(names = "--context", paramLabel = "TOKEN", description = WriteCommand.CONTEXT)
    private @Nullable String context;

    @Option(names = "--if-current", description = WriteCommand.IF_CURRENT)
    private boolean ifCurrent;

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        ByteString seen = ContextToken.parse(context);
        requireContext(ifCurrent, seen);
        try (ClusterConnection cluster = connect()) {
            if (!ifCurrent) {
                return printWritten(key, delete(cluster, key, seen, false));
            }
            Topology topology = cluster.topology();
            Levels.requireLifecycle(topology, "--if-current");
            WriteAnswer answer = delete(cluster, key, seen, true);
            return BucketTypes.of(topology, bucket()) == BucketType.BUCKET_TYPE_LINEARIZABLE
                    ? printWritten(key, answer)
                    : printConditional(key, answer, "it stays");
        }
    }
}
