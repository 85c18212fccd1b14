package dev.quorate.cli.user;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.User;
import java.util.List;
import picocli.CommandLine.Command;

/** The users that one node knows. */
@Command(
        name = "ls",
        description = "List the users, their rights, and the numbers and dates of their tokens.",
        footer = {"", "Example:", "  kvctl user ls"})
final class UserLsCommand extends KvctlCommand {
    @Override
    protected ExitCode run() {
        List<User> users;
        try (AdminConnection admin = AdminConnection.of(options())) {
            users = UserCommand.list(admin);
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.add("users", Json.array(users, UserText::json));
            printJson(json);
        } else {
            print(UserText.table(users));
        }
        return ExitCode.OK;
    }
}
