package dev.quorate.cli.dev;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.StorageReport;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.CompanionFile;
import dev.quorate.cli.local.ProcStat;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The state of the processes, seen from this machine. */
@Command(
        name = "status",
        description = "Show the state, address, memory and log of each node of a local cluster.",
        footer = {
            "",
            "SERVING     takes writes and answers reads",
            "RECOVERING  takes writes; the other owners answer reads",
            "UNKNOWN     serves clients; its administration port does not answer",
            "HANGING     the process runs but does not answer",
            "PAUSED      stopped by 'kvctl dev pause'",
            "DOWN        no process runs",
            "",
            StorageReport.COLUMNS,
            "Exits with 0 if all nodes are SERVING and take writes, with 4 without a",
            "cluster in this folder, else with 5."
        })
public final class DevStatusCommand extends DevCommand {

    @Option(names = "--wide", description = "Add the columns DATA and DISK.")
    private boolean wide;

    @Override
    protected ExitCode run() throws IOException {
        if (isForAllLinked()) {
            return showLinked(linked().orElseThrow());
        }
        findRunning();
        LocalCluster cluster = existing();
        ClusterFolder folder = folder();
        List<NodeCondition> conditions =
                conditions(folder, cluster.file(), options().timeout());
        if (options().json()) {
            printJson(json(folder, cluster.file(), cluster.faults(), conditions));
        } else {
            show(cluster, conditions);
        }
        if (isElsewhere()) {
            // Scripts start a cluster for this folder then.
            return ExitCode.NOT_FOUND;
        }
        return conditions.stream().allMatch(NodeCondition::sound) ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    private void show(LocalCluster cluster, List<NodeCondition> conditions) throws IOException {
        ClusterFolder folder = cluster.folder();
        Table table = new Table("NODE", "STATE", "PID", "CLIENTS", "MEMORY", "DATA", "DISK", "LOG")
                .onlyIf(wide, "DATA", "DISK");
        for (NodeCondition condition : conditions) {
            ClusterFile.Node node = condition.node();
            ProcessIdentity process = node.process();
            boolean alive = node.alive();
            table.row(
                    node.id(),
                    condition.state(),
                    process == null || !alive ? "-" : process.pid(),
                    node.clientAddress(),
                    process == null || !alive ? "-" : residentBytes(process) / (1 << 20) + " MiB",
                    condition.storage().map(StorageReport::data).orElse("-"),
                    condition.storage().map(StorageReport::disk).orElse("-"),
                    folder.log(node));
        }
        print(table);
        conditions.forEach(condition -> condition.notes().forEach(this::say));
        cluster.file()
                .proxy()
                .filter(proxy -> !proxy.alive())
                .ifPresent(proxy -> say("the proxy between the nodes does not run; start it with: kvctl dev up"));
        CompanionFile.ofAutoscaler(folder)
                .ifPresent(autoscaler -> say(autoscaler
                        .running()
                        .map(process -> "the autoscaler runs as process " + process.pid() + "; its log: "
                                + folder.autoscalerLog())
                        .orElse("the autoscaler does not run; start it with: kvctl dev up")));
        LocalGateway.describe(folder).forEach(this::say);
        for (ClusterFile.Node node : cluster.file().nodes()) {
            cluster.faultsOf(node).words().forEach(fault -> say(node.id() + " has " + fault));
        }
        cluster.faults().disturbances().forEach((direction, fault) -> say(direction + " " + fault));
        folder.original()
                .ifPresent(original -> say("this folder is a copy of " + original + ", whose nodes are not shown;"
                        + " 'kvctl dev up' gives the copy an id and ports of its own"));
    }

    private ExitCode showLinked(LinkedClusters clusters) throws IOException {
        boolean sound = clusters.proxy().alive();
        JsonObject each = new JsonObject();
        for (String name : clusters.names()) {
            ClusterFolder folder = clusters.folder().linked(name);
            ClusterFile file = folder.read().orElse(null);
            if (file == null) {
                sound = false;
                say("cluster " + name + " does not exist; 'kvctl dev up' bootstraps it anew");
                continue;
            }
            LocalCluster cluster = LocalCluster.existing(folder, file, launcher(), this::say);
            List<NodeCondition> conditions = conditions(folder, file, options().timeout());
            sound &= conditions.stream().allMatch(NodeCondition::sound);
            if (options().json()) {
                each.add(name, json(folder, file, cluster.faults(), conditions));
            } else {
                printLine("cluster " + name);
                show(cluster, conditions);
            }
        }
        if (options().json()) {
            printJson(json(clusters, each));
        } else {
            if (!clusters.proxy().alive()) {
                say("the proxy between the clusters does not run; start it with: kvctl dev up");
            }
            clusters.faults()
                    .disturbances()
                    .forEach((direction, fault) -> say(clusters.words(direction) + " " + fault));
        }
        return sound ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    /** @param patience for each answer */
    private static List<NodeCondition> conditions(ClusterFolder folder, ClusterFile cluster, Duration patience) {
        NodeProbe.prepare();
        NodeProbe probe = new NodeProbe(folder, cluster, patience);
        return cluster.nodes().stream()
                .map(node -> NodeCondition.of(
                        node, probe, new NodeFaults(folder, node).pauses().isPresent()))
                .toList();
    }

    /** @param each the status of each cluster, by its name */
    static JsonObject json(LinkedClusters clusters, JsonObject each) throws IOException {
        JsonObject json = new JsonObject();
        json.addProperty("folder", clusters.folder().root().toString());
        Optional.ofNullable(clusters.proxy().process())
                .filter(ProcessIdentity::alive)
                .ifPresent(process -> json.addProperty("proxyPid", process.pid()));
        JsonArray disturbances = clusters.faults().toJson();
        for (JsonElement element : disturbances) {
            JsonObject entry = element.getAsJsonObject();
            for (String end : List.of("from", "to")) {
                entry.addProperty(end, clusters.name(entry.get(end).getAsInt()));
            }
        }
        json.add("disturbances", disturbances);
        json.add("clusters", each);
        return json;
    }

    static JsonObject json(ClusterFolder folder, ClusterFile cluster, FaultPlan faults) throws IOException {
        return json(folder, cluster, faults, conditions(folder, cluster, NodeProbe.PATIENCE));
    }

    private static JsonObject json(
            ClusterFolder folder, ClusterFile cluster, FaultPlan faults, List<NodeCondition> conditions)
            throws IOException {
        JsonObject json = new JsonObject();
        json.addProperty("folder", folder.root().toString());
        json.addProperty("clusterId", cluster.clusterId());
        json.addProperty(
                "replicas",
                conditions.stream()
                        .filter(NodeCondition::sound)
                        .findFirst()
                        .flatMap(serving -> new NodeProbe(folder, cluster, NodeProbe.PATIENCE).replicas(serving.node()))
                        .orElse(cluster.replicas()));
        json.addProperty("proxied", cluster.proxy().isPresent());
        cluster.proxy()
                .map(ClusterFile.Proxy::process)
                .filter(ProcessIdentity::alive)
                .ifPresent(process -> json.addProperty("proxyPid", process.pid()));
        Optional<CompanionFile> autoscaler = CompanionFile.ofAutoscaler(folder);
        json.addProperty("autoscaled", autoscaler.isPresent());
        autoscaler
                .flatMap(CompanionFile::running)
                .ifPresent(process -> json.addProperty("autoscalerPid", process.pid()));
        LocalGateway.addTo(json, folder);
        json.add("disturbances", faults.toJson());
        JsonArray nodes = new JsonArray();
        for (NodeCondition condition : conditions) {
            ClusterFile.Node node = condition.node();
            JsonObject entry = new JsonObject();
            entry.addProperty("id", node.id());
            entry.addProperty("state", condition.state().name());
            entry.addProperty("storageProblem", condition.storageProblem());
            entry.add("notes", Json.strings(condition.notes()));
            entry.add("faults", new NodeFaults(folder, node).toJson());
            ProcessIdentity process = node.process();
            if (process != null && node.alive()) {
                entry.addProperty("pid", process.pid());
                entry.addProperty("residentBytes", residentBytes(process));
            }
            entry.addProperty("clientAddress", node.clientAddress());
            entry.addProperty("peerAddress", node.peerAddress());
            entry.addProperty("adminAddress", node.adminAddress());
            entry.addProperty("data", folder.data(node).toString());
            entry.addProperty("log", folder.log(node).toString());
            condition.storage().ifPresent(storage -> storage.addTo(entry));
            nodes.add(entry);
        }
        json.add("nodes", nodes);
        return json;
    }

    private static long residentBytes(ProcessIdentity process) {
        try {
            return ProcStat.residentBytes(process.pid());
        } catch (IOException e) {
            // The process has just ended, or the system has no /proc: unknown, shown as 0.
            return 0;
        }
    }
}
