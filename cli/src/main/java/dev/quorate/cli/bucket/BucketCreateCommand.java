package dev.quorate.cli.bucket;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.index.IndexSpec;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.cli.user.WideRights;
import dev.quorate.files.FileLimitException;
import dev.quorate.files.SettingFiles;
import dev.quorate.proto.admin.v1.Bucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            "Defaults: R and W are majorities of N, reads are strict, writes of siblings, counters and sets are sloppy, blind writes"
                    + " overwrite-seen, read repair is async, values do not expire. --n can only be raised, and --id, --separator, --dictionary and --max-ttl"
                    + " cannot be changed later. Succeeds also if the bucket exists with exactly these settings.",
            "",
            "Examples:",
            "  kvctl bucket create names --type linearizable",
            "  kvctl bucket create users --type linearizable --index 'by-zip partition=zip'",
            "  kvctl bucket create messages --type latest --separator /",
            "  kvctl bucket create carts --blind-writes sibling",
            "  kvctl bucket create sessions --ttl 30m --max-ttl 30d"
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
            names = "--separator",
            paramLabel = "BYTE",
            description =
                    "Divides each key into a partition key and a sort key, so that 'kvctl query' can read the keys of one partition key in order: "
                            + Separator.FORMS + ".")
    private @Nullable String separator;

    @Option(
            names = "--id",
            paramLabel = "NUMBER",
            description = "An id that this cluster has never used. Default: one that suits the linked clusters.")
    private @Nullable Integer id;

    @Option(
            names = "--n",
            paramLabel = "NUMBER",
            description = "Replicas of each key (N), at most those of the ring, which are the default.")
    private @Nullable Integer n;

    @Option(
            names = {"--max-ttl", "--longest-life"},
            paramLabel = "DURATION",
            description =
                    "The maximum TTL. Every value expires within this time of being written, and nodes free its space without"
                            + " waiting for each other. Deletes then rely on clocks that differ by at most 5 minutes.")
    private @Nullable Duration longestLife;

    @Option(
            names = "--dictionary",
            paramLabel = "FILE",
            description =
                    "Compress the values with this dictionary, from 'kvnode config dictionary' or 'zstd --train'. The cluster stores it.")
    private @Nullable Path dictionaryFile;

    @Option(
            names = "--index",
            paramLabel = "INDEX",
            description = "An index of a linearizable bucket, with the fields of 'kvctl index create': "
                    + IndexSpec.EXAMPLE + ". Repeat it for more.")
    private List<String> indexes = List.of();

    @Mixin
    private BucketOptions settings;

    @Override
    protected ExitCode run() throws InterruptedException {
        BucketChanges.checkName(name);
        Bucket.Builder wanted =
                Bucket.newBuilder().setName(name).setType(type.type()).setSettings(settings.settings());
        wanted.addAllIndexes(IndexSpec.parseAll(indexes, type));
        if (separator != null) {
            wanted.setSeparator(Separator.parse(separator).bytes());
        }
        if (id != null) {
            wanted.setId(BucketOptions.positive("--id", id));
        }
        if (n != null) {
            wanted.setN(BucketOptions.positive("--n", n));
        }
        if (longestLife != null) {
            wanted.setLongestLife(Lifetimes.of("--max-ttl", longestLife));
        }
        if (dictionaryFile != null) {
            wanted.setDictionary(dictionary(terminal().workingDirectory().resolve(dictionaryFile)));
        }
        try (AdminConnection admin = AdminConnection.of(options())) {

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
            BucketWarnings.of(admin, List.of(bucket)).forEach(this::say);
            if (separator != null) {
                WideRights.warning(admin, name, Separator.parse(separator)).ifPresent(this::say);
            }
        }
        return ExitCode.OK;
    }

    /** The node checks its content. */
    private static ByteString dictionary(Path file) {
        String next = SettingFiles.DICTIONARY.nextStep();
        try {
            byte[] bytes = SettingFiles.DICTIONARY.read(file);
            if (bytes.length == 0) {
                throw CommandFailure.usage("--dictionary: " + file + " is empty; nothing was changed", next);
            }
            return ByteString.copyFrom(bytes);
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--dictionary: " + file + (Files.notExists(file) ? " does not exist" : " is no readable file")
                            + "; nothing was changed",
                    next,
                    e);
        }
    }
}
