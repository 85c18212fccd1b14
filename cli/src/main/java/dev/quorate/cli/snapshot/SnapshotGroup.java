package dev.quorate.cli.snapshot;

import picocli.CommandLine.Command;

/** Commands on snapshots. */
@Command(
        name = "snapshot",
        description = "Keep the files of all nodes as they are now, on the nodes or in a store such as S3.",
        mixinStandardHelpOptions = true,
        subcommands = {
            SnapshotCreateCommand.class,
            SnapshotLsCommand.class,
            SnapshotVerifyCommand.class,
            SnapshotRmCommand.class,
            SnapshotPlanCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  kvctl snapshot create --upload --keep 14d",
            "  kvctl snapshot ls --stored",
            "  kvctl cluster init --from-snapshot 2031-05-02-030000"
        })
public final class SnapshotGroup {}
