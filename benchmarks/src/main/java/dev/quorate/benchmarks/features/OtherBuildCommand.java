package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base of the commands that compare three nodes with those of another build. Each method gives null without {@code --versus}. */
abstract class OtherBuildCommand extends OwnNodesCommand {
    static final int NODES = 3;

    @Option(
            names = "--versus",
            paramLabel = "FOLDER",
            description = "Also start three nodes of the build whose launcher kvnode is in this folder.")
    private @Nullable Path other;

    /** Call before any node starts, since it refuses a wrong folder. */
    final @Nullable Path otherLauncher() {
        return other == null ? null : launcherIn(other);
    }

    final @Nullable RunningCluster startOther(@Nullable Path launcher) throws IOException, InterruptedException {
        return launcher == null ? null : start(folder("-other"), NODES, shape(), launcher);
    }
}
