package dev.quorate.cli.bucket;

import dev.quorate.cli.cluster.Levels;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.key.Lifetimes;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.Bucket;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Returns when the reachable nodes know the bucket, so that the next command of a script can use it at any of them. */
@Command(
        name = "create",
        description = "Add a bucket.",
        footer = {
            "",
            "Defaults: R and W are majorities of N, reads are strict, writes are sloppy, blind writes"
                    + " overwrite-seen, read repair is async, values do not expire. --n can only be raised, and --id and --longest-life"
                    + " cannot be changed later. Succeeds also if the bucket exists with exactly these settings.",
            "",
            "Examples:",
            "  kvctl bucket create names --type linearizable",
            "  kvctl bucket create carts --blind-writes sibling",
            "  kvctl bucket create sessions --ttl 30m --longest-life 30d"
        })
final class BucketCreateCommand extends KvctlCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "1 to 64 of A-Z a-z 0-9 . _ -")
    private String name;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "siblings, the default: reads return all concurrent values. latest: the last write wins."
                    + " linearizable: conditions and increments are atomic. counter: increments add up. set: items are"
                    + " added and removed. Writes of latest and linearizable are strict. The type cannot be changed.")
    private TypeName type = TypeName.siblings;

    @Option(
            names = "--id",
            paramLabel = "NUMBER",
            description =
                    "An id that this cluster has never used. Linked clusters need equal ids. Default: the next one.")
    private @Nullable Integer id;

    @Option(
            names = "--n",
            paramLabel = "NUMBER",
            description = "Replicas of each key (N), at most those of the ring, which are the default.")
    private @Nullable Integer n;

    @Option(
            names = "--longest-life",
            paramLabel = "DURATION",
            description = "Every value expires within this time of being written, and nodes free its space without"
                    + " waiting for each other. Deletes then rely on clocks that differ by at most 5 minutes.")
    private @Nullable Duration longestLife;

    @Mixin
    private BucketOptions settings;

    @Override
    protected ExitCode run() throws InterruptedException {
        BucketChanges.checkName(name);
        Bucket.Builder wanted =
                Bucket.newBuilder().setName(name).setType(type.type()).setSettings(settings.settings());
        if (id != null) {
            wanted.setId(BucketOptions.positive("--id", id));
        }
        if (n != null) {
            wanted.setN(BucketOptions.positive("--n", n));
        }
        if (longestLife != null) {
            wanted.setLongestLife(Lifetimes.of("--longest-life", longestLife));
        }
        try (AdminConnection admin = AdminConnection.of(options())) {
            Levels.requireLifecycle(admin.topology(), "bucket create");
            if (type != TypeName.siblings) {
                Levels.requireTypes(admin.topology(), "--type " + type);
            }
            List<String> links = BucketChanges.links(admin);
            Bucket bucket = BucketChanges.create(admin, wanted.build());
            List<String> late =
                    BucketChanges.awaitNodes(admin, bucket, options().timeout());
            if (options().json()) {
                printJson(BucketText.json(bucket));
            } else {
                print(BucketText.table(List.of(bucket)));
            }
            if (!late.isEmpty()) {
                say(String.join(", ", late) + " did not confirm the bucket in time, and may refuse it for a moment");
            }
            if (!links.isEmpty() && type == TypeName.linearizable) {
                say("links do not carry linearizable buckets: " + String.join(", ", links) + " will not get its keys");
            } else if (!links.isEmpty()) {
                say("linked clusters (" + String.join(", ", links) + ") get its keys once they have the bucket too: run"
                        + " this command there with --id " + bucket.getId());
            }
        }
        return ExitCode.OK;
    }
}
