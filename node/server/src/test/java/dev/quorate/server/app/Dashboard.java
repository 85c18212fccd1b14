package dev.quorate.server.app;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;

/** The source of {@code deploy/monitoring/dashboard.json}. In a query, {@code {}} selects the chosen nodes, and {@code []} is the interval. */
final class Dashboard {
    private static final int COLUMNS = 3;

    /** @param series by turns a legend and its query */
    private record Panel(String title, String unit, String description, List<String> series) {
        Panel(String title, String unit, String description, String... series) {
            this(title, unit, description, List.of(series));
        }
    }

    private static final String NODE = "{{instance}}";
    private static final List<Panel> PANELS = List.of(
            new Panel(
                    "Operations",
                    "ops",
                    "Of all nodes together.",
                    "gets",
                    "sum(rate(quorate_client_get_seconds_count{}[]))",
                    "writes",
                    "sum(rate(quorate_client_write_seconds_count{}[]))"),
            new Panel(
                    "Latency",
                    "s",
                    "From the start of an operation on a node to its answer.",
                    "get p50",
                    quantile("0.5", "client_get", "le"),
                    "get p99",
                    quantile("0.99", "client_get", "le"),
                    "write p50",
                    quantile("0.5", "client_write", "le"),
                    "write p99",
                    quantile("0.99", "client_write", "le")),
            new Panel(
                    "Errors",
                    "ops",
                    "Next: kvctl top",
                    "failed, any reason",
                    "sum(rate(quorate_client_failures_total{}[]))",
                    "too few replicas",
                    "sum(rate(quorate_client_unavailable_total{}[]))",
                    "overloaded",
                    "sum(rate(quorate_client_overloaded_total{}[]))"),
            new Panel(
                    "Operations by node",
                    "ops",
                    "If one is far above the others: kvctl key hot",
                    NODE,
                    "rate(quorate_client_get_seconds_count{}[]) + rate(quorate_client_write_seconds_count{}[])"),
            new Panel(
                    "Disk sync, p99",
                    "s",
                    "Every write waits for it.",
                    NODE,
                    quantile("0.99", "log_sync", "instance, le")),
            new Panel(
                    "Event loop lag, p99",
                    "s",
                    "Grows when a node lacks processor time.",
                    NODE,
                    quantile("0.99", "loop_lag", "instance, le")),
            new Panel(
                    "Nodes",
                    "short",
                    "Next: kvctl cluster status",
                    "in the ring",
                    "max(quorate_scaling_nodes{})",
                    "needed",
                    "max(quorate_scaling_needed_nodes{})",
                    "not reachable",
                    "max(quorate_members_down{} + quorate_members_local_unreachable{} + quorate_members_shutdown{})"),
            new Panel(
                    "Hints",
                    "short",
                    "Writes that wait for their owner. Next: kvctl hints ls",
                    NODE,
                    "quorate_hints{}"),
            new Panel(
                    "Slots",
                    "short",
                    "Next: kvctl cluster transfers, kvctl repair status",
                    "moves left",
                    "max(quorate_ring_moves{})",
                    "recovering",
                    "sum(quorate_recovering_slots{})"),
            new Panel(
                    "Disk used",
                    "percentunit",
                    "Of the file system.",
                    NODE,
                    "1 - quorate_storage_free_disk_bytes{} / quorate_storage_disk_bytes{}"),
            new Panel(
                    "Data",
                    "bytes",
                    "Of all nodes together. Next: kvctl node status",
                    "live data",
                    "sum(quorate_storage_live_bytes{})",
                    "disk in use",
                    "sum(quorate_storage_disk_in_use_bytes{})"),
            new Panel(
                    "Repairs",
                    "ops",
                    "If they go on while all nodes are up, look for broken connections and full disks.",
                    "read repair",
                    "sum(rate(quorate_read_repairs_total{}[]))",
                    "anti-entropy",
                    "sum(rate(quorate_anti_entropy_keys_pulled_total{}[]))",
                    "hints delivered",
                    "sum(rate(quorate_hints_delivered_total{}[]))"),
            new Panel(
                    "Link lag",
                    "s",
                    "Age of the oldest write that a linked cluster lacks. Next: kvctl link status",
                    NODE,
                    "quorate_link_lag_seconds{}"),
            new Panel(
                    "Share",
                    "percentunit",
                    "Of its keys that a node asks for: 0 while it limps, and growing for 30 s after that and after a start.",
                    NODE,
                    "quorate_share_ratio{}"),
            new Panel(
                    "Limping",
                    "percentunit",
                    "Part of the time in which a node is much slower than its peers. Next: kvctl cluster status",
                    NODE + " {{cause}}",
                    "rate(quorate_limping_seconds_total{}[]) > 0"),
            new Panel(
                    "Delays",
                    "s",
                    "A node limps if its delay exceeds 20 ms and four times that of its peers.",
                    NODE + " disk",
                    "quorate_delay_disk_seconds{}",
                    NODE + " pauses",
                    "quorate_delay_pauses_seconds{}",
                    NODE + " network",
                    "quorate_delay_network_seconds{}"),
            new Panel(
                    "Clocks",
                    "s",
                    "How far a node's clock is ahead of the cluster's time, and how far that of a linked cluster differs. Next: kvctl cluster status",
                    NODE,
                    "quorate_clock_offset_seconds{}",
                    NODE + " link",
                    "quorate_link_clock_offset_seconds{} > 0"),
            new Panel(
                    "Wait of client requests",
                    "s",
                    "Before their start. Grows when more arrive than a node has time for.",
                    NODE,
                    "quorate_client_queue_wait_seconds{}"));

