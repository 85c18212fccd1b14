package dev.quorate.cli.backup;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.backup.v1.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
            "Contacts no node. Exits with 1 if a file is missing or damaged, with 6 if the backup is unfinished or the chain has a gap, and with 9 if it was made without some siblings."
        })
final class BackupVerifyCommand extends KvctlCommand {
    @Parameters(paramLabel = "FOLDER", arity = "1..*", description = BackupChain.FOLDERS)
    private List<Path> folders;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        BackupChain chain = BackupChain.open(terminal().workingDirectory(), folders);
        ZstdLibrary.load(terminal());
        Workers workers = new Workers(Math.min(4, Runtime.getRuntime().availableProcessors()), this::say);
        for (Backup backup : chain.backups()) {
            backup.verify(backup.manifest().getPartsList(), workers, entry -> {});
        }
        if (options().json()) {
            JsonObject json = chain.last().json();
            if (chain.last().isIncrement()) {
                json.add("chain", Json.array(chain.backups(), Backup::json));
            }
            printJson(json);
        } else {
            chain.backups().forEach(this::describe);
            chain.warnOfMissingData(this::say);
        }
        return chain.partialKeys() == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private void describe(Backup backup) {
        Manifest manifest = backup.manifest();
        List<String> incremental = Backup.incrementalBuckets(manifest);
        Map<String, Long> keys = backup.keysByBucket();
        Map<String, Long> later = backup.changesAfterScans();
        Table table = new Table("BUCKET", "KEYS");
        manifest.getBucketsList()
                .forEach(bucket -> table.row(
                        bucket.getName(),
                        String.format(Locale.ROOT, "%,d", keys.getOrDefault(bucket.getName(), 0L))
                                + (incremental.contains(bucket.getName()) ? " changed" : "")
                                + (later.containsKey(bucket.getName())
                                        ? ", then " + Quantities.count(later.get(bucket.getName()), "change")
                                        : "")));
        print(table);
        printLine("intact: " + backup.summary() + ", "
                + (manifest.getByAdmin() ? Quantities.count(manifest.getUsersCount(), "user") : "without users")
                + "; begun at " + backup.start() + " in cluster " + manifest.getClusterId());
    }
}
