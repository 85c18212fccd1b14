package dev.quorate.cli.user;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.NewToken;
import dev.quorate.proto.admin.v1.AddTokenRequest;
import dev.quorate.proto.admin.v1.AddTokenResponse;
import dev.quorate.proto.admin.v1.RevokeTokenRequest;
import dev.quorate.proto.admin.v1.RevokeTokenResponse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The two steps of a rotation. */
@Command(
        name = "token",
        description = "Give a user one more token and print it once, or revoke one.",
        footer = {
            "",
            "A user has up to 4 tokens. To change one without an outage: add a token, give it to the programs,"
                    + " then revoke the old one. That also ends its use on open connections.",
            "",
            "Examples:",
            "  kvctl user token shop --out new.token",
            "  kvctl user token shop --revoke 1"
        })
final class UserTokenCommand extends UserCommand {
    // Text, because the parser would repeat a token that is given instead of its number.
    @Option(names = "--revoke", paramLabel = "NUMBER", description = "End this token; 'kvctl user ls' has the numbers.")
    private @Nullable String revoked;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the token to this new file, with mode 0600. Nothing is overwritten.")
    private @Nullable Path out;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        String name = name();
        CommandFailure.require(
                revoked == null || revoked.matches("[1-9][0-9]{0,8}"),
                "--revoke takes the number of a token; see 'kvctl user ls'");
        CommandFailure.require(out == null || revoked == null, "--revoke makes no token: leave out --out");
        NewFile file = NewFile.named(out, terminal());
        try (AdminConnection admin = AdminConnection.of(options())) {
            existing(admin);
            if (revoked == null) {
                NewToken token = NewToken.draw();
                AddTokenRequest request = AddTokenRequest.newBuilder()
                        .setName(name)
                        .setSha256(token.sha256())
                        .build();
                AddTokenResponse added = change(admin, users -> users.addToken(request));
                deliver(admin, added.getRingVersion(), added.getUser(), token, file);
            } else {
                confirmation.ask(terminal(), "Token " + revoked + " of the user " + name + " stops working.");
                RevokeTokenRequest request = RevokeTokenRequest.newBuilder()
                        .setName(name)
                        .setNumber(Integer.parseInt(revoked))
                        .build();
                RevokeTokenResponse ended = change(admin, users -> users.revokeToken(request));
                finish(admin, ended.getRingVersion(), ended.getUser(), null);
            }
        }
        return ExitCode.OK;
    }
}
