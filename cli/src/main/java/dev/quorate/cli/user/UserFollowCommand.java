package dev.quorate.cli.user;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.link.LinkReport;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.FollowUsersRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs in the cluster that takes the users: no cluster can change the ring of another. */
@Command(
        name = "follow",
        description = "Keep the users, rights and tokens of this cluster equal to those of a linked one.",
        footer = {
            "",
            "From then on, change users in the other cluster, whose admins are admins here too. Each cluster keeps its own user anonymous."
                    + " Following ends with --stop or when the link is removed, and the users stay.",
            "",
            "Example, in west:",
            "  kvctl user follow east"
        })
final class UserFollowCommand extends KvctlCommand {
    private static final long PAUSE_MILLIS = 100;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LINK",
            description = "The link to the cluster that manages the users.")
    private String link = "";

    @Option(
            names = "--replace",
            description = "Confirm the loss of users, rights and tokens that only this cluster has.")
    private boolean replace;

    @Option(names = "--stop", description = "Manage the users in this cluster again.")
    private boolean stop;

    @Override
    protected ExitCode run() throws InterruptedException {
        CommandFailure.require(stop == link.isEmpty(), "name either a link or --stop; nothing was changed");
        FollowUsersRequest request = FollowUsersRequest.newBuilder()
                .setName(link)
                .setReplace(replace)
                .build();
        try (AdminConnection admin = AdminConnection.of(options())) {
            if (!stop) {
                awaitLink(admin);
            }
            long ringVersion = admin.change(
                            stubs -> stubs.links().followUsers(request),
                            "see 'kvctl link status'; the command is safe to repeat")
                    .getRingVersion();
            say(
                    stop
                            ? "this cluster keeps its users, and manages them itself"
                            : "this cluster has the users of " + link + ", and follows their changes");
            if (options().json()) {
                JsonObject json = new JsonObject();
                json.addProperty("follows", link);
                json.addProperty("ringVersion", ringVersion);
                printJson(json);
            }
        }
        return ExitCode.OK;
    }

    /** A link that was just added needs a moment. If it stays down, the node refuses the change and says why. */
    private void awaitLink(AdminConnection admin) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + options().timeout().toNanos();
        while (System.nanoTime() - deadlineNanos < 0
                && LinkReport.of(admin).links().stream()
                        .anyMatch(each -> each.name().equals(link) && !each.connected())) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }
}
