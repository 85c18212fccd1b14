package dev.quorate.cli.user;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.NewToken;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.cli.terminal.WidePrefix;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc.UserServiceBlockingStub;
import dev.quorate.proto.kv.v1.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** A command that changes one user. It ends when the reachable nodes have the change, so that the next command of a script can rely on it. */
abstract class UserCommand extends KvctlCommand {
    static final String ANONYMOUS = "anonymous";

    private static final long POLL_MILLIS = 20;

    @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
    private String name;

    final String name() {
        // The argument is not repeated: it may be a token.
        CommandFailure.require(
                name.matches("[A-Za-z0-9._@-]{1,64}") && !name.startsWith("qt_"),
                "a user's name must be 1 to 64 of A-Z a-z 0-9 . _ @ -, and not begin with qt_");
        return name;
    }

    static List<User> list(AdminConnection admin) {
        return admin.call(Stubs::listUsers).getUsersList();
    }

    final User existing(AdminConnection admin) {
        return list(admin).stream()
                .filter(user -> user.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no user " + name + "; nothing was changed",
                        "list the users: kvctl user ls"));
    }

    static <T> T change(AdminConnection admin, Function<UserServiceBlockingStub, T> call) {
        return admin.change(
                node -> call.apply(node.users()),
                "see 'kvctl user ls', and revoke a token that was not shown. A change needs a majority of the voters:"
                        + " see 'kvctl cluster status'");
    }

    /** Returns the nodes that have not confirmed the ring within the timeout, and warns of them. */
    final List<String> awaitNodes(AdminConnection admin, long ringVersion) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + options().timeout().toNanos();
        List<String> behind = new ArrayList<>();
        for (Topology.Node node : admin.topology().getNodesList()) {
            if (!node.getReachable() || !adopts(admin, node, ringVersion, deadlineNanos)) {
                behind.add(node.getId());
            }
        }
        if (!behind.isEmpty()) {
            say("warning: " + String.join(", ", behind) + " did not confirm the change. A node that runs while it is"
                    + " cut off uses the former users and tokens until it reaches the others");
        }
        return behind;
    }

    private static boolean adopts(AdminConnection admin, Topology.Node node, long ringVersion, long deadlineNanos)
            throws InterruptedException {
        try {
            while (admin.callAt(node.getAdminAddress(), Stubs::listUsers).getRingVersion() < ringVersion) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    return false;
                }
                Thread.sleep(POLL_MILLIS);
            }
            return true;
        } catch (CommandFailure failure) {
            // The change has taken this command's own right, so the node has it.
            return failure.exitCode() == ExitCode.DENIED;
        }
    }

    /** As {@link #finish}, but a new token goes into the file if there is one. */
    final void deliver(
            AdminConnection admin, long ringVersion, User user, @Nullable NewToken token, @Nullable NewFile file)
            throws InterruptedException {
        if (token != null && file != null) {
            file.writeSecret(token.text() + "\n");
            say("wrote the token to " + file);
        }
        finish(admin, ringVersion, user, file == null ? token : null);
    }

    /** @param token shown instead of the table; null if there is no new one */
    final void finish(AdminConnection admin, long ringVersion, User user, @Nullable NewToken token)
            throws InterruptedException {
        if (token != null) {
            protectOutput();
        }
        if (options().json()) {
            JsonObject json = UserText.json(user);
            if (token != null) {
                json.addProperty("token", token.text());
            }
            json.add("unconfirmedNodes", Json.strings(awaitNodes(admin, ringVersion)));
            printJson(json);
            return;
        }
        if (token == null) {
            print(UserText.table(List.of(user)));
        } else {
            printLine(token.text());
            terminal().out().flush();
            say(
                    "this token is shown once. Use it: KVCTL_TOKEN=... kvctl get ..., or see docs/operate/security.md for programs");
        }
        awaitNodes(admin, ringVersion);
    }

    /** Such rights are valid, but more often they are mistakes. */
    final void warnOf(List<Right> rights, Topology topology) {
        for (Right right : rights) {
            if (!right.getBucket().equals("*")
                    && topology.getBucketsList().stream()
                            .noneMatch(bucket -> bucket.getName().equals(right.getBucket()))) {
                say("warning: there is no bucket " + right.getBucket() + "; the right holds once it is created");
            }
            if (right.getPrefix().toStringUtf8().endsWith("*")) {
                say("warning: a prefix is no pattern: " + UserText.keys(right) + " is for keys that have the * too");
            }
            WidePrefix.find(right.getPrefix(), topology, bucket -> WideRights.covers(right, bucket))
                    .forEach(wide -> say(wide.warning("run: " + narrowing(right, wide))));
        }
    }

    private String narrowing(Right right, WidePrefix wide) {
        return options()
                .inSameCluster("kvctl user set " + name + " --revoke " + ShellWord.of(UserText.keys(right))
                        + (right.getWrite() ? " --write " : " --read ")
                        + ShellWord.of(right.getBucket() + "/" + wide.narrowed()));
    }
}
