package dev.quorate.cli.backup;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.backup.v1.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Needs no cluster. */
@Command(
        name = "verify",
        description = "Read a whole backup, and compare it with its digests and counts.",
        footer = {
            "",
            "Contacts no node. Exits with 1 if a file is missing or damaged, with 6 if the backup is unfinished."
        })
final class BackupVerifyCommand extends KvctlCommand {
    @Parameters(paramLabel = "FOLDER", description = "The backup.")
    private Path folder;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        Backup backup = Backup.open(terminal().workingDirectory().resolve(folder));
        ZstdLibrary.load(terminal());
        Manifest manifest = backup.manifest();
        backup.verify(
                manifest.getPartsList(),
                new Workers(Math.min(4, Runtime.getRuntime().availableProcessors()), this::say),
                entry -> {});
        if (options().json()) {
            printJson(backup.json());
            return ExitCode.OK;
        }
        Map<String, Long> keys = Backup.keysByBucket(manifest.getPartsList());
        Table table = new Table("BUCKET", "KEYS");
        manifest.getBucketsList()
                .forEach(bucket -> table.row(
                        bucket.getName(), String.format(Locale.ROOT, "%,d", keys.getOrDefault(bucket.getName(), 0L))));
        print(table);
        printLine("intact: " + backup.summary() + ", "
                + (manifest.getByAdmin() ? Backup.count(manifest.getUsersCount(), "user") : "without users")
                + "; begun at " + backup.start() + " in cluster " + manifest.getClusterId());
        if (backup.partialKeys() > 0) {
            say("warning: siblings of " + Backup.count(backup.partialKeys(), "key") + " were not backed up");
        }
        return ExitCode.OK;
    }
}
