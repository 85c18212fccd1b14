package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.proto.admin.v1.GetHotKeysRequest;
import dev.quorate.proto.admin.v1.GetHotKeysResponse;
import dev.quorate.proto.admin.v1.GetHotKeysResponse.Entry;
import dev.quorate.proto.admin.v1.GetHotKeysResponse.LargeGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Adds up the samples of all nodes. */
@Command(
        name = "hot",
        description = "Show the busiest keys, partitions and slots of the last minute, and the largest partitions.",
        footer = {
            "",
            "The rates are estimates: under load, each node keeps about 2500 of the operations that clients send to it. So a key is"
                    + " found if it has about 0.3 %% of a node's operations. Scans do not count. Exits with 5 if a node does not answer.",
            "",
            "A partition is the keys with one partition key, in a bucket that has a separator. The output calls it a group. Each page of a query counts for its partition and its slot. RECORDS includes deleted and expired keys until they are collected.",
            "",
            "A partition of an index is a group too. Its writes are the entries that were added. It is named by a key that it lists, whose value shows its fields."
        })
public final class KeyHotCommand extends KvctlCommand {
    private static final int MOST = 100;

    @Option(
            names = "--limit",
            paramLabel = "NUMBER",
            description = "Keys to show, and as many partitions and slots. Default: ${DEFAULT-VALUE}.")
    private int limit = 10;

    /** Per second. */
    private record Rate(Entry entry, double gets, double writes, double queries) {
        Rate plus(Rate other) {
            return new Rate(
                    entry.getExampleKey().isEmpty() ? other.entry : entry,
                    gets + other.gets,
                    writes + other.writes,
                    queries + other.queries);
        }

        double all() {
            return gets + writes + queries;
        }
    }

    private record Subject(int slot, String bucket, ByteString key) {}

    @Override
    protected ExitCode run() {
        if (limit < 1 || limit > MOST) {
            throw CommandFailure.usage("--limit must be 1 to " + MOST + ", not " + limit);
        }
        List<GetHotKeysResponse> reports = new ArrayList<>();
        List<AdminConnection.Silent> silent = AdminConnection.once(
                options(),
                admin -> admin.askAll(
                        stubs -> stubs.monitoring().getHotKeys(GetHotKeysRequest.getDefaultInstance()),
                        (node, report) -> reports.add(report)));
        double all = reports.stream()
                .mapToDouble(report -> report.getOperations() / seconds(report))
                .sum();
        List<Rate> keys = busiest(reports, GetHotKeysResponse::getKeysList);
        List<Rate> slots = busiest(reports, GetHotKeysResponse::getSlotsList);
        List<Rate> groups = busiest(reports, GetHotKeysResponse::getGroupsList);
        List<LargeGroup> large = largest(reports);
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("operationsPerSecond", all);
            json.add(
                    "keys",
                    Json.array(keys, rate -> json(new Key(rate.entry.getKey()).json(rate.entry.getBucket()), rate)));
            json.add("slots", Json.array(slots, rate -> json(new JsonObject(), rate)));
            json.add("groups", Json.array(groups, KeyHotCommand::groupJson));
            json.add("largeGroups", Json.array(large, KeyHotCommand::json));
            json.add("silent", Json.array(silent, node -> Json.problem(node.node(), node.problem())));
            printJson(json);
        } else {
            printTables(keys, groups, slots, all);
            printLarge(large, !slots.isEmpty());
        }
        silent.forEach(node -> say(node.node() + " is not counted: " + node.problem()));
        return silent.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    private static double seconds(GetHotKeysResponse report) {
        return Math.max(1, Durations.toSecondsAsDouble(report.getPeriod()));
    }

    private List<Rate> busiest(List<GetHotKeysResponse> reports, Function<GetHotKeysResponse, List<Entry>> entries) {
        Map<Subject, Rate> rates = new LinkedHashMap<>();
        for (GetHotKeysResponse report : reports) {
            for (Entry entry : entries.apply(report)) {
                rates.merge(
                        new Subject(entry.getSlot(), entry.getBucket(), entry.getKey()),
                        new Rate(
                                entry,
                                entry.getGets() / seconds(report),
                                entry.getWrites() / seconds(report),
                                entry.getQueries() / seconds(report)),
                        Rate::plus);
            }
        }
        return rates.values().stream()
                .sorted(Comparator.comparingDouble(Rate::all).reversed())
                .limit(limit)
                .toList();
    }

