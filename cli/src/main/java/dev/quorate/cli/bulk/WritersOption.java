package dev.quorate.cli.bulk;

import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Topology;
import picocli.CommandLine.Option;

/** Without backfills, a copy or a restore can replace what a client writes between its read and its put. So the user must rule such clients out. */
public final class WritersOption {
    @Option(
            names = "--no-writers",
            description =
                    "Below level 12, for a target of the type latest or counter: confirm that no client writes to it meanwhile.")
    private boolean noWriters;

    /** For a bucket whose name clients may know. It fails with the exit code of a node's NOT_BUILT. */
    public void requireSafe(Topology cluster, String bucket, TypeName type, OtherValues policy) {
        if (!noWriters && !Levels.allowBackfills(cluster) && BulkTarget.needsBackfills(type, policy)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the cluster has level " + cluster.getLevel() + ", at which this command can replace what clients"
                            + " write meanwhile to " + bucket + ", which has the type " + type
                            + "; nothing was written [NOT_BUILT]",
                    "upgrade all nodes, and run 'kvctl cluster upgrade'; or stop the writers of " + bucket
                            + ", and add --no-writers");
        }
    }
}
