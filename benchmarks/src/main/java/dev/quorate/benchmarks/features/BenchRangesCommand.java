package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.EtcdCluster;
import dev.quorate.benchmarks.compare.EtcdRanges;
import dev.quorate.benchmarks.compare.EtcdTarget;
import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.TypeName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the cost of pages, queues, counts, scans and watches with that in another build and in etcd. All take short turns, so that they meet the same machine. */
@Command(
        name = "ranges",
        description =
                "Compare pages, queues, counts, scans and watches on three nodes with another build and with etcd.",
        footer = {
            "",
            "The case 'page' reads " + RangeTrial.PAGE_KEYS
                    + " keys, and 'deleted' reads them behind --keys deleted ones. A step of a queue"
                    + " puts a key at the end, reads the first key and deletes it: 'fresh' takes a new queue for each turn, and 'queue'"
                    + " one that begins with --keys deleted keys. A turn has at most " + RangeTrial.MAX_QUEUE_STEPS
                    + " steps. 'query' reads --keys keys, and 'count' counts them. 'scan' reads a bucket of "
                    + RangeTrial.SMALL_BUCKET_KEYS + " keys beside one of --keys keys.",
            "",
            "'event' is the time from the start of a put to its event. 'idle' is the processor time that a watch adds to a second of"
                    + " idle nodes, measured with " + RangeWatches.IDLE_WATCHES
                    + " watches. --duration does not apply to these two.",
            "",
            "The client makes one call at a time, and reaches both builds with the Java SDK of this one. A wrong count, key or event"
                    + " ends the run with exit code 1. The processor time leaves out the JVMs' compilers, and needs Linux.",
            "",
            "Examples:",
            "  kvctl bench ranges --etcd etcd",
            "  kvctl bench ranges --versus ../quorate-before --cases page,deleted --keys 100000",
            "  kvctl bench ranges --type linearizable --reverse"
        })
public final class BenchRangesCommand extends RivalsCommand {
    private static final int MAX_KEYS = 1_000_000;

    /** With more, the queue could run out of sort keys. */
    private static final int MAX_ROUNDS = 1000;

    /** From this age on, the nodes may collect a deleted key. */
    private static final Duration TOMBSTONE_LIFE = Duration.ofMinutes(10);

    private static final byte[] VALUE = LoadOptions.value(100);

    private record Side(RangeTrial trial, RangeTable.Row row) {}

    @Option(
            names = "--cases",
            paramLabel = "CASE",
            split = ",",
            defaultValue = "page,deleted,fresh,queue,query,count,scan,event,idle",
            description = "Cases to measure. Default: ${DEFAULT-VALUE}.")
    private Set<RangeCase> cases;

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            description = "Keys that are deleted, counted, or in the large bucket. Default: ${DEFAULT-VALUE}.")
    private int keys = 10_000;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "Type of the buckets: ${COMPLETION-CANDIDATES}. Writes are strict. Default: ${DEFAULT-VALUE}.")
    private TypeName type = TypeName.latest;

    @Option(names = "--reverse", description = "Read pages, queues and queries from the highest key.")
    private boolean reverse;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "NUMBER",
            description = "Rounds before those, which do not count. Default: ${DEFAULT-VALUE}.")
    private int warmUpRounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "1s",
            description = "Duration of each turn. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    private final List<String> notes = new ArrayList<>();

    @Override
    protected ExitCode run() throws Exception {
        checkOptions();
        RangeTable table = measure(otherLauncher());
        JsonObject json = document();
        json.addProperty("keys", keys);
        json.addProperty("type", type.name());
        json.addProperty("reverse", reverse);
        json.add("cases", table.json());
        json.add("notes", Json.strings(notes));
        return report(
                json,
                format(
                        "Three nodes, buckets of the type %s, %s queries; medians of the rounds, and the geometric means of their ratios.\n\n%s%s",
                        type,
                        reverse ? "reverse" : "forward",
                        table.text(),
                        notes.isEmpty() ? "" : "\n" + String.join("\n", notes) + "\n"));
    }

    private void checkOptions() {
        require(!cases.isEmpty(), "--cases needs a value");
        require(keys >= 1 && keys <= MAX_KEYS, "--keys must be 1 to " + MAX_KEYS + ", not " + keys);
        require(rounds >= 1 && rounds <= MAX_ROUNDS, "--rounds must be 1 to " + MAX_ROUNDS + ", not " + rounds);
        require(
                warmUpRounds >= 0 && warmUpRounds <= MAX_ROUNDS,
                "--warm-up must be 0 to " + MAX_ROUNDS + " rounds, not " + warmUpRounds);
    }

    private RangeTable measure(@Nullable Path theirLauncher) throws IOException, InterruptedException {
        Duration timeout = options().timeout();
        RangeTrial.Plan plan = new RangeTrial.Plan(keys, reverse, duration, timeout);
        try (EtcdCluster etcd = prepareEtcd();
                RunningCluster ours = start(folder(""), NODES);
                RunningCluster theirs = startOther(theirLauncher);
                QuorateRanges ourClient = new QuorateRanges(ours, type, timeout, VALUE);
                QuorateRanges theirClient = theirs == null ? null : new QuorateRanges(theirs, type, timeout, VALUE);
                EtcdTarget etcdClient = etcd == null ? null : etcd.startWithClient(timeout, VALUE)) {
            List<RangeTrial> trials = new ArrayList<>();
            trials.add(new RangeTrial(Kind.THIS_BUILD, ourClient, ours.processes(), plan));
            if (theirs != null && theirClient != null) {
                trials.add(new RangeTrial(Kind.OTHER_BUILD, theirClient, theirs.processes(), plan));
            }
            if (etcd != null && etcdClient != null) {
                Loads.awaitAnswer(etcdClient);
                trials.add(new RangeTrial(Kind.ETCD, new EtcdRanges(etcdClient, timeout), etcd.processes(), plan));
                notes.add(etcd.version() + " runs in plaintext.");
            }
            return takeTurns(trials);
        }
    }

    /** The turns of one case on all stores follow each other directly. */
    private RangeTable takeTurns(List<RangeTrial> trials) throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (RangeTrial trial : trials) {
            say("writing the keys: " + trial.kind().text());
            trial.fill(cases);
        }
        List<List<Side>> groups = cases.stream()
                .sorted()
                .map(each -> trials.stream()
                        .map(trial -> new Side(trial, new RangeTable.Row(each, trial.kind(), new ArrayList<>())))
                        .toList())
                .toList();
        new Turns(warmUpRounds, rounds, this::say)
                .takeInGroups(
                        groups,
                        (side, round) -> side.trial.take(side.row.rangeCase()),
                        (side, cost) -> side.row.rounds().add(cost));
        boolean passesDeletedKeys = cases.contains(RangeCase.deleted) || cases.contains(RangeCase.queue);
        if (passesDeletedKeys && System.nanoTime() - beganNanos > TOMBSTONE_LIFE.toNanos()) {
            notes.add("The run took more than " + TOMBSTONE_LIFE.toMinutes()
                    + " minutes, so the nodes may have collected deleted keys. Choose fewer --cases or --rounds.");
        }
        return new RangeTable(
                groups.stream().flatMap(List::stream).map(Side::row).toList(), keys);
    }
}
