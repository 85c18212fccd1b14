package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.QueryCount;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.PartitionOption;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** Lists keys of one partition key in the order of their sort keys. The nodes check the prefix and the bounds, since they know the separator. */
@Command(
        name = "query",
        description = "List the keys of one partition key in order, with their values.",
        footer = {
            "",
            "The bucket needs a separator: see 'kvctl bucket create'. Sort keys are compared as unsigned bytes, so 10 comes before 9, and 09 before 10. --start, --end and --after are whole keys that begin with PREFIX. The output is that of 'kvctl scan'.",
            "",
            "A key that exists during the whole query is printed exactly once; this is no snapshot. --timeout applies to each page. If the query stops early, standard error has the command that continues it.",
            "",
            "Examples:",
            "  kvctl query chat7/ --reverse --limit 20 --bucket messages",
            "  kvctl query chat7/ --start chat7/0100 --end chat7/0200 -b messages",
            "  kvctl query --partition dev/private --bucket messages",
            "  kvctl query chat7/ --count --bucket messages",
            "  kvctl query sensor3/2031-05 --keys-only --bucket readings"
        })
public final class QueryCommand extends ListingCommand {

    private static final List<String> OPTIONS_WITH_KEYS =
            List.of("--partition", "--start", "--end", "--after", "--key-as");

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "The partition key with the separator, and optionally the beginning of the sort key.")
    private @Nullable String prefix;

    @Mixin
    private PartitionOption partition;

    @Option(names = "--start", paramLabel = "KEY", description = "The lowest key, which is included.")
    private @Nullable String start;

    @Option(names = "--end", paramLabel = "KEY", description = "The first key above the range, which is not included.")
    private @Nullable String end;

    @Option(names = "--reverse", description = "Begin with the highest key.")
    private boolean reverse;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            description = "Continue behind this key, in the direction of the query. It need not exist.")
    private @Nullable String after;

    @Option(names = "--count", description = "Print only the number of the keys, which the nodes count.")
    private boolean count;

    @Mixin
    private QuorumOptions.QueryQuorum quorum;

    @Override
    protected ExitCode run() {
        partition.refuseWith("PREFIX", prefix != null);
        if (prefix == null && !partition.isSet()) {
            throw new MissingParameterException(
                    spec().commandLine(), spec().positionalParameters().get(0), "Missing required parameter: 'PREFIX'");
        }
        checkLimit(count);
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setBucket(bucket())
                .setPrefix(prefix == null ? ByteString.EMPTY : key(prefix).bytes())
                .setStart(bound("--start", start))
                .setEnd(bound("--end", end))
                .setAfter(bound("--after", after))
                .setReverse(reverse)
                .setKeysOnly(keysOnly())
                .setOptions(quorum.options());
        if (partition.isSet()) {
            try (ClusterConnection cluster = connect()) {
                request.setPrefix(partition.prefix(topology(), bucket()));
            }
        }
        QueryRequest first = request.build();
        if (count) {
            printCount(count(first));
            return ExitCode.OK;
        }
        try (ClusterConnection cluster = connect();
                ScanPosition position = new ScanPosition(
                        first.getAfter(),
                        last -> arguments(first, last),
                        terminal().err())) {
            Topology topology = topology();
            listedKeys.learn(topology);
            list(
                    (last, mostKeys) -> {
                        QueryRequest next = first.toBuilder()
                                .setAfter(last)
                                .setLimit(mostKeys)
                                .build();
                        QueryResponse page =
                                cluster.call(Effect.READS, stubs -> stubs.kv().query(next));
                        return new Page(page.getEntriesList(), page.getResumeAfter());
                    },
                    position);
        }
        return ExitCode.OK;
    }

    private long count(QueryRequest query) {
        AtomicLong found = new AtomicLong();
        try (ClusterConnection cluster = connect()) {
            QueryCount.addTo(
                    found,
                    query,
                    next -> cluster.call(Effect.READS, stubs -> stubs.kv().query(next)));
        }
        return found.get();
    }

    /** Those of this run, with another {@code --after}. One option sets the form of all keys, so all are in base64 if one cannot be typed. */
    private List<String> arguments(QueryRequest query, ByteString last) {
        Map<String, Key> bounds = new LinkedHashMap<>();
        bounds.put("--start", new Key(query.getStart()));
        bounds.put("--end", new Key(query.getEnd()));
        bounds.put("--after", new Key(last));
        bounds.values().removeIf(key -> key.bytes().isEmpty());
        Key beginning = new Key(query.getPrefix());
        boolean asText = beginning.isPlainArgument() && bounds.values().stream().allMatch(Key::isPlainArgument);
        Function<Key, String> word = asText ? key -> key.bytes().toStringUtf8() : Key::base64;

        List<String> words = otherOptions(spec().root().commandLine().getParseResult());
        words.addAll(List.of(spec().name(), word.apply(beginning)));
        words.addAll(otherOptions(spec().commandLine().getParseResult()));
        if (!asText) {
            words.addAll(List.of("--key-as", "base64"));
        }
        bounds.forEach((option, key) -> words.addAll(List.of(option, word.apply(key))));
        return words;
    }

    private static List<String> otherOptions(ParseResult given) {
        List<String> words = new ArrayList<>();
        for (OptionSpec option : given.matchedOptionsSet()) {
            String name = option.longestName();
            if (option.arity().max() == 0) {
                if (Boolean.TRUE.equals(option.getValue())) {
                    words.add(name);
                }
            } else if (!OPTIONS_WITH_KEYS.contains(name)) {
                option.originalStringValues().forEach(value -> words.addAll(List.of(name, value)));
            }
        }
        return words;
    }
}
