package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.FeedFailures;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.PartitionOption;
import dev.quorate.cli.terminal.ValueText;
import dev.quorate.files.DurableFiles;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.sdk.transport.FeedPosition;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints each page of a bucket's change feed or gives it to a command, and only then stores its cursor. So a kill can repeat lines, but loses none. */
@Command(
        name = "watch",
        description = "Print the keys of a bucket as they change.",
        footer = {
            "",
            "The bucket needs a change feed: kvctl bucket set NAME --changes 3d. After a key changes, its state from then or later is"
                    + " printed at least once. Each value is a line with put, the key, the value and its expiry, as in 'kvctl scan'."
                    + " A key that was deleted or has expired is a line with del and the key. With -o json, each key is one document.",
            "",
            "A COMMAND runs once for each page that has changes, with the lines on its standard input. The cursor moves only"
                    + " if it exits with 0. A pipe gives no such confirmation, so --cursor-file needs a COMMAND, or a file or terminal as standard output.",
            "",
            "Exits with 6 if the bucket has no feed or the cursor has expired, and with 1 if the command fails.",
            "",
            "Examples:",
            "  kvctl watch --bucket carts --prefix eu/",
            "  kvctl watch --bucket carts --existing --cursor-file carts.cursor -o json",
            "  kvctl watch --bucket carts --cursor-file carts.cursor -- ./update-index"
        })
