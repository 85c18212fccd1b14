package dev.quorate.cli.repair;

import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.proto.admin.v1.ListRescuedWritesRequest;
import dev.quorate.proto.admin.v1.ListRescuedWritesResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.RescueSelection;
import dev.quorate.proto.admin.v1.RescueServiceGrpc.RescueServiceBlockingStub;
import dev.quorate.proto.admin.v1.RescuedKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;

/** Prints each page as it arrives, since a long outage can leave millions of writes. */
@Command(
        name = "ls",
        description = "List the rescued writes that their owners lack.",
        footer = {
            "",
            "Each line has the node, the bucket, its type, the key, the time of the write and the values, separated by tabs. A line without a value is a delete, or a removal from a set."
                    + " A counter has the sum of the increments that its owners may lack. With -o json, each line is an object. Exits with 5 if a node does not answer.",
            "",
            "Examples:",
            "  kvctl rescue ls",
            "  kvctl rescue ls orders -o json"
        })
final class RescueLsCommand extends RescueCommand<ListRescuedWritesResponse> {
    private long keys;

    @Override
    void finish(AdminConnection admin) {
        say(Quantities.count(keys, "key") + " with rescued writes");
    }

    @Override
    ListRescuedWritesResponse call(RescueServiceBlockingStub service, RescueSelection selection) {
        return service.listRescuedWrites(
                ListRescuedWritesRequest.newBuilder().setSelection(selection).build());
    }

    @Override
    PageEnd take(Member node, ListRescuedWritesResponse page) {
        page.getKeysList()
                .forEach(key -> printLine(options().json() ? json(node, key).toString() : line(node, key)));
        keys += page.getKeysCount();
        return new PageEnd(page.getNextPageToken(), page.getProblem());
    }

    private static String line(Member node, RescuedKey key) {
        List<String> cells = new ArrayList<>(List.of(
                node.getId(), key.getBucket(), key.getType(), ValueText.whole(key.getKey()), time(key.getWriteTime())));
        key.getValuesList().forEach(value -> cells.add(ValueText.whole(value.getValue())));
        return String.join("\t", cells);
    }

    private static JsonObject json(Member node, RescuedKey key) {
        JsonObject json = new JsonObject();
        json.addProperty("node", node.getId());
        json.addProperty("bucket", key.getBucket());
        json.addProperty("type", key.getType());
        if (key.getKey().isValidUtf8()) {
            json.addProperty("key", key.getKey().toStringUtf8());
        }
        json.addProperty(
                "keyBase64", Base64.getEncoder().encodeToString(key.getKey().toByteArray()));
        json.addProperty("writeTime", time(key.getWriteTime()));
        json.add("values", Json.array(key.getValuesList(), RescueLsCommand::json));
        return json;
    }

    private static JsonObject json(RescuedKey.Value value) {
        JsonObject json = new JsonObject();
        ValueText.addTo(json, value.getValue());
        if (value.hasExpireTime()) {
            json.addProperty("expireTime", time(value.getExpireTime()));
        }
        return json;
    }

    private static String time(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds()).toString();
    }
}
