package dev.quorate.cli.dev;

import picocli.CommandLine.Command;

/** Commands on a local cluster. */
@Command(
        name = "dev",
        description = "Run a cluster of real nodes on this machine, and make its nodes and connections fail.",
        mixinStandardHelpOptions = true,
        subcommands = {
            DevUpCommand.class,
            DevRunCommand.class,
            DevStatusCommand.class,
            DevAddCommand.class,
            DevRemoveCommand.class,
            NodesCommand.Kill.class,
            NodesCommand.Start.class,
            NodesCommand.Pause.class,
            NodesCommand.Resume.class,
            NodesCommand.Disk.class,
            NodesCommand.Wipe.class,
            NetworkCommand.Partition.class,
            NetworkCommand.Disturb.class,
            DevHealCommand.class,
            DevDownCommand.class
        })
public final class DevGroup {}
