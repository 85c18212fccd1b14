package dev.quorate.cli.key;

import picocli.CommandLine.Command;

/** Commands on the replicas of one key. */
@Command(
        name = "key",
        description = "Show the owners and replicas of a key, resolve its conflicts, and find the busiest keys.",
        mixinStandardHelpOptions = true,
        subcommands = {KeyWhereCommand.class, KeyInspectCommand.class, KeyResolveCommand.class, KeyHotCommand.class})
public final class KeyGroup {}
