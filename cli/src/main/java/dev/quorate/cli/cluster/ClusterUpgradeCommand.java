package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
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
            "Level 2 brings links between clusters and local quorums. Level 3 brings the",
            "collection of tombstones, expiry, buckets at run time, conditions and scans.",
            "Level 4 brings users and rights, required TLS, and the replacement of lost disks.",
            "Level 5 brings autoscaling. Level 6 brings bucket types and raising the replicas.",
            "Level 7 brings the change feed, and stores records in sorted runs.",
            "Level 8 brings exact expiry, and buckets with a separator for queries.",
            "Level 9 keeps a repeated add from bringing a removed item of a set back.",
            "It also lets the cluster replace dead nodes: kvctl autoscale set --replace-after.",
            "Level 10 collects the keys of new local buckets while a link is down.",
            "Level 11 adds transactions.",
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
        try (AdminConnection admin = AdminConnection.of(options())) {
            Levels.requireKnown(ClusterChanges.cluster(admin));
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
        if (upgrade.getFormerLevel() < Levels.LIFECYCLE && upgrade.getLevel() >= Levels.LIFECYCLE) {
            say("With level " + Levels.LIFECYCLE + ", nodes collect tombstones, values can expire (put --ttl), buckets"
                    + " change at run time (kvctl bucket), writes can have conditions (put --if-current), and keys can"
                    + " be listed (kvctl scan).");
        }
        if (upgrade.getFormerLevel() < Levels.USERS && upgrade.getLevel() >= Levels.USERS) {
            say("With level " + Levels.USERS
                    + ", programs can get tokens and rights (kvctl user), the cluster can require"
                    + " TLS (kvctl cluster secure), and a node with an empty disk takes its place again. Requests without"
                    + " credentials keep all rights, as the user 'anonymous'.");
        }
        if (upgrade.getFormerLevel() < Levels.SCALING && upgrade.getLevel() >= Levels.SCALING) {
            say("With level " + Levels.SCALING + ", the cluster can scale itself (kvctl autoscale). Without the user"
                    + " 'anonymous', gRPC health checks then need credentials: first give your probes a token, or point them"
                    + " at /readyz on metrics.listen.");
        }
        if (upgrade.getFormerLevel() < Levels.RUNS_AND_CHANGES && upgrade.getLevel() >= Levels.RUNS_AND_CHANGES) {
            say("With level " + Levels.RUNS_AND_CHANGES
                    + ", buckets can have a change feed (kvctl watch), and each node converts its"
                    + " records to sorted runs while it serves. That reads and writes all its data once. It needs up to a"
                    + " tenth of the disk, or room for a second copy if the file system cannot punch holes. A node that lacks"
                    + " the room waits, and 'kvctl cluster status' shows the progress.");
        }
        if (yes) {
            return;
        }
        if (!terminal().interactive()) {
            throw CommandFailure.usage("an upgrade cannot be undone; nothing was changed", "add --yes to confirm it");
        }
        Confirmation.question(terminal(), "The cluster gets level " + upgrade.getLevel() + ".");
    }
}
