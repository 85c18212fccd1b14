package dev.quorate.cli.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.StorageReport;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.DiskUsage;
import dev.quorate.proto.admin.v1.Member;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Explains the columns DATA and DISK of {@code cluster status}. */
@Command(
        name = "status",
        description = "Show what takes the disk space of nodes, and the progress of compactions.",
        footer = {
            "",
            StorageReport.COLUMNS
                    + " DISK is the sum of DATA, GARBAGE (old records and unused pages), LOG (the commit log) and SPARE (room for merges on a full disk)."
                    + " FREE is what the file system has left. Exits with 9 if some nodes did not answer."
        })
public final class NodeStatusCommand extends KvctlCommand {
    @Mixin
    private final NamedNodes nodes = new NamedNodes();

    @Override
    protected ExitCode run() {
        Table table = new Table("NODE", "DATA", "GARBAGE", "LOG", "SPARE", "DISK", "FREE", "RUNS");
        JsonArray all = new JsonArray();
        List<String> notes = new ArrayList<>();
        ExitCode exit = ExitCode.OK;
        try (AdminConnection admin = AdminConnection.of(options())) {
            for (Member member : nodes.members(admin)) {
                JsonObject json = new JsonObject();
                json.addProperty("node", member.getId());
                try {
                    StorageReport storage =
                            new StorageReport(admin.callAt(member.getAdminAddress(), Stubs::getNodeStatus));
                    addRow(table, member.getId(), storage);
                    notes.addAll(storage.notes(member.getId()));
                    storage.addTo(json);
                    json.addProperty("diskFreeBytes", storage.status().getDiskFreeBytes());
                } catch (CommandFailure failure) {
                    exit = ExitCode.PARTIAL;
                    notes.add(member.getId() + ": " + failure.text());
                    json.addProperty("problem", failure.text());
                }
                all.add(json);
            }
        }
        if (options().json()) {
            printJson(all);
        } else {
            print(table);
            notes.forEach(this::printLine);
        }
        return exit;
    }

    private static void addRow(Table table, String node, StorageReport storage) {
        String free = Quantities.bytes(storage.status().getDiskFreeBytes());
        DiskUsage usage = storage.status().getDiskUsage();
        long garbage = usage.getInUseBytes() - usage.getLiveBytes() - usage.getLogBytes() - usage.getSpareBytes();
        table.row(
                node,
                storage.data(),
                Quantities.bytes(Math.max(0, garbage)),
                Quantities.bytes(usage.getLogBytes()),
                Quantities.bytes(usage.getSpareBytes()),
                storage.disk(),
                free,
                usage.getRuns());
    }
}
