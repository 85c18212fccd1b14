package dev.quorate.cli.cert;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.terminal.ExitCode;
import picocli.CommandLine.Command;

/** Prints what clients need to recognise the cluster. */
@Command(
        name = "show",
        description = "Print the certificates of the authority without its key, for clients and linked clusters.",
        footer = {"", "Example:", "  kvctl cert show --ca ca.pem > ca.crt"})
final class CertShowCommand extends CertCommand {
    @Override
    protected ExitCode run() {
        Authority authority = read(authorityFile());
        printPem(authority.publicPem());
        authority.trusted().forEach(certificate -> say(describe(certificate)));
        return ExitCode.OK;
    }
}
