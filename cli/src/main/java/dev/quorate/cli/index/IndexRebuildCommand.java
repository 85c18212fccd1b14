package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Rebuilds only the index that it has asked about. */
@Command(
        name = "rebuild",
        description = "Discard the entries of an index, and build it again.",
        footer = {
            "",
            "Use it after a loss of data that nobody has confirmed, such as that of two of three disks. The index answers no query until it is ready.",
            "",
            BuildCommand.WAITING,
            "",
            "Example:",
            "  kvctl index rebuild by-city --bucket users"
        })
final class IndexRebuildCommand extends BuildCommand {
    @Mixin
    private IndexArgument target;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        try (AdminConnection admin = AdminConnection.of(options())) {
            BucketIndex index = BucketIndex.named(admin, target.bucket, target.name);
            confirmation.ask(terminal(), "Queries of the " + index + " fail until it has been built again.");
            return follow(admin, index.rebuild(admin));
        }
    }
}
