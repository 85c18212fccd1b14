package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Drops only the index that it has asked about. */
@Command(
        name = "drop",
        description = "Remove an index. The keys and values stay.",
        footer = {
            "",
            "Nodes free its space in the background.",
            "",
            "Example:",
            "  kvctl index drop by-city --bucket users"
        })
final class IndexDropCommand extends KvctlCommand {
    @Mixin
    private IndexArgument target;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() {
        try (AdminConnection admin = AdminConnection.of(options())) {
            BucketIndex index = BucketIndex.named(admin, target.bucket, target.name);
            String fields = IndexSpec.fields(index.index());
            confirmation.ask(terminal(), "The " + index + " (" + fields + ") is removed, and its queries fail.");
            index.drop(admin);
            say(index + " dropped; it had " + fields + ". Nodes free its space in the background");
            if (options().json()) {
                printJson(IndexText.json(index));
            }
        }
        return ExitCode.OK;
    }
}
