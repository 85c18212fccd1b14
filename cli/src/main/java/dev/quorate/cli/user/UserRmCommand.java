package dev.quorate.cli.user;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.admin.v1.DeleteUserRequest;
import dev.quorate.proto.admin.v1.User;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the rights that the user had, so that a mistake can be undone. */
@Command(
        name = "rm",
        description = "Remove a user with its tokens. Its keys stay.",
        footer = {
            "",
            "Without 'anonymous', requests without credentials are refused; 'kvctl cluster status' lists the"
                    + " clients that still send such. The last admin stays, unless the nodes have a CA that"
                    + " issues admin certificates.",
            "",
            "Examples:",
            "  kvctl user rm shop",
            "  kvctl user rm anonymous"
        })
final class UserRmCommand extends UserCommand {
    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        DeleteUserRequest request =
                DeleteUserRequest.newBuilder().setName(name()).build();
        try (AdminConnection admin = AdminConnection.of(options())) {
            User user = existing(admin);
            // The user anonymous has no tokens, so adding it again restores all of it.
            if (!name().equals(ANONYMOUS)) {
                confirmation.ask(terminal(), "The user " + name() + " is removed, and its tokens stop working.");
            }
            long ringVersion = change(admin, users -> users.deleteUser(request)).getRingVersion();
            say("user " + name() + " removed; its rights were: " + UserText.rights(user));
            List<String> behind = awaitNodes(admin, ringVersion);
            if (options().json()) {
                JsonObject json = UserText.json(user);
                json.add("unconfirmedNodes", Json.strings(behind));
                printJson(json);
            }
        }
        return ExitCode.OK;
    }
}
