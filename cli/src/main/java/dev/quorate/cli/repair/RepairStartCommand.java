package dev.quorate.cli.repair;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.StartRepairRequest;
import dev.quorate.proto.admin.v1.StartRepairResponse;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Without {@code --wait}, {@code repair status} shows the end. */
@Command(
        name = "start",
        description = "Make nodes compare their replicas with their peers now.",
        footer = {
            "",
            "Nodes also do this regularly. To see the progress: kvctl repair status",
            "Without --peer, they also compare with linked clusters; 'kvctl link wait'",
            "waits for the end of that.",
            "Exits with 9 if some nodes did not answer. With --wait, also with 5 if a node",
            "becomes unreachable, and with 8 if comparisons are left after --for.",
            "",
            "Example:",
            "  kvctl repair start --wait"
        })
public final class RepairStartCommand extends KvctlCommand {
    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "Start only at this node, for example n2. Default: at all.")
    private String node = "";

    @Option(
            names = "--peer",
            paramLabel = "NODE",
            description = "Compare only with this peer, for example n3. Default: with all.")
    private String peer = "";

    @Option(names = "--wait", description = "Wait until each of these comparisons is complete.")
    private boolean await;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "With --wait: time limit. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Override
    protected ExitCode run() throws InterruptedException {
        AwaitedComparisons awaited = new AwaitedComparisons(peer);
        Table table = new Table("NODE", "PEERS", "PROBLEM");
        JsonArray nodes = new JsonArray();
        StartRepairRequest request =
                StartRepairRequest.newBuilder().setPeer(peer).build();
        int asked = 0;
        int failed = 0;
        try (AdminConnection admin = AdminConnection.of(options())) {
            for (Member member : ClusterChanges.members(admin)) {
                String id = member.getId();
                if (node.isEmpty() ? id.equals(peer) || member.getVacant() : !id.equals(node)) {
                    continue;
                }
                asked++;
                JsonObject json = new JsonObject();
                json.addProperty("node", member.getId());
                try {
                    if (await) {
                        awaited.expect(admin, member);
                    }
                    StartRepairResponse begun = admin.callAt(
                            member.getAdminAddress(), stubs -> stubs.repair().startRepair(request));
                    table.row(member.getId(), begun.getPeers(), "-");
                    json.addProperty("peers", begun.getPeers());
                } catch (CommandFailure failure) {
                    failed++;
                    table.row(member.getId(), "-", failure.text());
                    json.addProperty("problem", failure.text());
                }
                nodes.add(json);
            }
        }
        if (asked == 0) {
            throw CommandFailure.usage(
                    node.isEmpty() ? "no other node in this cluster" : "no node " + node + " in this cluster",
                    "list the nodes: kvctl cluster status");
        }
        if (options().json()) {
            printJson(nodes);
        } else {
            print(table);
        }
        if (failed > 0) {
            if (await) {
                say("not waiting, because some nodes did not start; see 'kvctl cluster status'");
            }
            return ExitCode.PARTIAL;
        }
        if (await) {
            try (AdminConnection admin = AdminConnection.of(options())) {
                awaited.await(admin, patience, this::say);
            }
            say("all comparisons are complete");
        }
        return ExitCode.OK;
    }
}
