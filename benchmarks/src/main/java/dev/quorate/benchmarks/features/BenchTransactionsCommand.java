package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.EtcdCluster;
import dev.quorate.benchmarks.compare.EtcdTarget;
import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares transactions with linearizable puts, with those of another build, and with those of etcd. All take short turns, so that they meet the same machine. */
@Command(
        name = "transactions",
        description = "Compare transactions on three nodes with linearizable puts, with another build, and with etcd.",
        footer = {
            "",
            "The case 'busy' has --in-flight writes of existing keys in flight, and 'lone' has one. The case 'fresh' is like 'busy', but each"
                    + " write takes new keys. In 'distant', a proxy delays the links between the nodes, but not those of the client. It makes"
                    + " one write at a time, of existing and of new keys, in at most "
                    + BenchTransactionsCommand.MAX_DISTANT_ROUNDS + " rounds, and without etcd.",
            "",
            "The warm-up goes on in steps of 5 s, until the compilers use less than 3 %% of the nodes' processor time and the throughput"
                    + " rises by less than 3 %%. The report says whether that happened within --warm-up.",
            "",
            "Examples:",
            "  kvctl bench transactions --etcd etcd",
            "  kvctl bench transactions --versus ../quorate-before --cases busy,lone",
            "  kvctl bench transactions --cases distant --sizes 1,2"
        })
public final class BenchTransactionsCommand extends RivalsCommand {
    /** The delays make up nearly all of the latency, so the rounds hardly differ. */
    static final int MAX_DISTANT_ROUNDS = 5;

    /** For the same reason, the first tier of the compilers is enough. */
    private static final Duration MAX_DISTANT_WARM_UP = Duration.ofSeconds(10);

    /** A turn holds at least two transactions of ten round trips. */
    private static final int MIN_TURN_ROUND_TRIPS = 20;

    /** Ten of them fit into the usual timeout. */
    private static final long MAX_ROUND_TRIP_MILLIS = 200;

    /** What 1.4.0 and etcd allow. */
    private static final int MAX_SIZE = 128;

    private static final String BUCKET = "accounts";
    private static final byte[] VALUE = LoadOptions.value(100);

    /** Named as on the command line. */
    enum Case {
        busy,
        lone,
        fresh,
        distant
    }

    @Option(
            names = "--cases",
            paramLabel = "CASE",
            split = ",",
            defaultValue = "busy,lone,fresh,distant",
            description = "Cases to measure. Default: ${DEFAULT-VALUE}.")
    private Set<Case> cases;

