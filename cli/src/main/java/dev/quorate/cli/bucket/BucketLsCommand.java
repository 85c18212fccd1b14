package dev.quorate.cli.bucket;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Bucket;
import java.util.List;
import picocli.CommandLine.Command;

/** The buckets that one node knows. */
@Command(
        name = "ls",
        description = "List the buckets and their settings.",
        footer = {"", "Example:", "  kvctl bucket ls"})
final class BucketLsCommand extends KvctlCommand {
    @Override
    protected ExitCode run() {
        List<Bucket> buckets;
        try (AdminConnection admin = AdminConnection.of(options())) {
            buckets = BucketChanges.list(admin);
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.add("buckets", Json.array(buckets, BucketText::json));
            printJson(json);
        } else {
            print(BucketText.table(buckets));
        }
        return ExitCode.OK;
    }
}
