package dev.quorate.cli.user;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.UpdateUserRequest;
import dev.quorate.proto.admin.v1.UpdateUserResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Grants and revokes in one change of the ring. */
@Command(
        name = "set",
        description = "Grant or revoke rights of a user; the others stay as they are.",
        footer = {
            "",
            RightOptions.KEYS + " A right replaces one for the same KEYS, so --read also takes away writing.",
            "",
            "Examples:",
            "  kvctl user set shop --write prices",
            "  kvctl user set shop --revoke carts --write carts/eu-"
        })
final class UserSetCommand extends UserCommand {
    @Mixin
    private RightOptions granted;

    @Option(names = "--revoke", paramLabel = "KEYS", description = "Remove the right for exactly these keys.")
    private List<String> revoked = new ArrayList<>();

    @Option(names = "--admin", negatable = true, description = "Allow everything, or no longer.")
    private @Nullable Boolean isAdmin;

    @Override
    protected ExitCode run() throws InterruptedException {
        UpdateUserRequest.Builder request =
                UpdateUserRequest.newBuilder().setName(name()).addAllGrantedRights(granted.rights());
        revoked.forEach(keys -> request.addRevokedRights(RightOptions.right(keys, false)));
        if (isAdmin != null) {
            request.setAdmin(isAdmin);
        } else if (request.getGrantedRightsCount() + revoked.size() == 0) {
            throw CommandFailure.usage(
                    "no right is named; nothing was changed", "see the options: kvctl user set --help");
        }
        try (AdminConnection admin = AdminConnection.of(options())) {
            existing(admin);
            UpdateUserResponse updated = change(admin, users -> users.updateUser(request.build()));
            finish(admin, updated.getRingVersion(), updated.getUser(), null);
            warnOf(request.getGrantedRightsList(), admin.topology());
            if (isAdmin == null && updated.getUser().getAdmin()) {
                say("warning: " + name() + " is an admin, and may do everything. To limit it to its rights: kvctl user"
                        + " set " + name() + " --no-admin");
            }
        }
        return ExitCode.OK;
    }
}
