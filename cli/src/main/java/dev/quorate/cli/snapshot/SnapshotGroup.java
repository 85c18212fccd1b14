package dev.quorate.cli.snapshot;

import picocli.CommandLine.Command;

/** Commands on snapshots. */
@Command(
        name = "snapshot",
        description = "Keep the files of all nodes as they are now, and plan a restore from them.",
        mixinStandardHelpOptions = true,
        subcommands = {
            SnapshotCreateCommand.class,
            SnapshotLsCommand.class,
            SnapshotRmCommand.class,
            SnapshotPlanCommand.class
        },
        footer = {
            "",
            "Example:",
            "  kvctl snapshot create friday",
            "  kvctl dev up --from-snapshot /backup/friday --dir /tmp/friday"
        })
public final class SnapshotGroup {}