    /** Each owner reports its own replica, and the largest counts. */
    private List<LargeGroup> largest(List<GetHotKeysResponse> reports) {
        Set<LargeGroup> listed = new HashSet<>();
        return reports.stream()
                .flatMap(report -> report.getLargeGroupsList().stream())
                .sorted(Comparator.comparingLong(LargeGroup::getRecords).reversed())
                .filter(group -> listed.add(
                        group.toBuilder().clearRecords().clearExampleKey().build()))
                .limit(limit)
                .toList();
    }

    private void printLarge(List<LargeGroup> large, boolean belowTable) {
        if (!large.isEmpty()) {
            Table table = new Table("BUCKET", "RECORDS", "LARGE GROUP");
            large.forEach(group -> table.row(
                    group.getBucket(),
                    String.format(Locale.ROOT, "%,d", group.getRecords()),
                    groupCell(group.getPrefix(), group.getIndex(), group.getExampleKey())));
            print((belowTable ? "\n" : "") + table);
        }
    }

    private void printTables(List<Rate> keys, List<Rate> groups, List<Rate> slots, double all) {
        if (keys.isEmpty()) {
            say(
                    all == 0
                            ? "no gets or writes in the last minute"
                            : "no key stands out among " + number(all) + " operations a second");
        } else {
            Table table = new Table("BUCKET", "GETS/S", "WRITES/S", "SHARE", "SLOT", "OWNERS", "KEY");
            for (Rate rate : keys) {
                table.row(
                        rate.entry.getBucket(),
                        number(rate.gets),
                        number(rate.writes),
                        share(rate, all),
                        rate.entry.getSlot(),
                        owners(rate),
                        ValueText.cell(rate.entry.getKey()));
            }
            print(table + "\n");
        }
        if (!groups.isEmpty()) {
            Table table = new Table("BUCKET", "GETS/S", "WRITES/S", "QUERIES/S", "SHARE", "SLOT", "OWNERS", "GROUP");
            groups.forEach(rate -> table.row(
                    rate.entry.getBucket(),
                    number(rate.gets),
                    number(rate.writes),
                    number(rate.queries),
                    share(rate, all),
                    rate.entry.getSlot(),
                    owners(rate),
                    groupCell(rate.entry.getKey(), rate.entry.getIndex(), rate.entry.getExampleKey())));
            print(table + "\n");
        }
        if (!slots.isEmpty()) {
            Table table = new Table("SLOT", "GETS/S", "WRITES/S", "SHARE", "OWNERS", "QUERIES/S").optional("QUERIES/S");
            slots.forEach(rate -> table.row(
                    rate.entry.getSlot(),
                    number(rate.gets),
                    number(rate.writes),
                    share(rate, all),
                    owners(rate),
                    rate.queries == 0 ? "-" : number(rate.queries)));
            print(table);
        }
    }

    private static String groupCell(ByteString prefix, String index, ByteString exampleKey) {
        if (index.isEmpty()) {
            return ValueText.cell(prefix);
        }
        return "index " + index
                + (exampleKey.isEmpty()
                        ? ", " + ValueText.cell(prefix)
                        : ", with the key " + ValueText.cell(exampleKey));
    }

    private static JsonObject groupJson(Rate rate) {
        Entry group = rate.entry;
        return json(groupJson(group.getBucket(), group.getKey(), group.getIndex(), group.getExampleKey()), rate);
    }

    private static JsonObject groupJson(String bucket, ByteString prefix, String index, ByteString exampleKey) {
        JsonObject json = new Key(prefix).json(bucket);
        if (!index.isEmpty()) {
            json.addProperty("index", index);
        }
        if (!exampleKey.isEmpty()) {
            json.add("example", new Key(exampleKey).json(bucket));
        }
        return json;
    }

    private static String number(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.2f" : "%,.0f", perSecond);
    }

    private static String share(Rate rate, double all) {
        return String.format(Locale.ROOT, "%.1f%%", 100 * rate.all() / all);
    }

    private static String owners(Rate rate) {
        return String.join(",", rate.entry.getOwnersList());
    }

    private static JsonObject json(JsonObject subject, Rate rate) {
        subject.addProperty("slot", rate.entry.getSlot());
        subject.add("owners", Json.strings(rate.entry.getOwnersList()));
        subject.addProperty("getsPerSecond", rate.gets);
        subject.addProperty("writesPerSecond", rate.writes);
        subject.addProperty("queriesPerSecond", rate.queries);
        return subject;
    }

    private static JsonObject json(LargeGroup group) {
        JsonObject json = groupJson(group.getBucket(), group.getPrefix(), group.getIndex(), group.getExampleKey());
        json.addProperty("records", group.getRecords());
        return json;
    }
}
