package dev.quorate.cli.bucket;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.proto.admin.v1.Bucket;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Only its owner may read the file, because a dictionary holds pieces of real values. */
@Command(
        name = "dictionary",
        description = "Save the dictionary of a bucket, for example to create the bucket in a linked cluster.",
        footer = {"", "Example:", "  kvctl bucket dictionary carts --out carts.zdict"})
final class BucketDictionaryCommand extends KvctlCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The bucket.")
    private String name;

    @Option(names = "--out", required = true, paramLabel = "FILE", description = NewFile.SECRET_HELP)
    private Path out;

    @Override
    protected ExitCode run() {
        NewFile file = Objects.requireNonNull(NewFile.named(out, terminal()));
        Bucket bucket = BucketChanges.named(AdminConnection.once(options(), BucketChanges::listWithDictionaries), name);
        if (bucket.getDictionary().isEmpty()) {
            throw new CommandFailure(ExitCode.NOT_FOUND, name + " has no dictionary; nothing was written", null);
        }
        file.writeSecret(bucket.getDictionary().toByteArray());
        wrote(file);
        return ExitCode.OK;
    }
}
