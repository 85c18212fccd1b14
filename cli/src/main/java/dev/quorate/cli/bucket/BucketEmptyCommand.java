package dev.quorate.cli.bucket;

import dev.quorate.cli.bulk.BulkDelete;
import dev.quorate.cli.bulk.KeySelection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes key by key, so that links and the change feed carry the deletes. */
@Command(
        name = "empty",
        description = "Delete all keys of a bucket, and keep the bucket. This cannot be undone.",
        footer = {
            "",
            "Counts the keys, and asks you to type the bucket's name. Linked clusters that share the bucket lose the keys too. Keys that are written meanwhile may stay. If it stops early, run it again.",
            "",
            "Example:",
            "  kvctl bucket empty carts"
        })
final class BucketEmptyCommand extends KvctlCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The bucket.")
    private String name;

    @Mixin
    private BulkDelete delete;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        return delete.run(options(), name, KeySelection.ALL, false);
    }
}
