package dev.quorate.cli.bucket;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows what will be lost, and drops only the bucket that it has shown. */
@Command(
        name = "drop",
        description = "Delete a bucket with all its keys. This cannot be undone.",
        footer = {
            "",
            "Shows how much the bucket holds, and asks you to type its name. Nodes free the space in the"
                    + " background. The name can be used again, the id cannot. Linked clusters keep their bucket. Users"
                    + " keep their rights for the name.",
            "",
            "Example:",
            "  kvctl bucket drop carts"
        })
final class BucketDropCommand extends KvctlCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The bucket; not 'default'.")
    private String name;

    @Option(names = "--yes", description = "Confirm the loss of all keys of the bucket.")
    private boolean yes;

    @Option(
            names = "--count-for",
            paramLabel = "DURATION",
            defaultValue = "3s",
            description = "Stop counting the keys after this time. Default: ${DEFAULT-VALUE}.")
    private Duration counting;

    @Override
    protected ExitCode run() throws IOException {
        CommandFailure.require(!name.equals("default"), "the bucket 'default' cannot be dropped");
        try (AdminConnection admin = AdminConnection.of(options())) {
            Bucket bucket = BucketChanges.named(admin, name);
            List<String> links = BucketChanges.links(admin);
            BucketSize size;
            try (ClusterConnection cluster =
                    new ClusterConnection(Endpoint.of(options()), options().timeout())) {
                size = BucketSize.count(cluster, name, counting);
            }
            say("bucket " + name + " (id " + bucket.getId() + ") holds " + size.words());
            if (!links.isEmpty() && !bucket.getSettings().getLocal()) {
                say("links carry a later bucket of this name only if this one is dropped in " + String.join(", ", links)
                        + " too, or was never carried");
            }
            confirm();
            BucketChanges.drop(admin, bucket);
            say("bucket " + name + " dropped; nodes free its space in the background"
                    + (links.isEmpty() ? "" : ". Linked clusters keep theirs: " + String.join(", ", links)));
            if (options().json()) {
                JsonObject json = new JsonObject();
                json.addProperty("name", name);
                json.addProperty("id", bucket.getId());
                json.addProperty("keys", size.keys());
                json.addProperty("bytes", size.bytes());
                json.addProperty("countedAll", size.stoppedBecause() == null);
                printJson(json);
            }
        }
        return ExitCode.OK;
    }

    private void confirm() throws IOException {
        if (yes) {
            return;
        }
        if (!terminal().interactive()) {
            throw CommandFailure.usage(
                    "dropping a bucket cannot be undone; nothing was changed", "add --yes to confirm it");
        }
        if (!terminal().ask("To delete it with all its keys, type its name:").equals(name)) {
            throw CommandFailure.precondition("not confirmed; nothing was changed", null);
        }
    }
}
