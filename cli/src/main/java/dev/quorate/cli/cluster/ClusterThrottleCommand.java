package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.ByteRate;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.LimitTransfersRequest;
import dev.quorate.proto.admin.v1.LimitTransfersResponse;
import dev.quorate.proto.admin.v1.Member;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Limits the bandwidth of transfers, to leave more to clients. */
@Command(
        name = "throttle",
        description = "Limit the bandwidth with which each node sends data to others during moves.",
        footer = {
            "",
            "A node keeps the limit until its restart. 'default' restores the configured one,"
                    + " transfer.bytesPerSecond. The limit also applies to what a node fetches for a replacement or an empty disk, up to recovery.bytesPerSecond. Nodes also slow down by themselves while clients wait. Exits with"
                    + " 5 if a node does not answer.",
            "",
            "Examples:",
            "  kvctl cluster throttle 4MiB",
            "  kvctl cluster throttle default"
        })
public final class ClusterThrottleCommand extends KvctlCommand {
    @Parameters(
            paramLabel = "BYTES",
            description = "Bytes per second and node, at least 64KiB, for example 4MiB; or default.")
    private String rate;

    @Override
    protected ExitCode run() {
        LimitTransfersRequest request = LimitTransfersRequest.newBuilder()
                .setBytesPerSecond(rate.equals("default") ? 0 : ByteRate.parse(rate, "4MiB, or default"))
                .build();
        SortedMap<String, Long> limits = new TreeMap<>();
        SortedMap<String, String> silent = new TreeMap<>();
        try (AdminConnection admin = AdminConnection.of(options())) {
            for (Member member : ClusterChanges.withDisks(admin)) {
                try {
                    LimitTransfersResponse limit = admin.callAt(
                            member.getAdminAddress(), stubs -> stubs.cluster().limitTransfers(request));
                    limits.put(limit.getNode(), limit.getBytesPerSecond());
                } catch (CommandFailure failure) {
                    silent.put(member.getId(), failure.text());
                }
            }
        }
        limits.forEach((node, limit) -> say(node + " sends at most " + Quantities.bytes(limit) + "/s"));
        silent.forEach((node, problem) -> say(node + " did not confirm the limit: " + problem));
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.add("bytesPerSecond", Json.numbers(limits));
            JsonObject problems = new JsonObject();
            silent.forEach(problems::addProperty);
            json.add("silent", problems);
            printJson(json);
        }
        return silent.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }
}
