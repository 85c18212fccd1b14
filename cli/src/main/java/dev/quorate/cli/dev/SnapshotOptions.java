package dev.quorate.cli.dev;

import dev.quorate.cli.cluster.FenceOption;
import dev.quorate.cli.cluster.RestoreOptions;
import dev.quorate.cli.snapshot.SnapshotParts;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options by which {@code dev up} creates its cluster from a snapshot. */
final class SnapshotOptions {
    @Option(
            names = "--from-snapshot",
            paramLabel = "FOLDER",
            arity = "1..*",
            description =
                    "Create the cluster from the parts of a snapshot in these folders, with a node for each member.")
    List<Path> places = List.of();

    @Option(names = "--name", paramLabel = "NAME", description = SnapshotParts.NAME_HELP)
    @Nullable
    String wanted;

    @Option(names = "--unsafe", description = RestoreOptions.UNSAFE_HELP)
    boolean unsafe;

    @Option(names = "--salvage", description = "Restore the parts even if some of their runs are missing or damaged.")
    boolean salvage;

    @Mixin
    FenceOption fence;

    /** Null without a snapshot. */
    @Nullable
    SnapshotParts read(Terminal terminal) {
        if (places.isEmpty()) {
            CommandFailure.require(
                    wanted == null && !unsafe && !salvage, "--name, --unsafe and --salvage need --from-snapshot");
            CommandFailure.require(fence.above() == 0, "--fence-above needs --from-snapshot");
            return null;
        }
        SnapshotParts parts = SnapshotParts.read(
                places.stream().map(terminal.workingDirectory()::resolve).toList(), wanted);
        int members = parts.common().getMembersCount();
        if (members > DevCommand.MOST_NODES) {
            throw CommandFailure.precondition(
                    parts.title() + " has " + members + " members, and a local cluster at most " + DevCommand.MOST_NODES
                            + " nodes; nothing was written",
                    "restore it with 'kvctl snapshot plan' and 'kvnode restore'");
        }
        parts.requireEnough(unsafe, terminal.err()::println);
        return parts;
    }
}
