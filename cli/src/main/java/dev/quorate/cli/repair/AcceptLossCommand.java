package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Losses;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.AcceptLossRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.Loss;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the errors for keys that no replica can bring back. */
@Command(
        name = "accept-loss",
        description = "Give up the keys whose only copy was damaged on a node.",
        footer = {
            "",
            "Only buckets with N=1 need this. Until then, keys that may be lost fail with",
            "RECORD_CORRUPT. Afterwards they are absent, and you can restore them from a",
            "backup. Readable keys are not changed. If a bucket has a change feed, its",
            "cursors expire. For such a bucket, and for a linearizable one, the command",
            "needs a majority of the voters.",
            "",
            "Example:",
            "  kvctl repair accept-loss n2 --yes"
        })
public final class AcceptLossCommand extends KvctlCommand {
    @Parameters(paramLabel = "NODE", description = "The node with the damage, for example n2.")
    private String node = "";

    @Option(names = "--yes", description = "Confirm that the lost keys count as absent.")
    private boolean yes;

    @Override
    protected ExitCode run() {
        Loss accepted;
        try (AdminConnection admin = AdminConnection.of(options())) {
            accepted = accept(
                    admin,
                    ClusterChanges.members(admin).stream()
                            .filter(member -> member.getId().equals(node))
                            .findFirst()
                            .orElseThrow(() -> CommandFailure.usage(
                                    "no node " + node + " in this cluster", "list the nodes: kvctl cluster status"))
                            .getAdminAddress());
        }
        if (options().json()) {
            JsonObject json = Losses.json(accepted);
            json.addProperty("node", node);
            printJson(json);
        } else if (Losses.isAny(accepted)) {
            say(node + " has given up the only copy of " + Losses.text(accepted));
            say("next: bring back the missing keys from a backup, as docs/operate/backup.md describes");
        } else {
            say(node + " knows of no lost keys; nothing was changed");
        }
        return ExitCode.OK;
    }

    private Loss accept(AdminConnection admin, String address) {
        Loss loss = admin.callAt(
                        address, stubs -> stubs.repair().getRepairStatus(GetRepairStatusRequest.getDefaultInstance()))
                .getLoss();
        if (!Losses.isAny(loss)) {
            return loss;
        }
        if (!yes) {
            String problem = node + " may have lost the only copy of " + Losses.text(loss);
            Confirmation.require(
                    terminal(),
                    problem + ". These keys will count as absent.",
                    CommandFailure.usage(
                            problem + "; nothing was changed", "add --yes to let these keys count as absent"));
        }
        return admin.callAt(address, stubs -> stubs.repair().acceptLoss(AcceptLossRequest.getDefaultInstance()))
                .getAccepted();
    }
}
