package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.FenceOption;
import dev.quorate.cli.cluster.RestoreOptions;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.CheckedJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the file from which {@code kvnode restore} makes the same ring on every machine. */
@Command(
        name = "plan",
        description = "Write the plan by which 'kvnode restore' starts a new cluster from a snapshot.",
        footer = {
            "",
            "It needs no cluster, and reads only the lists of the parts, which are the files NAME.NODE.ID.json. Every member"
                    + " of the snapshot needs an address, also one without a part. The plan has the secret key of the new cluster.",
            "",
            "Examples:",
            "  kvctl snapshot plan lists --node n1=x --node n2=y --node n3=z --out plan.json",
            "  kvctl snapshot plan lists --name friday --same-addresses --out plan.json"
        })
final class SnapshotPlanCommand extends KvctlCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "FOLDER_OR_LIST",
            description = "The lists of all parts that will be restored, or folders that have them.")
    private List<Path> places;

    @Option(names = "--name", paramLabel = "NAME", description = SnapshotParts.NAME_HELP)
    private @Nullable String wanted;

    @Option(
            names = "--node",
            paramLabel = "NODE=ADDRESSES",
            description =
                    "Where a member will run: n1=HOST for the ports 7400 to 7402, or n1=CLIENT,PEER,ADMIN. Repeat it for each member.")
    private List<String> nodes = List.of();

    @Option(
            names = "--same-addresses",
            description =
                    "The former cluster no longer runs: allow its addresses, and use them for the members without --node.")
    private boolean sameAddresses;

    @Option(names = "--unsafe", description = RestoreOptions.UNSAFE_HELP)
    private boolean unsafe;

    @Mixin
    private FenceOption fence;

    @Option(names = "--out", paramLabel = "FILE", required = true, description = NewFile.SECRET_HELP)
    private Path out;

    @Override
    protected ExitCode run() throws IOException {
        NewFile file = Objects.requireNonNull(NewFile.named(out, terminal()));
        SnapshotParts parts = SnapshotParts.read(
                places.stream().map(terminal().workingDirectory()::resolve).toList(), wanted);
        SortedMap<String, MemberAddresses> homes = homes(parts.common().getMembersList());
        parts.requireEnough(unsafe, this::say);
        RestorePlan plan = parts.plan(node -> Objects.requireNonNull(homes.get(node)), fence.above());
        file.writeSecret(CheckedJson.bytesOf(plan));
        if (options().json()) {
            printJson(json(plan, file, parts));
        } else {
            Table table = new Table("NODE", "PEERS", "COMMAND");
            plan.getMembersList()
                    .forEach(member -> table.row(member.getNode(), member.getPeerAddress(), command(member)));
            print(table);
        }
        say("wrote " + file + ", which restores " + parts.title() + " as cluster " + plan.getClusterId());
        say(RestoreOptions.SWITCHED_OFF);
        say(FenceOption.note(fence.above()));
        say("next: copy the plan to each machine, and run its command there as the user of the node. PART is the folder"
                + " of its part, and kvnode.yaml has 'join'" + (parts.common().getRequiresTls() ? " and 'tls'" : "")
                + ". Then start all nodes, and delete the plan");
        return ExitCode.OK;
    }

    private SortedMap<String, MemberAddresses> homes(List<SnapshotMember> members) {
        SortedMap<String, MemberAddresses> former = SnapshotNames.byNode();
        members.forEach(member -> former.put(member.getNode(), MemberAddresses.of(member)));
        SortedMap<String, MemberAddresses> homes = SnapshotNames.byNode();
        for (String option : nodes) {
            String[] sides = option.split("=", 2);
            String node = sides[0].strip();
            CommandFailure.require(
                    sides.length == 2 && former.containsKey(node),
                    "--node '" + option + "' is not NODE=ADDRESSES for one of the members "
                            + String.join(", ", former.keySet()));
            CommandFailure.require(
                    homes.put(node, MemberAddresses.parse(sides[1])) == null, "--node names " + node + " twice");
        }
        if (sameAddresses) {
            former.forEach(homes::putIfAbsent);
        } else {
            requireNew(homes, former);
        }
        Map<String, String> users = new HashMap<>();
        homes.forEach((node, home) -> home.all().forEach(address -> {
            String other = users.put(address, node);
            CommandFailure.require(other == null, address + " is given twice, for " + other + " and for " + node);
        }));
        return homes;
    }

    /** A rehearsal must never reach the cluster of which the snapshot was taken. */
    private static void requireNew(Map<String, MemberAddresses> homes, Map<String, MemberAddresses> former) {
        String otherwise = ". If the former cluster no longer runs, --same-addresses takes its addresses";
        List<String> homeless = former.keySet().stream()
                .filter(node -> !homes.containsKey(node))
                .toList();
        if (!homeless.isEmpty()) {
            throw CommandFailure.usage(
                    "no address is given for " + String.join(", ", homeless) + "; nothing was written",
                    homeless.stream()
                            .map(node -> "--node " + node + "=HOST")
                            .collect(Collectors.joining(" ", "add ", otherwise)));
        }
        Set<String> taken =
                former.values().stream().flatMap(home -> home.all().stream()).collect(Collectors.toSet());
        homes.forEach((node, home) -> home.all().stream()
                .filter(taken::contains)
                .forEach(address -> {
                    throw CommandFailure.usage(
                            address + ", which is given for " + node
                                    + ", is an address of the former cluster; nothing was written",
                            "choose another machine or other ports" + otherwise);
                }));
    }

    private String command(SnapshotMember member) {
        return "kvnode restore " + (member.getHasPart() ? "PART " : "") + "--node " + member.getNode() + " --plan "
                + ShellWord.of(String.valueOf(out.getFileName())) + " --config kvnode.yaml";
    }

    private JsonObject json(RestorePlan plan, NewFile file, SnapshotParts parts) {
        JsonObject json = new JsonObject();
        json.addProperty("file", file.toString());
        json.addProperty("name", plan.getSnapshotName());
        json.addProperty("id", plan.getSnapshotId());
        json.addProperty("clusterId", plan.getClusterId());
        json.add("members", Json.array(plan.getMembersList(), member -> {
            JsonObject each = new JsonObject();
            each.addProperty("node", member.getNode());
            each.addProperty("clientAddress", member.getClientAddress());
            each.addProperty("peerAddress", member.getPeerAddress());
            each.addProperty("adminAddress", member.getAdminAddress());
            each.addProperty("hasPart", member.getHasPart());
            each.addProperty("command", command(member));
            return each;
        }));
        json.add("incompleteBuckets", Json.strings(parts.incompleteBuckets()));
        return json;
    }
}
