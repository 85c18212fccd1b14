package dev.quorate.cli.node;

import picocli.CommandLine.Command;

/** Commands for the storage of nodes. */
@Command(
        name = "node",
        description = "Show what the nodes keep on their disks, and return unused space.",
        mixinStandardHelpOptions = true,
        subcommands = {NodeStatusCommand.class, NodeCompactCommand.class})
public final class NodeGroup {}
