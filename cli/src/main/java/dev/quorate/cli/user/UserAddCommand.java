package dev.quorate.cli.user;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.NewToken;
import dev.quorate.proto.admin.v1.CreateUserRequest;
import dev.quorate.proto.admin.v1.CreateUserResponse;
import dev.quorate.proto.admin.v1.User;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints only the token on standard output, so that it can go straight into a file. */
@Command(
        name = "add",
        description = "Add a user, and print its token once.",
        footer = {
            "",
            RightOptions.KEYS,
            "",
            "Examples:",
            "  kvctl user add shop --write carts --read prices --out shop.token",
            "  kvctl user add alice --admin"
        })
final class UserAddCommand extends UserCommand {
    @Mixin
    private RightOptions granted;

    @Option(names = "--admin", description = "Allow everything, also on the administration port.")
    private boolean isAdmin;

    @Option(names = "--no-token", description = "For a user that has a certificate: kvctl cert client NAME.")
    private boolean noToken;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the token to this new file, with mode 0600. Nothing is overwritten.")
    private @Nullable Path out;

    @Override
    protected ExitCode run() throws InterruptedException {
        User.Builder user = User.newBuilder().setName(name()).setAdmin(isAdmin).addAllRights(granted.rights());
        NewToken token = noToken || name().equals(ANONYMOUS) ? null : NewToken.draw();
        CommandFailure.require(out == null || token != null, "this user gets no token: leave out --out");
        NewFile file = NewFile.named(out, terminal());
        if (token != null) {
            user.addTokensBuilder().setSha256(token.sha256());
        }
        CreateUserRequest request = CreateUserRequest.newBuilder().setUser(user).build();
        try (AdminConnection admin = AdminConnection.of(options())) {
            Optional<User> anonymous = list(admin).stream()
                    .filter(each -> each.getName().equals(ANONYMOUS))
                    .findFirst();
            CreateUserResponse created = change(admin, users -> users.createUser(request));
            deliver(admin, created.getRingVersion(), created.getUser(), token, file);
            warnOf(user.getRightsList(), admin.topology());
            if (!isAdmin && user.getRightsCount() == 0) {
                say("the user has no right yet: kvctl user set " + name() + " --read BUCKET");
            }
            anonymous.ifPresent(open -> say("requests without credentials are still served, with the rights: "
                    + UserText.rights(open) + ". To end that: kvctl user rm anonymous"));
        }
        return ExitCode.OK;
    }
}
