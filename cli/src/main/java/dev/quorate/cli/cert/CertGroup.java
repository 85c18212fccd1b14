package dev.quorate.cli.cert;

import picocli.CommandLine.Command;

/** Commands for the cluster's certificate authority. */
@Command(
        name = "cert",
        description = "Create the cluster's certificate authority (CA), and certificates for clients.",
        mixinStandardHelpOptions = true,
        subcommands = {CertCaCommand.class, CertShowCommand.class, CertClientCommand.class})
public final class CertGroup {}
