package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Index;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Adds an index to a bucket that may have keys. */
@Command(
        name = "create",
        description = "Add an index to a linearizable bucket, while that serves.",
        footer = {
            "",
            "FIELD is a name at the top level of the JSON values, or a JSON Pointer such as /address/city. TYPE is text, the default, number or bytes. A key has no entry if a field is missing or has another type, and the command says how many such keys the build has met.",
            "",
            BuildCommand.WAITING + " It succeeds also if the index exists with exactly these fields.",
            "",
            "Examples:",
            "  kvctl index create by-city -b users --partition city --sort age:number",
            "  kvctl index create by-zip -b users --partition /address/zip --no-wait"
        })
final class IndexCreateCommand extends BuildCommand {
    @Mixin
    private IndexArgument target;

    @Option(
            names = "--partition",
            paramLabel = "FIELD[:TYPE]",
            description =
                    "A field that each query names. Repeat it for up to 4. If the first is an array, each element counts.")
    private List<String> partition = List.of();

    @Option(
            names = "--sort",
            paramLabel = "FIELD[:TYPE]",
            description = "A field that orders the keys of a partition. Repeat it for up to 4.")
    private List<String> sort = List.of();

    @Override
    protected ExitCode run() throws InterruptedException {
        Index wanted = IndexSpec.of(target.name, partition, sort);
        try (AdminConnection admin = AdminConnection.of(options())) {
            return follow(admin, BucketIndex.create(admin, target.bucket, wanted));
        }
    }
}