    @Option(
            names = "--sizes",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,2,10",
            description = "Keys of each transaction; 1 stands for a plain put. Default: ${DEFAULT-VALUE}.")
    private Set<Integer> sizes;

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            description = "Existing keys, from which each write draws its own. Default: ${DEFAULT-VALUE}.")
    private long keys = 20_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Writes in flight in the cases busy and fresh. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--round-trip",
            paramLabel = "DURATION",
            defaultValue = "30ms",
            description = "Round trip between any two nodes in the case distant. Default: ${DEFAULT-VALUE}.")
    private Duration roundTrip;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 15;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "400ms",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "3m",
            description = "Longest warm-up of each build, for existing and for new keys. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    private final List<TransactionTable.Row> rows = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    @Override
    protected ExitCode run() throws Exception {
        checkOptions();
        Path theirs = otherLauncher();
        if (hasNearCase()) {
            measureNear(theirs);
        }
        if (cases.contains(Case.distant)) {
            measureDistant(theirs);
        }
        TransactionTable table = new TransactionTable(rows, roundTrip);
        JsonObject json = document();
        json.add("cases", table.json());
        json.add("notes", Json.strings(notes));
        return report(
                json,
                format(
                        "Three nodes, %d keys, values of %d B; medians of the rounds, and the geometric means of their ratios.\n\n%s\n%s\n",
                        keys, VALUE.length, table.text(), String.join("\n", notes)));
    }

    private void checkOptions() {
        require(!cases.isEmpty() && !sizes.isEmpty(), "--cases and --sizes each need a value");
        require(rounds >= 1, "--rounds must be at least 1, not " + rounds);
        sizes.forEach(
                size -> require(size >= 1 && size <= MAX_SIZE, "--sizes must be 1 to " + MAX_SIZE + ", not " + size));
        LoadOptions.checkKeys("--keys", keys);
        int largest = Collections.max(sizes);
        require(keys >= largest, "--keys must be at least " + largest + ", the largest of --sizes, not " + keys);
        LoadOptions.checkInFlight(inFlight);
        long millis = roundTrip.toMillis();
        // The proxy delays each direction by whole milliseconds.
        require(
                millis >= 2 && millis <= MAX_ROUND_TRIP_MILLIS && millis % 2 == 0,
                "--round-trip must be an even number of milliseconds from 2 to " + MAX_ROUND_TRIP_MILLIS + ", not "
                        + millis);
        require(
                cases.contains(Case.distant) || !hasOption("--round-trip"),
                "--round-trip applies only to distant nodes; add distant to --cases");
        require(
                hasNearCase() || !hasOption("--etcd"),
                "etcd does not run in the case distant; add busy, lone or fresh to --cases");
    }

    private boolean hasNearCase() {
        return cases.stream().anyMatch(each -> each != Case.distant);
    }

    private void measureNear(@Nullable Path theirLauncher) throws IOException, InterruptedException {
        try (EtcdCluster etcd = prepareEtcd();
                RunningCluster ours = start(folder(""), NODES);
                RunningCluster theirs = startOther(theirLauncher);
                PipelineTarget ourClient = clientOf(ours);
                PipelineTarget theirClient = theirs == null ? null : clientOf(theirs);
                EtcdTarget etcdClient =
                        etcd == null ? null : etcd.startWithClient(options().timeout(), VALUE)) {
            List<TransactionStore> stores = builds(ours, ourClient, theirs, theirClient);
            if (etcd != null && etcdClient != null) {
                fill(etcdClient, keys);
                stores.add(new TransactionStore(Kind.ETCD, etcdClient, etcdClient::putAll, etcd.processes(), keys));
                notes.add(etcd.version() + " runs in plaintext.");
            }
            TransactionTurns turns = new TransactionTurns(stores, this::say);
            List<TransactionLoad> existing = Stream.concat(
                            cases.contains(Case.busy) ? loads(inFlight, false, false) : Stream.empty(),
                            cases.contains(Case.lone) ? loads(1, false, false) : Stream.empty())
                    .distinct()
                    .toList();
            if (!existing.isEmpty()) {
                // Lone writes would take many times as long to make their code hot.
                List<TransactionLoad> warming = Stream.concat(loads(inFlight, false, false), existing.stream())
                        .distinct()
                        .toList();
                notes.add("With existing keys, " + turns.warmUp(warming, warmUp));
                rows.addAll(turns.measure(existing, rounds, duration));
            }
            // New keys come last, because they displace the terms that the nodes keep for the existing ones.
            if (cases.contains(Case.fresh)) {
                List<TransactionLoad> fresh = loads(inFlight, true, false).toList();
                notes.add("With new keys, " + turns.warmUp(fresh, warmUp));
                rows.addAll(turns.measure(fresh, rounds, duration));
            }
        }
    }

    /** On clusters of their own, because the proxy would take processor time from the other cases. */
    private void measureDistant(@Nullable Path theirLauncher) throws IOException, InterruptedException {
        try (RunningCluster ours = startProxied(folder(""), NODES, launcher());
                RunningCluster theirs =
                        theirLauncher == null ? null : startProxied(folder("-other"), NODES, theirLauncher);
                PipelineTarget ourClient = clientOf(ours);
                PipelineTarget theirClient = theirs == null ? null : clientOf(theirs)) {
            TransactionTurns turns = new TransactionTurns(builds(ours, ourClient, theirs, theirClient), this::say);
            turns.warmUp(loads(inFlight, false, false).toList(), Collections.min(List.of(warmUp, MAX_DISTANT_WARM_UP)));
            separate(ours);
            if (theirs != null) {
                separate(theirs);
            }
            rows.addAll(turns.measure(
                    Stream.concat(loads(1, false, true), loads(1, true, true)).toList(),
                    Math.min(rounds, MAX_DISTANT_ROUNDS),
                    Collections.max(List.of(duration, roundTrip.multipliedBy(MIN_TURN_ROUND_TRIPS)))));
            notes.add("A round trip between distant nodes takes " + roundTrip.toMillis()
                    + " ms, and the client is close to each of them.");
        }
    }

    private void separate(RunningCluster cluster) {
        String oneWay = roundTrip.toMillis() / 2 + "ms";
        cluster.dev(terminal(), List.of("disturb", "1", "2,3", "--delay", oneWay));
        cluster.dev(terminal(), List.of("disturb", "2", "3", "--delay", oneWay));
    }

    private Stream<TransactionLoad> loads(int users, boolean newKeys, boolean distant) {
        return sizes.stream().sorted().map(size -> new TransactionLoad(size, users, newKeys, distant));
    }

    private PipelineTarget clientOf(RunningCluster cluster) throws InterruptedException {
        cluster.administer("bucket", "create", BUCKET, "--type", "linearizable");
        return PipelineTarget.plain(cluster.access(), options().timeout(), BUCKET, VALUE, true);
    }

    private List<TransactionStore> builds(
            RunningCluster ours,
            PipelineTarget ourClient,
            @Nullable RunningCluster theirs,
            @Nullable PipelineTarget theirClient)
            throws InterruptedException {
        List<TransactionStore> stores = new ArrayList<>(List.of(filled(Kind.THIS_BUILD, ours, ourClient)));
        if (theirs != null && theirClient != null) {
            stores.add(filled(Kind.OTHER_BUILD, theirs, theirClient));
        }
        return stores;
    }

    private TransactionStore filled(Kind kind, RunningCluster cluster, PipelineTarget client)
            throws InterruptedException {
        fill(client, keys);
        return new TransactionStore(kind, client, client::putAll, cluster.processes(), keys);
    }
}
