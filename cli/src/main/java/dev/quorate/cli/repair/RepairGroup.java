package dev.quorate.cli.repair;

import picocli.CommandLine.Command;

/** Commands of anti-entropy. */
@Command(
        name = "repair",
        description = "Start or watch anti-entropy, which compares replicas and makes them equal.",
        mixinStandardHelpOptions = true,
        subcommands = {RepairStartCommand.class, RepairStatusCommand.class, AcceptLossCommand.class})
public final class RepairGroup {}
