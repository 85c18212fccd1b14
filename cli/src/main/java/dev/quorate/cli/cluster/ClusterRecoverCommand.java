package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.RecoverClusterRequest;
import dev.quorate.proto.admin.v1.RecoverClusterResponse;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The last resort: an operator decides in place of the lost majority. */
@Command(
        name = "recover",
        description = "Choose new voters after a majority of the voters was lost for good.",
        footer = {
            "",
            "Reads and writes work without voters; only changes of the cluster need them. If the lost"
                    + " nodes can come back, wait for them. This command loses changes that only they knew, and if"
                    + " they still run with their former disks, the cluster splits in two.",
            "",
            "With -e, name the node that has the latest ring (ringVersion in kvctl cluster status -o"
                    + " json). Then replace the lost nodes that do not run: kvctl cluster replace NODE."
        })
public final class ClusterRecoverCommand extends KvctlCommand {
    @Parameters(arity = "1..*", paramLabel = "LOST", description = "Node that is lost for good, for example n2.")
    private List<String> lost;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected ExitCode run() throws IOException {
        List<String> gone = lost.stream().map(StageCommand::node).toList();
        RecoverClusterResponse recovered;
        try (AdminConnection admin = AdminConnection.of(options())) {
            String needed = recover(admin, gone, "").getConfirmationNeeded();
            confirm(ClusterChanges.cluster(admin), gone, needed);
            recovered = recover(admin, gone, needed);
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("ringVersion", recovered.getRingVersion());
            json.add("voters", Json.strings(recovered.getVotersList()));
            printJson(json);
        } else {
            say("ring " + ClusterChanges.ring(recovered.getRingVersion()) + ", voters are "
                    + String.join(", ", recovered.getVotersList()));
            say("next: kvctl cluster replace NODE, for each lost node that does not run");
        }
        return ExitCode.OK;
    }

    private static RecoverClusterResponse recover(AdminConnection admin, List<String> gone, String confirmation) {
        RecoverClusterRequest request = RecoverClusterRequest.newBuilder()
                .addAllLost(gone)
                .setConfirmation(confirmation)
                .build();
        return admin.change(stubs -> stubs.cluster().recoverCluster(request));
    }

    private void confirm(GetClusterResponse cluster, List<String> gone, String needed) throws IOException {
        if (yes) {
            return;
        }
        say("voters in ring " + ClusterChanges.ring(cluster.getRingVersion()) + ", the latest that " + cluster.getNode()
                + " knows: " + String.join(", ", cluster.getVotersList()) + "; lost for good: "
                + String.join(", ", gone));
        if (!terminal().interactive()) {
            throw CommandFailure.usage(
                    "this can lose changes of the cluster, and split it in two if the lost nodes still run;"
                            + " nothing was changed",
                    "add --yes if the lost nodes cannot come back");
        }
        if (!terminal().ask("to confirm, type: " + needed).equals(needed)) {
            throw CommandFailure.precondition("the confirmation does not match; nothing was changed", null);
        }
    }
}
