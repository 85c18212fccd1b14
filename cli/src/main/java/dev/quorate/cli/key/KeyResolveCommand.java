package dev.quorate.cli.key;

import dev.quorate.cli.connect.Advice;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.key.WriteCommand.WriteAnswer;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Reads the key and writes one value with the context of that read. A value written in between is not lost: it stays as a sibling.
 */
@Command(
        name = "resolve",
        description = "Replace the concurrent values of a key with one value.",
        footer = {
            "",
            "Examples:",
            "  kvctl key resolve hello --pick 2",
            "  kvctl key resolve hello --value 'world and moon'"
        })
public final class KeyResolveCommand extends WriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String argument;

    @ArgGroup(multiplicity = "1")
    private Resolution resolution;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Let the value expire after this time, 1s to 3650d. Default: with --pick, when the picked"
                    + " value expires; with --value, when the last of the present values does.")
    private @Nullable Duration ttl;

    static final class Resolution {
        @Option(
                names = "--pick",
                paramLabel = "N",
                description = "Keep this value: its number or version, as kvctl get prints it.")
        private @Nullable String pick;

        @Option(
                names = "--value",
                paramLabel = "VALUE",
                description = "Write this merged value: text, - or @FILE, as for put.")
        private @Nullable String value;
    }

    @Override
    protected ExitCode run() {
        Key key = key(argument);
        WriteOptions.Builder writing = writeOptions();
        if (ttl != null) {
            writing.setExpireAfter(Lifetimes.of("--ttl", ttl));
        }
        // Before the read: standard input may take a long time.
        Sibling merged = resolution.value == null
                ? null
                : Sibling.newBuilder()
                        .setValue(values().value(resolution.value))
                        .build();
        GetRequest read =
                GetRequest.newBuilder().setBucket(bucket()).setKey(key.bytes()).build();
        try (ClusterConnection cluster = connect()) {
            GetResponse found = read(cluster, read);
            List<Sibling> siblings = Siblings.ordered(found.getSiblingsList());
            if (siblings.isEmpty()) {
                throw new CommandFailure(ExitCode.NOT_FOUND, "not found: " + key, null);
            }
            requireSiblings(bucketType());
            Sibling chosen = merged == null ? picked(siblings) : merged;
            if (!chosen.hasValue()) {
                return printResolved(key, delete(cluster, key, found.getContext(), false), found.getPartial());
            }
            if (ttl == null) {
                Lifetimes.keep(merged == null ? List.of(chosen) : siblings, writing);
            }
            PutRequest resolved = PutRequest.newBuilder()
                    .setBucket(bucket())
                    .setKey(key.bytes())
                    .setValue(chosen.getValue())
                    .setContext(found.getContext())
                    .setOptions(writing)
                    .build();
            return printResolved(key, write(cluster, resolved), found.getPartial());
        }
    }

    /** The options for a smaller quorum apply to the write alone, so they do not help where the read has too few replicas. */
    @Override
    protected String fitted(String nextStep) {
        return Advice.forOptions(super.fitted(nextStep), "--w"::equals);
    }

    private void requireSiblings(BucketType type) {
        if (type != BucketType.BUCKET_TYPE_SIBLINGS) {
            throw BucketTypes.refusal(
                    bucket(),
                    type,
                    "its keys have no conflicts, as those of the type siblings do; nothing was written",
                    "change the key with " + (type == BucketType.BUCKET_TYPE_SET ? "kvctl set" : "kvctl put"));
        }
    }

    private ExitCode printResolved(Key key, WriteAnswer answer, boolean partial) {
        ExitCode exitCode = printWritten(key, answer, partial);
        if (partial) {
            say(key + " holds more concurrent values, which did not fit into one answer: read them with '"
                    + commandOn("kvctl get", bucket(), key) + "', and resolve them too");
        }
        return partial ? ExitCode.PARTIAL : exitCode;
    }

    private Sibling picked(List<Sibling> siblings) {
        String pick = String.valueOf(resolution.pick);
        for (int i = 0; i < siblings.size(); i++) {
            if (pick.equals(Integer.toString(i + 1))
                    || pick.equals(siblings.get(i).getVersionId())) {
                return siblings.get(i);
            }
        }
        throw CommandFailure.usage(
                "there is no value '" + pick + "'; nothing was written. The key has:\n" + Siblings.table(siblings),
                "give a number from the first column, or a version");
    }
}
