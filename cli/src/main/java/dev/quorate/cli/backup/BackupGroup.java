package dev.quorate.cli.backup;

import picocli.CommandLine.Command;

/** Commands on backups. */
@Command(
        name = "backup",
        description = "Back up all keys, buckets and users into a folder, check it, and restore it.",
        mixinStandardHelpOptions = true,
        subcommands = {BackupCreateCommand.class, BackupVerifyCommand.class, BackupRestoreCommand.class},
        footer = {
            "",
            "Example:",
            "  kvctl backup create /backup/friday",
            "  kvctl backup restore /backup/friday --bucket carts --as carts-friday"
        })
public final class BackupGroup {}
