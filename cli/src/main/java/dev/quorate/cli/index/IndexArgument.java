package dev.quorate.cli.index;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The index that a command changes. */
final class IndexArgument {
    @Parameters(index = "0", paramLabel = "NAME", description = "The index: 1 to 64 of A-Z a-z 0-9 . _ -")
    String name = "";

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            required = true,
            description = "Its bucket, which is linearizable.")
    String bucket = "";
}
