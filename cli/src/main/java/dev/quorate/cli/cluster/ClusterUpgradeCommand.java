package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The last step of a rolling upgrade. It asks, because it ends the way back to the earlier release. */
@Command(
        name = "upgrade",
        description = "Enable the features of a new release, once all nodes run it.",
        footer = {
            "",
            "Restart the nodes with the new release first, one at a time. Until this",
            "command, each node can go back to the earlier release.",
            "Level 12 stores each plain write once, refuses a removal that reaches no majority,",
            "and keeps concurrent puts of a counter from adding up.",
            "Exits with 6 if a node runs an earlier release or is unreachable.",
            "",
            "Example:",
            "  kvctl cluster upgrade --yes"
        })
public final class ClusterUpgradeCommand extends KvctlCommand {
    @Option(names = "--yes", description = "Confirm that earlier releases can no longer run in this cluster.")
    private boolean yes;

    @Override
    protected ExitCode run() {
        UpgradeClusterResponse upgrade;
        try (AdminConnection admin = AdminConnection.atAnyLevel(options())) {
            UpgradeClusterRequest check =
                    UpgradeClusterRequest.newBuilder().setValidateOnly(true).build();
            upgrade = admin.call(stubs -> stubs.cluster().upgradeCluster(check));
            if (upgrade.getLevel() == upgrade.getFormerLevel()) {
                say("the cluster has level " + upgrade.getLevel() + " already");
            } else {
                confirm(upgrade);
                upgrade = Levels.raise(admin);
                say("the cluster has level " + upgrade.getLevel() + " now");
            }
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("formerLevel", upgrade.getFormerLevel());
            json.addProperty("level", upgrade.getLevel());
            json.add("features", Json.strings(upgrade.getFeaturesList()));
            json.addProperty("ringVersion", upgrade.getRingVersion());
            printJson(json);
        }
        return ExitCode.OK;
    }

    private void confirm(UpgradeClusterResponse upgrade) {
        say("all nodes support level " + upgrade.getLevel() + ". It enables: "
                + String.join(", ", upgrade.getFeaturesList())
                + ". Afterwards, earlier releases cannot run in this cluster.");
        if (yes) {
            return;
        }
        if (!terminal().interactive()) {
            throw CommandFailure.usage("an upgrade cannot be undone; nothing was changed", "add --yes to confirm it");
        }
        Confirmation.question(terminal(), "The cluster gets level " + upgrade.getLevel() + ".");
    }
}
