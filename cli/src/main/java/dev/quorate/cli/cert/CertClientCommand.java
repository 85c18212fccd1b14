package dev.quorate.cli.cert;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.PemException;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.NewFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Issues the certificate of a user, for programs that prefer one to a token. */
@Command(
        name = "client",
        description = "Print a certificate and its private key for a user.",
        footer = {
            "",
            "It has the rights of that user, until kvctl user rm; then those of anonymous, if any.",
            "",
            "Example:",
            "  kvctl cert client shop --ca ca.pem --out shop.pem"
        })
final class CertClientCommand extends CertCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "As in kvctl user add.")
    private String user;

    @Option(
            names = "--valid",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long it is valid. Default: 365d.")
    private Duration valid = Duration.ofDays(365);

    @Option(names = "--out", paramLabel = "FILE", description = NewFile.SECRET_HELP)
    private @Nullable Path out;

    @Override
    protected ExitCode run() {
        CommandFailure.require(
                user.matches("[A-Za-z0-9._@-]{1,64}") && !user.startsWith("qt_"),
                "a user's name has 1 to 64 of the characters A-Z a-z 0-9 . _ @ -, and is no token");
        Authority authority = readWithKey(authorityFile());
        try {
            authority.requireUnexpired(authorityFile().toString(), Instant.now());
        } catch (PemException expired) {
            throw CommandFailure.usage(String.valueOf(expired.getMessage()));
        }
        Credential credential = authority.issueClient(user, Instant.now(), valid);
        deliverSecret(credential.pem(), out);
        say("issued " + describe(credential.certificate()));
        if (authority.issuer().getNotAfter().toInstant().isBefore(credential.end())) {
            say("warning: it ends earlier, with its CA " + describe(authority.issuer()));
        }
        return ExitCode.OK;
    }
}
