package dev.quorate.cli.link;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.RemoveLinkResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes one side of a link. */
@Command(
        name = "remove",
        description = "End a link. Both clusters keep their data; keys that still wait are not sent.",
        footer = {"", "Run it in both clusters. To send all keys first: kvctl link wait NAME"})
final class LinkRemoveCommand extends KvctlCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the link, for example west.")
    private String name;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() {
        confirmation.ask(terminal(), "The link " + name + " ends, and the keys that wait for it are not sent.");
        RemoveLinkResponse removed = AdminConnection.once(options(), admin -> LinkChanges.remove(admin, name));
        say("link " + name + " removed; if " + name + " still has a link to this cluster, remove it there");
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.addProperty("ringVersion", removed.getRingVersion());
            printJson(json);
        }
        return ExitCode.OK;
    }
}
