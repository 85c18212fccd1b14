package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectKeyResponse.Replica;
import dev.quorate.proto.kv.v1.Sibling;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** What every replica holds for a key, side by side: answers "why do I see this value?". */
@Command(
        name = "inspect",
        description = "Show what each replica of a key holds.",
        footer = {
            "",
            "STATE is current, behind (another replica has a newer write), absent (the node has nothing"
                    + " for the key) or 'stands in' (a fallback that stores the write as a hint). KEPT FOR names"
                    + " the owners that missed the write."
        })
public final class KeyInspectCommand extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String argument;

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        InspectKeyRequest request = InspectKeyRequest.newBuilder()
                .setBucket(bucket())
                .setKey(key.bytes())
                .build();
        InspectKeyResponse response = AdminConnection.once(
                options(), admin -> admin.call(stubs -> stubs.inspect().inspectKey(request)));
        if (options().json()) {
            JsonObject json = key.json(bucket());
            json.addProperty("slot", response.getSlot());
            if (response.getValuesCutTo() > 0) {
                json.addProperty("valuesCutTo", response.getValuesCutTo());
            }
            json.add("replicas", Json.array(response.getReplicasList(), KeyInspectCommand::json));
            printJson(json);
            sayRemarks(response);
            return ExitCode.OK;
        }
        Table table = new Table("NODE", "STATE", "KEPT FOR", "VALUE", "VERSION", Siblings.EXPIRES, "CONTEXT")
                .optional(Siblings.EXPIRES);
        for (Replica replica : response.getReplicasList()) {
            List<Sibling> siblings = Siblings.ordered(replica.getSiblingsList());
            String context = String.join(" ", replica.getContextList());
            if (siblings.isEmpty()) {
                table.row(
                        replica.getNode(),
                        state(replica),
                        keptFor(replica),
                        "-",
                        "-",
                        "-",
                        context.isEmpty() ? "-" : context);
            }
            for (int i = 0; i < siblings.size(); i++) {
                Sibling sibling = siblings.get(i);
                table.row(
                        i == 0 ? replica.getNode() : "",
                        i == 0 ? state(replica) : "",
                        i == 0 ? keptFor(replica) : "",
                        Siblings.cell(sibling),
                        sibling.getVersionId(),
                        Siblings.expires(sibling),
                        i == 0 ? context : "");
            }
        }
        print(table);
        sayRemarks(response);
        return ExitCode.OK;
    }

    private void sayRemarks(InspectKeyResponse response) {
        for (Replica replica : response.getReplicasList()) {
            if (replica.hasIntent()) {
                InspectKeyResponse.Intent intent = replica.getIntent();
                say(replica.getNode() + " has the key locked for a " + intent.getChange()
                        + " by a transaction that began at " + Siblings.text(intent.getStartTime())
                        + ". The next request for the key ends that transaction, if a majority of its record's owners answers: "
                        + String.join(", ", intent.getRecordOwnersList()));
            }
            if (replica.getError().equals("CORRUPT")) {
                say(replica.getNode()
                        + " has a damaged record, and fetches it from the other owners. Without another replica, the key fails until 'kvctl repair accept-loss "
                        + replica.getNode() + "' gives it up");
            }
        }
        if (response.getValuesCutTo() > 0) {
            say("longer values are cut to " + response.getValuesCutTo()
                    + " bytes, since the values of all replicas do not fit into one answer; kvctl get prints them"
                    + " in full");
        }
    }

    private static String keptFor(Replica replica) {
        return replica.getHintedForCount() == 0 ? "-" : String.join(",", replica.getHintedForList());
    }

    private static String state(Replica replica) {
        if (!replica.getError().isEmpty()) {
            return "no answer: " + replica.getError();
        }
        if (replica.getBehind()) {
            return "behind";
        }
        String state = replica.getPresent() ? "current" : "absent";
        return replica.getOwner() ? state : "stands in";
    }

    private static JsonObject json(Replica replica) {
        JsonObject json = new JsonObject();
        json.addProperty("node", replica.getNode());
        json.addProperty("answered", replica.getError().isEmpty());
        json.addProperty("error", replica.getError());
        json.addProperty("present", replica.getPresent());
        json.addProperty("behind", replica.getBehind());
        json.addProperty("owner", replica.getOwner());
        json.add("hintedFor", Json.strings(replica.getHintedForList()));
        json.add("siblings", Json.array(Siblings.ordered(replica.getSiblingsList()), Siblings::json));
        json.add("context", Json.strings(replica.getContextList()));
        if (replica.hasIntent()) {
            JsonObject intent = new JsonObject();
            intent.addProperty("change", replica.getIntent().getChange());
            intent.addProperty("started", Siblings.text(replica.getIntent().getStartTime()));
            intent.addProperty("record", replica.getIntent().getRecord());
            intent.add("recordOwners", Json.strings(replica.getIntent().getRecordOwnersList()));
            json.add("intent", intent);
        }
        return json;
    }
}
