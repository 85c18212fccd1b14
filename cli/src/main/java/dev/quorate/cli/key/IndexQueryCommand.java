package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the keys of one partition of an index. The nodes check the operands, since only administrators may read the fields of an index. */
@Command(
        name = "query",
        description = "List the keys whose fields have these values, in the order of the sort fields.",
        footer = {
            "",
            "--start, --end and --prefix apply to the first sort field that has no VALUE. Numbers are decimal, and may be negative. --key-as applies to all of these operands, so that the bytes of a field can be given in base64. The output is that of 'kvctl scan'.",
            "",
            "It prints no stale match, and misses no acknowledged write, unless that key's fields change again meanwhile. It needs the right to read the whole bucket. --timeout applies to each page. If the query stops early, standard error has the command that continues it. Exits with 4 if there is no such index, and with 6 while it is being built.",
            "",
            "Examples:",
            "  kvctl index query by-city Oslo --start 30 --end 40 --bucket users",
            "  kvctl index query by-city Oslo 34 --keys-only --bucket users",
            "  kvctl index query by-status open --reverse --limit 20 --bucket orders",
            "  kvctl index query by-balance --end -100 --count --bucket accounts"
        })
public final class IndexQueryCommand extends ListingCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The index.")
    private String index;

    @Parameters(
            index = "1..*",
            paramLabel = "VALUE",
            description = "One for each partition field, and then for any leading sort fields.")
    private List<String> equal = List.of();

    @Option(names = "--start", paramLabel = "VALUE", description = "The lowest value, which is included.")
    private @Nullable String start;

    @Option(names = "--start-exclusive", description = "Leave out the keys whose field equals --start.")
    private boolean startExclusive;

    @Option(
            names = "--end",
            paramLabel = "VALUE",
            description = "The first value above the range, which is not included.")
    private @Nullable String end;

    @Option(names = "--end-inclusive", description = "Include the keys whose field equals --end.")
    private boolean endInclusive;

    @Option(
            names = "--prefix",
            paramLabel = "VALUE",
            description = "Only keys whose field of text or bytes begins with this.")
    private @Nullable String prefix;

    @Option(names = "--reverse", description = "Begin with the highest sort fields.")
    private boolean reverse;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            description =
                    "Continue behind the place that this key has with --after-value, in the direction of the query. It need not exist.")
    private @Nullable String after;

    @Option(names = "--after-value", paramLabel = "JSON", description = "A value with the sort fields, for --after.")
    private @Nullable String afterValue;

    @Option(names = "--resume", paramLabel = "TOKEN", description = ScanPosition.RESUME)
    private @Nullable String resume;

    @Option(names = "--count", description = "Print only the number of the keys, which the nodes count.")
    private boolean count;

    @Override
    protected ExitCode run() {
        checkOptions();
        QueryIndexRequest query = request();
        try (ClusterConnection cluster = connect()) {
            Levels.requireIndexes(topology());
            if (count) {
                printCount(count(cluster, query));
            } else {
                list(cluster, query);
            }
        }
        return ExitCode.OK;
    }

    private void checkOptions() {
        checkLimit(count);
        CommandFailure.require(!(count && resume != null), "--count and --resume exclude each other");
        CommandFailure.require(start != null || !startExclusive, "--start-exclusive needs --start");
        CommandFailure.require(end != null || !endInclusive, "--end-inclusive needs --end");
        CommandFailure.require(prefix == null || (start == null && end == null), "--prefix excludes --start and --end");
        CommandFailure.require((after == null) == (afterValue == null), "--after and --after-value need each other");
    }

    private QueryIndexRequest request() {
        QueryIndexRequest.Builder request = QueryIndexRequest.newBuilder()
                .setBucket(bucket())
                .setIndex(index)
                .setStartExclusive(startExclusive)
                .setEndInclusive(endInclusive)
                .setReverse(reverse)
                .setKeysOnly(keysOnly())
                .setCountOnly(count);
        equal.forEach(value -> request.addEqual(key(value).bytes()));
        if (start != null) {
            request.setStart(operand("--start", start));
        }
        if (end != null) {
            request.setEnd(operand("--end", end));
        }
        if (prefix != null) {
            request.setPrefix(operand("--prefix", prefix));
        }
        if (afterValue != null) {
            request.getAfterBuilder().setKey(bound("--after", after)).setValue(RawText.bytes(afterValue));
        }
        return request.build();
    }

    /** An unset variable of a script must not change the range unnoticed. */
    private ByteString operand(String option, String argument) {
        ByteString operand = key(argument).bytes();
        CommandFailure.require(!operand.isEmpty(), option + " is empty; give it a value, or leave it out");
        return operand;
    }

    private void list(ClusterConnection cluster, QueryIndexRequest query) {
        List<String> arguments = spec().root().commandLine().getParseResult().originalArgs();
        try (ScanPosition position =
                new ScanPosition(arguments, resume, terminal().err())) {
            listedKeys.learn(topology());
            list(
                    (token, mostKeys) -> {
                        QueryIndexResponse page =
                                page(cluster, query.toBuilder().setLimit(mostKeys), token);
                        return new Page(page.getEntriesList(), page.getNextPageToken());
                    },
                    position);
        }
    }

    private static long count(ClusterConnection cluster, QueryIndexRequest query) {
        long found = 0;
        ByteString token = ByteString.EMPTY;
        do {
            QueryIndexResponse page = page(cluster, query.toBuilder(), token);
            found += page.getCount();
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return found;
    }

    /** A token takes the place of {@code after}. */
    private static QueryIndexResponse page(
            ClusterConnection cluster, QueryIndexRequest.Builder query, ByteString token) {
        QueryIndexRequest request = (token.isEmpty() ? query : query.setPageToken(token)).build();
        return cluster.call(Effect.READS, stubs -> stubs.kv().queryIndex(request));
    }
}
