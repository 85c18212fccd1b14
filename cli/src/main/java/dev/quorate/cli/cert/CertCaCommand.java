package dev.quorate.cli.cert;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.NotSyncedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates an authority, or replaces one in two steps. */
@Command(
        name = "ca",
        description = "Print a new certificate authority (CA) with its private key, or replace one.",
        footer = {
            "",
            "Everyone who can read the file can run a node and administer the cluster.",
            "",
            "Example:",
            "  kvctl cert ca --out ca.pem"
        })
final class CertCaCommand extends CertCommand {
    @Option(
            names = "--add-to",
            paramLabel = "FILE",
            description = "Add a new CA to this file. It issues from now on; the old ones stay trusted.")
    private @Nullable Path addTo;

    @Option(
            names = "--remove-old",
            paramLabel = "FILE",
            description = "Keep only the CA that issues, once all nodes and clients have it.")
    private @Nullable Path removeOld;

    @Option(names = "--out", paramLabel = "FILE", description = NewFile.SECRET_HELP)
    private @Nullable Path out;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() {
        CommandFailure.require(
                addTo == null || removeOld == null,
                "--add-to and --remove-old are two steps: copy the file to all nodes between them");
        CommandFailure.require(
                out == null || addTo == null && removeOld == null,
                "--add-to and --remove-old change their own file: leave out --out");
        if (addTo != null) {
            Path file = terminal().workingDirectory().resolve(addTo);
            Authority both = Authority.create(Instant.now()).before(readWithKey(file));
            replace(file, both);
            say("added " + describe(both.issuer()));
            say("next: copy " + addTo + " to all nodes, and give clients the output of kvctl cert show."
                    + " Then: kvctl cert ca --remove-old " + addTo);
        } else if (removeOld != null) {
            Path file = terminal().workingDirectory().resolve(removeOld);
            Authority all = readWithKey(file);
            if (all.trusted().size() > 1) {
                confirmation.ask(
                        terminal(),
                        "The old CAs leave " + removeOld
                                + ". Nodes with that file refuse the certificates that they issued.");
            }
            replace(file, all.withoutOthers());
            all.trusted().stream()
                    .filter(certificate -> !certificate.equals(all.issuer()))
                    .forEach(certificate -> say("removed " + describe(certificate)));
            say("kept " + describe(all.issuer()));
            say("next: copy " + removeOld
                    + " to all nodes, and give clients and linked clusters the output of kvctl cert show again");
        } else {
            deliverSecret(Authority.create(Instant.now()).pem(), out);
        }
        return ExitCode.OK;
    }

    /** In one step, since a node may read the file at any time; with its owner and mode, since the node must still be able to. */
    private static void replace(Path file, Authority authority) {
        try {
            DurableFiles.replaceKeepingAccess(file, authority.pem().getBytes(StandardCharsets.UTF_8));
        } catch (NotSyncedException notSynced) {
            throw FileErrors.notSynced(notSynced);
        } catch (IOException failed) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot replace " + file + " (" + failed + "); it is unchanged",
                    "run this as its owner, in a folder that you may write to",
                    failed);
        }
    }
}
