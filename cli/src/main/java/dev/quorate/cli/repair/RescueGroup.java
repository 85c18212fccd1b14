package dev.quorate.cli.repair;

import picocli.CommandLine.Command;

/** Commands for the writes that a node has rescued from a disk that the cluster gave up. */
@Command(
        name = "rescue",
        description = "List, apply or discard writes that only a replaced node had.",
        mixinStandardHelpOptions = true,
        subcommands = {RescueLsCommand.class, RescueApplyCommand.class, RescueDiscardCommand.class})
public final class RescueGroup {}
