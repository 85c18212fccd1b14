package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.kv.v1.Report;

/** The report of an answer, as a line and as JSON. */
final class Reports {
    private Reports() {}

    static String line(Report report) {
        return "coordinator " + report.getCoordinator() + ", " + report.getAcknowledgements() + " of "
                + report.getRequired() + " required answers (" + String.join(", ", report.getNodesList()) + "), "
                + report.getPrimaries() + " of them owners"
                + (report.getFallbacks() == 0
                        ? ""
                        : ", " + report.getFallbacks() + (report.getFallbacks() == 1 ? " fallback" : " fallbacks"))
                + (report.getHintedCount() == 0
                        ? ""
                        : ", hints stored for " + String.join(", ", report.getHintedList()))
                + (report.getOverwrote() ? ", overwrote all earlier values" : "")
                + (report.getRewritten() ? ", rewritten to replace a value that the coordinator lacked" : "");
    }

    static JsonObject jsonOfWrite(Report report) {
        JsonObject json = json(report);
        json.addProperty("overwrote", report.getOverwrote());
        json.addProperty("rewritten", report.getRewritten());
        return json;
    }

    static JsonObject json(Report report) {
        JsonObject json = new JsonObject();
        json.addProperty("coordinator", report.getCoordinator());
        json.addProperty("acknowledgements", report.getAcknowledgements());
        json.addProperty("primaries", report.getPrimaries());
        json.addProperty("required", report.getRequired());
        json.add("nodes", Json.strings(report.getNodesList()));
        json.addProperty("fallbacks", report.getFallbacks());
        json.addProperty("strict", report.getStrict());
        json.add("hinted", Json.strings(report.getHintedList()));
        return json;
    }
}
