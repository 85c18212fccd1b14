package dev.quorate.cli.link;

import picocli.CommandLine.Command;

/** Commands for links between clusters. */
@Command(
        name = "link",
        description = "Replicate between this cluster and others, for example one in each datacenter.",
        mixinStandardHelpOptions = true,
        subcommands = {LinkAddCommand.class, LinkStatusCommand.class, LinkWaitCommand.class, LinkRemoveCommand.class},
        footer = {
            "",
            "Bootstrap the second cluster with 'kvctl cluster init --like', then run in each:",
            "  kvctl link add OTHER --at HOST:7401"
        })
public final class LinkGroup {}
