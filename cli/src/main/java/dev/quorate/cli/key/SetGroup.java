package dev.quorate.cli.key;

import picocli.CommandLine.Command;

/** Commands on the items of one key. */
@Command(
        name = "set",
        description = "Add, remove and list the items of a key, in a bucket of the type set.",
        mixinStandardHelpOptions = true,
        subcommands = {SetChangeCommand.Add.class, SetChangeCommand.Remove.class, SetMembersCommand.class},
        footer = {"", "To write a value, use kvctl put."})
public final class SetGroup {}
