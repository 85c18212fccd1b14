package dev.quorate.cli.cert;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.NewFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints what clients need to recognise the cluster. */
@Command(
        name = "show",
        description = "Print the certificates of the CA without its key, for clients and linked clusters.",
        footer = {"", "Example:", "  kvctl cert show --ca ca.pem --out ca.crt"})
final class CertShowCommand extends CertCommand {
    @Option(names = "--out", paramLabel = "FILE", description = "Write them to this new file. Nothing is overwritten.")
    private @Nullable Path out;

    @Override
    protected ExitCode run() {
        Authority authority = read(authorityFile());
        NewFile file = NewFile.named(out, terminal());
        if (file == null) {
            printPem(authority.publicPem());
        } else {
            file.writePublic(authority.publicPem());
            wrote(file);
        }
        authority.trusted().forEach(certificate -> say(describe(certificate)));
        return ExitCode.OK;
    }
}
