package dev.quorate.cli.index;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Bucket;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The indexes that one node knows. */
@Command(
        name = "ls",
        description = "List the indexes, and how far their builds are.",
        footer = {
            "",
            "SKIPPED KEYS got no entry from the build, because a field was missing or had another type. Later writes do not change that number.",
            "",
            "Example:",
            "  kvctl index ls --bucket users"
        })
final class IndexLsCommand extends KvctlCommand {
    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            description = "Only those of this bucket. Default: all.")
    private @Nullable String bucket;

    @Override
    protected ExitCode run() {
        List<Bucket> all = AdminConnection.once(options(), BucketChanges::list);
        List<BucketIndex> indexes = (bucket == null ? all : List.of(BucketChanges.named(all, bucket)))
                .stream().flatMap(each -> BucketIndex.allOf(each).stream()).toList();
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.add("indexes", Json.array(indexes, IndexText::json));
            printJson(json);
        } else {
            print(IndexText.table(indexes));
            indexes.forEach(index -> IndexText.skippedNote(index).ifPresent(this::say));
        }
        return ExitCode.OK;
    }
}