    private static final String FRAME = """
            {
              "uid": "quorate", "title": "Quorate", "tags": ["quorate"], "schemaVersion": 39, "refresh": "30s", "graphTooltip": 1,
              "time": {"from": "now-3h", "to": "now"},
              "templating": {"list": [
                {"name": "source", "label": "Source", "type": "datasource", "query": "prometheus"},
                {"name": "job", "label": "Job", "type": "query", "datasource": {"type": "prometheus", "uid": "$source"}, "refresh": 2,
                 "query": "label_values(quorate_ring_epoch, job)"},
                {"name": "instance", "label": "Nodes", "type": "query", "datasource": {"type": "prometheus", "uid": "$source"}, "refresh": 2,
                 "query": "label_values(quorate_ring_epoch{job='$job'}, instance)",
                 "multi": true, "includeAll": true, "allValue": ".+", "current": {"text": "All", "value": "$__all"}}
              ]}
            }
            """;

    private static final String PANEL = """
            {
              "id": %s, "type": "timeseries", "title": "%s", "description": "%s",
              "datasource": {"type": "prometheus", "uid": "$source"},
              "gridPos": {"x": %s, "y": %s, "w": 8, "h": 8},
              "fieldConfig": {"defaults": {"unit": "%s", "min": 0}, "overrides": []}
            }
            """;

    private Dashboard() {}

    private static String quantile(String share, String histogram, String by) {
        return "histogram_quantile(" + share + ", sum by (" + by + ") (rate(quorate_" + histogram
                + "_seconds_bucket{}[])))";
    }

    static String json() {
        JsonArray panels = new JsonArray();
        for (Panel panel : PANELS) {
            int index = panels.size();
            JsonObject json = JsonParser.parseString(PANEL.formatted(
                            index + 1,
                            panel.title,
                            panel.description,
                            8 * (index % COLUMNS),
                            8 * (index / COLUMNS),
                            panel.unit))
                    .getAsJsonObject();
            json.add("targets", targets(panel.series));
            panels.add(json);
        }
        JsonObject dashboard = JsonParser.parseString(FRAME).getAsJsonObject();
        dashboard.add("panels", panels);
        return new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(dashboard) + "\n";
    }

    private static JsonArray targets(List<String> series) {
        JsonArray targets = new JsonArray();
        for (int i = 0; i < series.size(); i += 2) {
            JsonObject target = new JsonObject();
            target.addProperty("refId", Character.toString('A' + i / 2));
            target.addProperty("legendFormat", series.get(i));
            target.addProperty(
                    "expr",
                    series.get(i + 1)
                            .replace("{}", "{job='$job', instance=~'$instance'}")
                            .replace("[]", "[$__rate_interval]"));
            targets.add(target);
        }
        return targets;
    }
}