public final class WatchCommand extends KeyCommand {
    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final Pattern PART = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final int HASH_BITS = 128;

    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "A program that handles each page, and its arguments. Write -- before them.")
    private List<String> command = List.of();

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys that begin with these bytes.")
    private @Nullable String prefix;

    @Mixin
    private PartitionOption partition;

    @Option(names = "--existing", description = "Print the present keys first, unless the watch continues at a cursor.")
    private boolean existing;

    @Option(
            names = "--cursor-file",
            paramLabel = "FILE",
            description = "Keep the position in this file, and continue there if it has one.")
    private @Nullable Path cursorFile;

    @Option(
            names = "--allow-pipe",
            description =
                    "Keep the cursor although standard output is a pipe. If its reader crashes, the lines that it has not handled are lost.")
    private boolean allowPipe;

    @Option(
            names = "--part",
            paramLabel = "INDEX/COUNT",
            description = "Only one of several equal shares of the keys, for parallel consumers: 0/4 to 3/4.")
    private @Nullable String part;

    @Option(
            names = "--until-complete",
            description =
                    "Exit once all writes that were acknowledged so far are printed. This waits for missing nodes.")
    private boolean untilComplete;

    @Option(
            names = "--retries",
            paramLabel = "NUMBER",
            description =
                    "How often a request is repeated if nodes are busy or unreachable. Default: 12, which takes a minute.")
    private int retries = 12;

    private final ListedKeys listedKeys = new ListedKeys();
    private List<String> missingNodes = List.of();

    private record Page(List<ScanResponse.Entry> entries, FeedPosition position, boolean complete) {}

    @Override
    protected ExitCode run() throws InterruptedException {
        // Else 'kvctl watch carts' would watch the bucket default, and fail only at its first change.
        if (!command.isEmpty()
                && !spec().commandLine().getParseResult().originalArgs().contains("--")) {
            throw CommandFailure.usage(
                    "unexpected argument '" + command.get(0) + "'",
                    "name a bucket with --bucket, and write -- before a command");
        }
        if (cursorFile != null && command.isEmpty() && !allowPipe && terminal().writesToPipe()) {
            throw CommandFailure.usage(
                    "standard output is a pipe, so the cursor would move beyond the lines that a crashed reader has not handled; nothing was read",
                    "name the reader as the handler of each page: kvctl watch ... -- COMMAND. To accept that loss, add --allow-pipe");
        }
        partition.refuseWith("--prefix", prefix != null);
        ChangesRequest.Builder filters = filters();
        Pace pace = Pace.retrying(retries);
        try (ClusterConnection cluster = connect()) {
            Topology topology = topology();
            listedKeys.learn(topology);
            if (partition.isSet()) {
                filters.setPrefix(partition.prefix(topology, bucket()));
            }
        }
        try (CursorFile file = cursorFile == null
                        ? null
                        : CursorFile.open(terminal().workingDirectory().resolve(cursorFile));
                RotatingConnection cluster =
                        new RotatingConnection(Endpoint.of(options()), options().timeout(), pace)) {
            follow(cluster, filters.build(), file);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot keep the cursor in " + cursorFile + ": " + FileErrors.cause(e),
                    "correct that; the same command continues at the last cursor that was stored",
                    e);
        }
        return ExitCode.OK;
    }

    private ChangesRequest.Builder filters() {
        ChangesRequest.Builder filters = ChangesRequest.newBuilder().setBucket(bucket());
        if (prefix != null) {
            filters.setPrefix(key(prefix).bytes());
        }
        if (part != null) {
            Matcher numbers = PART.matcher(part);
            CommandFailure.require(
                    numbers.matches() && Integer.parseInt(numbers.group(1)) < Integer.parseInt(numbers.group(2)),
                    "--part takes an index from 0 and a larger count, such as 0/4, not " + part);
            BigInteger index = new BigInteger(numbers.group(1));
            BigInteger count = new BigInteger(numbers.group(2));
            BigInteger end = index.add(BigInteger.ONE).shiftLeft(HASH_BITS).divide(count);
            filters.setFirstHash(hash(index.shiftLeft(HASH_BITS).divide(count)))
                    .setLastHash(hash(end.subtract(BigInteger.ONE)));
        }
        return filters;
    }

    private static ByteString hash(BigInteger number) {
        return ByteString.fromHex("%032x".formatted(number));
    }

    private void follow(RotatingConnection cluster, ChangesRequest filters, @Nullable CursorFile file)
            throws IOException, InterruptedException {
        FeedPosition stored = file == null ? null : file.read();
        FeedPosition position = stored == null ? FeedPosition.start(existing) : stored;
        for (boolean ended = false; !ended; ) {
            Page page = read(cluster, filters, position);
            if (!deliver(page.entries().stream().map(this::lines).collect(Collectors.joining()))) {
                return;
            }
            ended = untilComplete && page.complete();
            if (file != null) {
                if (!page.entries().isEmpty()) {
                    syncOutput();
                }
                file.store(page.position(), page.entries().isEmpty() && !ended);
            }
            if (position.feed().isEmpty()) {
                say("watching " + bucket() + (existing ? ", beginning with its present keys" : " from now on"));
            }
            position = page.position();
        }
    }

    /** @return false if the reader has closed the pipe, or the disk is full */
    private boolean deliver(String lines) throws InterruptedException {
        if (!command.isEmpty()) {
            if (!lines.isEmpty()) {
                new PageHandler(command).handle(lines, continuation());
            }
            return true;
        }
        print(lines);
        boolean printed = !terminal().out().checkError();
        if (!printed && cursorFile != null) {
            say(
                    "warning: standard output is closed or full. " + cursorFile
                            + " continues after the pages that were printed, also if their reader has not handled them\n"
                            + "next: to have a page repeated until it is handled, name the handler: kvctl watch ... -- COMMAND");
        }
        return printed;
    }

    /** After a loss of power, the cursor must not be beyond the lines in a file. */
    private void syncOutput() throws IOException {
        Path output = terminal().regularOutputFile().orElse(null);
        if (output != null && Files.isReadable(output)) {
            DurableFiles.sync(output);
        }
    }

    private String continuation() {
        return cursorFile == null
                ? "only a watch with --cursor-file can continue without a gap"
                : "the same command continues without a gap";
    }

    private Page read(RotatingConnection cluster, ChangesRequest filters, FeedPosition from)
            throws InterruptedException {
        try {
            ByteString token = from.dueScan();
            if (token != null) {
                ScanRequest scan = ScanRequest.newBuilder()
                        .setBucket(filters.getBucket())
                        .setPrefix(filters.getPrefix())
                        .setFirstHash(filters.getFirstHash())
                        .setLastHash(filters.getLastHash())
                        .setOptions(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_QUORUM))
                        .setPageToken(token)
                        .build();
                ScanResponse page = cluster.scan(scan);
                return new Page(page.getEntriesList(), from.afterScan(page.getNextPageToken()), false);
            }
            ChangesRequest.Builder request = filters.toBuilder().setCursor(from.feed());
            if (!from.feed().isEmpty() && !(untilComplete && missingNodes.isEmpty())) {
                request.getWaitBuilder().setSeconds(WAIT.toSeconds()).setNanos(WAIT.toNanosPart());
            }
            ChangesResponse page = cluster.changes(request.build());
            noteMissing(page.getMissingNodesList());
            return new Page(
                    page.getEntriesList(),
                    from.afterChanges(page.getCursor()),
                    page.getComplete() && !from.awaitsExistingKeys());
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.text(),
                    nextStep(failure, !from.feed().isEmpty()),
                    failure);
        }
    }

    private @Nullable String nextStep(CommandFailure failure, boolean hasCursor) {
        if (FeedFailures.isOff(failure)) {
            return "turn the feed on: " + options().inSameCluster("kvctl bucket set") + " " + bucket()
                    + " --changes 3d";
        }
        if (FeedFailures.isExpired(failure)) {
            return "changes are missing: discard your copy" + (cursorFile == null ? "" : ", delete " + cursorFile)
                    + ", and begin again with --existing";
        }
        return switch (failure.exitCode()) {
            case USAGE ->
                hasCursor
                        ? "a cursor is valid only with the cluster, --bucket, --prefix and --part of the watch that stored it"
                        : failure.nextStep();
            case UNAVAILABLE, DEADLINE, CANNOT_CONNECT ->
                "check the nodes with 'kvctl cluster status'; " + continuation();
            default -> failure.nextStep();
        };
    }

    private void noteMissing(List<String> now) {
        if (!now.equals(missingNodes)) {
            say(
                    now.isEmpty()
                            ? "all nodes answer again"
                            : "warning: no answer from " + String.join(", ", now)
                                    + "; changes that no other node holds come later");
            missingNodes = now;
        }
    }

    private String lines(ScanResponse.Entry entry) {
        List<Sibling> siblings = Siblings.ordered(entry.getSiblingsList());
        if (options().json()) {
            JsonObject json = listedKeys.json(bucket(), entry.getKey());
            json.addProperty("found", !siblings.isEmpty());
            json.add("siblings", Json.array(siblings, Siblings::json));
            if (entry.getPartial()) {
                markPartial(json);
            }
            json.addProperty("context", ContextToken.text(entry.getContext()));
            return json + "\n";
        }
        if (entry.getPartial()) {
            sayPartial(bucket(), new Key(entry.getKey()));
        }
        String key = ValueText.whole(entry.getKey());
        if (siblings.isEmpty()) {
            return "del\t" + key + "\n";
        }
        return siblings.stream()
                .map(sibling -> "put\t" + key + "\t" + ValueText.whole(sibling.getValue())
                        + (sibling.hasExpireTime() ? "\t" + Siblings.expires(sibling) : "") + "\n")
                .collect(Collectors.joining());
    }
}
