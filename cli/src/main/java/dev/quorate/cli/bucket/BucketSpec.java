package dev.quorate.cli.bucket;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.index.IndexSpec;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.admin.v1.Bucket;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A bucket in one word, such as {@code prices:latest,ttl=1h,changes=1d}. The settings are the options of {@code kvctl bucket set}, {@code separator} and {@code index}. */
public final class BucketSpec {
    private static final String NEXT_STEP =
            "write for example --bucket prices:latest,ttl=1h; 'kvctl bucket create --help' has the types and settings";

    private BucketSpec() {}

    private static final class Parts {
        @Option(names = "--separator")
        @Nullable
        String separator;

        @Option(names = "--index")
        List<String> indexes = List.of();

        @Mixin
        BucketOptions settings = new BucketOptions();
    }

    /** Each bucket comes once, also if it was named twice. */
    public static List<Bucket> parseAll(List<String> words) {
        List<Bucket> buckets = words.stream().map(BucketSpec::parse).distinct().toList();
        Set<String> names = new HashSet<>();
        for (Bucket bucket : buckets) {
            CommandFailure.require(
                    names.add(bucket.getName()),
                    "--bucket names " + bucket.getName() + " twice, with different settings");
            CommandFailure.require(
                    isPlain(bucket) || !bucket.getName().equals("default"),
                    "every cluster has the bucket default, so --bucket cannot give it a type or settings; choose another name");
        }
        return buckets;
    }

    /** Whether it has only a name. */
    public static boolean isPlain(Bucket bucket) {
        return bucket.getTypeValue() == 0
                && bucket.getSeparator().isEmpty()
                && bucket.getSettings().getSerializedSize() == 0;
    }

    private static Bucket parse(String word) {
        List<String> parts = List.of(word.split(",", -1));
        String[] nameAndType = parts.get(0).split(":", 2);
        BucketChanges.checkName(nameAndType[0]);
        TypeName type = nameAndType.length == 1 ? TypeName.siblings : type(nameAndType[1], word);
        Parts given = new Parts();
        try {
            new CommandLine(given)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs(parts.stream().skip(1).map(part -> "--" + part).toArray(String[]::new));
        } catch (CommandLine.ParameterException wrong) {
            throw new CommandFailure(ExitCode.USAGE, "--bucket " + word + ": " + wrong.getMessage(), NEXT_STEP, wrong);
        }
        return Bucket.newBuilder()
                .setName(nameAndType[0])
                .setType(type.type())
                .setSeparator(
                        given.separator == null
                                ? ByteString.EMPTY
                                : Separator.parse(given.separator).bytes())
                .setSettings(given.settings.settings())
                .addAllIndexes(IndexSpec.parseAll(given.indexes, type))
                .build();
    }

    private static TypeName type(String name, String word) {
        return Arrays.stream(TypeName.values())
                .filter(type -> type.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> CommandFailure.usage(
                        "--bucket " + word + ": the type '" + name + "' is not one of "
                                + Arrays.toString(TypeName.values()),
                        NEXT_STEP));
    }
}
