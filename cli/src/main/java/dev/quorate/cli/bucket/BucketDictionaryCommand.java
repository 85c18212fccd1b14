package dev.quorate.cli.bucket;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.local.SecretFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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

    @Option(names = "--out", required = true, paramLabel = "FILE", description = "New file for the dictionary.")
    private Path out;

    @Override
    protected ExitCode run() throws IOException {
        Path file = terminal().workingDirectory().resolve(out);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw CommandFailure.precondition(file + " exists; nothing was written", "name a new file");
        }
        Bucket bucket = BucketChanges.named(AdminConnection.once(options(), BucketChanges::listWithDictionaries), name);
        if (bucket.getDictionary().isEmpty()) {
            throw bucket.getCompressed()
                    ? CommandFailure.precondition(
                            "the node runs an earlier release, which sends no dictionaries; nothing was written",
                            "copy bucket-" + bucket.getId() + ".zdict from its data directory")
                    : new CommandFailure(ExitCode.NOT_FOUND, name + " has no dictionary; nothing was written", null);
        }
        SecretFile.write(file, bucket.getDictionary().toByteArray());
        say(bucket.getDictionary().size() + " bytes written to " + file);
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("file", file.toString());
            json.addProperty("bytes", bucket.getDictionary().size());
            printJson(json);
        }
        return ExitCode.OK;
    }
}
