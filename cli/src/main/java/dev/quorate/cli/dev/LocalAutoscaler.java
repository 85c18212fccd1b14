package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.CompanionFile;
import dev.quorate.cli.local.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts and stops {@code kvctl autoscale run} for a local cluster. Call with the lock of the folder. */
final class LocalAutoscaler {
    private LocalAutoscaler() {}

    /**
     * Leaves one that runs with the same options alone.
     *
     * @param options empty for those of the last start
     * @param home the folder with the launcher of the nodes
     */
    static ProcessIdentity start(ClusterFolder folder, List<String> options, Path home)
            throws IOException, InterruptedException {
        CompanionFile former = CompanionFile.ofAutoscaler(folder).orElse(null);
        List<String> chosen = options.isEmpty() && former != null ? former.options() : options;
        String root = folder.root().toString();
        if (former != null && former.options().equals(chosen) && former.root().equals(root)) {
            ProcessIdentity running = former.running().orElse(null);
            if (running != null) {
                return running;
            }
        }
        stop(folder);
        // By name, because the root command is above this package.
        List<String> command = new ArrayList<>(DetachedProcess.java("96m", "dev.quorate.cli.Kvctl"));
        command.addAll(List.of("autoscale", "run", "--act", "--machines=local", "--dir=" + root));
        command.addAll(chosen);
        Map<String, String> variables = Map.of(
                LocalCluster.HOME_VARIABLE,
                home.toAbsolutePath().toString(),
                "KVCTL_ENDPOINTS",
                "",
                "KVCTL_OUTPUT",
                "");
        return DetachedProcess.launchRecorded(
                command,
                true,
                folder.root(),
                variables,
                folder.autoscalerLog(),
                process -> new CompanionFile(chosen, root, process).write(folder, folder.autoscaler()));
    }

    /** @return whether one was running */
    static boolean stop(ClusterFolder folder) throws IOException, InterruptedException {
        ProcessIdentity process = CompanionFile.ofAutoscaler(folder)
                .flatMap(CompanionFile::running)
                .orElse(null);
        if (process != null) {
            DetachedProcess.kill(process);
        }
        return process != null;
    }
}
