package dev.quorate.cli.autoscale;

import picocli.CommandLine.Command;

/** Commands for autoscaling. */
@Command(
        name = "autoscale",
        description = "Add and remove nodes with the traffic and the data.",
        mixinStandardHelpOptions = true,
        subcommands = {AutoscaleStatusCommand.class, AutoscaleSetCommand.class, AutoscaleRunCommand.class},
        footer = {
            "",
            "Nodes only compute how many of them are needed. Nothing changes until 'run --act'.",
            "  kvctl autoscale set --max-nodes 12 --capacity 20000",
            "  kvctl autoscale status"
        })
public final class AutoscaleGroup {}
