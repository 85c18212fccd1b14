package dev.quorate.cli.autoscale;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.MemberVerdict;
import dev.quorate.proto.admin.v1.Work;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

/** Shows the decision of the nodes, and what it rests on. */
@Command(
        name = "status",
        description = "Show how many nodes are needed, and why. Changes nothing.",
        footer = {
            "",
            "DEMAND is a node's units of work a second, as the mean of the last minute. LOW is the least demand within"
                    + " join-after, and PEAK the greatest within leave-after. LATE is the part of the clients'"
                    + " operations that were refused or took more than 100 ms."
        })
public final class AutoscaleStatusCommand extends KvctlCommand {
    @Override
    protected ExitCode run() {
        GetAutoscaleResponse decision;
        List<Member> members;
        try (AdminConnection admin = AdminConnection.of(options())) {
            decision = admin.call(Stubs::getAutoscale);
            members = admin.call(Stubs::getCluster).getMembersList().stream()
                    .filter(member -> !isGone(member))
                    .toList();
        }
        if (options().json()) {
            printJson(json(decision, members));
            return ExitCode.OK;
        }
        decision.getExplanationList().forEach(this::printLine);
        printLine(SettingsText.line(decision.getSettings()));
        printLine("");
        print(table(members));
        return ExitCode.OK;
    }

    private static boolean isGone(Member member) {
        return member.getStatus() == MemberStatus.MEMBER_STATUS_LEFT
                || member.getStatus() == MemberStatus.MEMBER_STATUS_REMOVED;
    }

    /** The last announcement of a node that is down says nothing about now. */
    private static boolean hasWork(Member member) {
        return member.hasWork()
                && member.getVerdict() != MemberVerdict.MEMBER_VERDICT_DOWN
                && member.getVerdict() != MemberVerdict.MEMBER_VERDICT_SHUTDOWN;
    }

    private static Table table(List<Member> members) {
        Table table = new Table("NODE", "STATUS", "RACK", "SLOTS", "DEMAND", "LOW", "PEAK", "DISK", "LATE");
        for (Member member : members) {
            Work work = member.getWork();
            boolean known = hasWork(member);
            table.row(
                    member.getId(),
                    status(member),
                    member.getDatacenter() + "/" + member.getRack(),
                    member.getSlots(),
                    known ? work.getDemand() : "-",
                    known ? work.getLow() : "-",
                    known && work.hasPeak() ? work.getPeak() : "-",
                    known && work.getDiskBytes() > 0
                            ? Math.round(100.0 * work.getUsedBytes() / work.getDiskBytes()) + " %"
                            : "-",
                    known ? work.getLatePercent() + " %" : "-");
        }
        return table;
    }

    private static String status(Member member) {
        return member.getVacant() ? "VACANT" : member.getStatus().name().replace("MEMBER_STATUS_", "");
    }

    private static JsonObject json(GetAutoscaleResponse decision, List<Member> members) {
        JsonObject json = new JsonObject();
        json.addProperty("nodes", decision.getNodes());
        json.addProperty("needed", decision.getNeeded());
        json.addProperty("wanted", decision.getWanted());
        json.addProperty("neededForTraffic", decision.getNeededForTraffic());
        json.addProperty("neededForDisks", decision.getNeededForDisks());
        json.addProperty("demand", decision.getDemand());
        json.addProperty("capacity", decision.getCapacity());
        json.add("racks", Json.array(decision.getRacksList(), AutoscaleStatusCommand::json));
        json.add("holds", Json.array(decision.getHoldsList(), AutoscaleStatusCommand::json));
        json.add("explanation", Json.strings(decision.getExplanationList()));
        json.add("settings", SettingsText.json(decision.getSettings()));
        json.add("members", Json.array(members, AutoscaleStatusCommand::json));
        return json;
    }

    private static JsonObject json(GetAutoscaleResponse.Rack rack) {
        JsonObject json = new JsonObject();
        json.addProperty("datacenter", rack.getDatacenter());
        json.addProperty("rack", rack.getRack());
        json.addProperty("nodes", rack.getNodes());
        json.addProperty("wanted", rack.getWanted());
        return json;
    }

    private static JsonObject json(GetAutoscaleResponse.Hold hold) {
        JsonObject json = new JsonObject();
        json.addProperty(
                "reason", hold.getReason().name().replace("HOLD_REASON_", "").toLowerCase(Locale.ROOT));
        json.addProperty("holdsJoins", hold.getHoldsJoins());
        json.addProperty("because", hold.getBecause());
        return json;
    }

    private static JsonObject json(Member member) {
        JsonObject json = new JsonObject();
        json.addProperty("id", member.getId());
        json.addProperty("status", status(member));
        json.addProperty("slots", member.getSlots());
        if (hasWork(member)) {
            Work work = member.getWork();
            json.addProperty("demand", work.getDemand());
            json.addProperty("low", work.getLow());
            if (work.hasPeak()) {
                json.addProperty("peak", work.getPeak());
            }
            json.addProperty("usedBytes", work.getUsedBytes());
            json.addProperty("diskBytes", work.getDiskBytes());
            json.addProperty("latePercent", work.getLatePercent());
        }
        return json;
    }
}
