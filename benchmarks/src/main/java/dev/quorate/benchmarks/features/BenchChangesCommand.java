package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.ClosedLoop;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Watch;
import dev.quorate.sdk.WatchEntry;
import dev.quorate.sdk.WatchPage;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the cost of a change feed: a bucket with one and a bucket without take short turns in one cluster. Then a consumer follows a steady load,
 * which shows how soon a change arrives.
 */
@Command(
        name = "changes",
        description =
                "Measure what a change feed costs the puts of three nodes, and how soon a consumer gets a change.",
        footer = {
            "",
            "Every put writes a new key of 100 B, so the nodes log each.",
            "",
            "Example:",
            "  kvctl bench changes --rate 2000"
        })
public final class BenchChangesCommand extends OwnNodesCommand {
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;
    private static final String FEED = "feed";
    private static final Duration SETTLE = Duration.ofMillis(60);
    private static final Duration TURN = Duration.ofMillis(440);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 100;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Rounds of 1 s, after as many that do not count. Default: ${DEFAULT-VALUE}.")
    private int rounds = 40;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Puts a second while the consumer follows. Default: ${DEFAULT-VALUE}.")
    private int rate = 1_000;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description = "How long the consumer follows, after a warm-up as long. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    private final AtomicLong nextKey = new AtomicLong();

    /** The writer of one bucket, with its rounds. */
    private record Side(Target target, List<Measurement> rounds) {}

    /** @param delays from the start of each put to its first event */
    private record Delivery(long puts, long events, Histogram delays) {}

    @Override
    protected ExitCode run() throws Exception {
        require(rounds >= 1 && rate >= 1 && rate <= 100_000, "--rounds must be at least 1, and --rate 1 to 100000");
        try (RunningCluster cluster = start(3)) {
            cluster.administer("bucket", "create", FEED, "--changes", "1d");
            List<Measurement> with = new ArrayList<>();
            List<Measurement> without = new ArrayList<>();
            try (Target feed = writer(cluster, FEED);
                    Target plain = writer(cluster, "default")) {
                Loads.awaitAnswer(feed);
                Loads.awaitAnswer(plain);
                say("comparing the puts");
                new Turns(rounds, rounds, this::say)
                        .take(
                                List.of(new Side(feed, with), new Side(plain, without)),
                                (side, round) -> turn(cluster, side.target),
                                (side, measured) -> side.rounds.add(measured));
                say("following the feed");
                follow(cluster, feed);
                return report(with, without, follow(cluster, feed));
            }
        }
    }

    /** Each value begins with the time of its put. */
    private Target writer(RunningCluster cluster, String bucket) {
        return new PipelineTarget(
                cluster.access().sdk(),
                options().timeout(),
                bucket,
                key -> ByteBuffer.allocate(VALUE_SIZE)
                        .putLong(System.nanoTime())
                        .array(),
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
    }

    private Work.Step newPut() {
        return new Work.Step(Operation.PUT, nextKey.getAndIncrement());
    }

    private Measurement turn(RunningCluster cluster, Target target) throws InterruptedException {
        Load load = new ClosedLoop(target, Collections.nCopies(IN_FLIGHT, this::newPut));
        return Loads.measured(load, cluster.processes(), SETTLE, TURN);
    }

    /** Counts the events of the first puts, and lets the load go on until each of them has had one. */
    private Delivery follow(RunningCluster cluster, Target feed) throws InterruptedException {
        int puts = Math.toIntExact(Math.max(1, rate * duration.toMillis() / 1000));
        long firstKey = nextKey.get();
        long giveUpAtNanos = System.nanoTime() + duration.plus(PATIENCE).toNanos();
        BitSet seen = new BitSet();
        Histogram delays = new Histogram(3);
        long events = 0;
        try (QuorateClient client = cluster.access()
                        .sdk()
                        .requestTimeout(PipelineTarget.bounded(options().timeout()))
                        .build();
                PatientTarget patient = new PatientTarget(feed)) {
            Watch<byte[]> watch = client.bucket(FEED, Codec.of(value -> value, bytes -> bytes))
                    .watch();
            next(watch, giveUpAtNanos);
            Load load = new OpenLoop(patient, this::newPut, rate);
            load.start();
            while (delays.getTotalCount() < puts && System.nanoTime() < giveUpAtNanos) {
                for (WatchEntry<byte[]> entry : next(watch, giveUpAtNanos).entries()) {
                    long number = BenchKey.numberOf(entry.keyBytes()) - firstKey;
                    if (number < 0 || number >= puts) {
                        continue;
                    }
                    events++;
                    if (entry.versioned().isPresent() && !seen.get((int) number)) {
                        seen.set((int) number);
                        delays.recordValue(System.nanoTime()
                                - ByteBuffer.wrap(entry.versioned()
                                                .siblings()
                                                .get(0)
                                                .value())
                                        .getLong());
                    }
                }
            }
            load.stop();
        }
        return new Delivery(puts, events, delays);
    }

    /** The position stays if busy nodes fail a read, so that only delays the events. */
    private static WatchPage<byte[]> next(Watch<byte[]> watch, long giveUpAtNanos) throws InterruptedException {
        while (true) {
            try {
                return watch.next();
            } catch (QuorateException failure) {
                if (!PatientTarget.mayPass(failure.reason().name()) || System.nanoTime() > giveUpAtNanos) {
                    throw failure;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private ExitCode report(List<Measurement> with, List<Measurement> without, Delivery delivery)
            throws IOException, InterruptedException {
        JsonObject json = document();
        json.add("with", Json.array(with, Measurement::json));
        json.add("without", Json.array(without, Measurement::json));
        json.addProperty("puts", delivery.puts);
        json.addProperty("delivered", delivery.delays.getTotalCount());
        json.addProperty("events", delivery.events);
        json.add("delayMicros", Latencies.of(delivery.delays).json());
        return report(
                json,
                format(
                        """
                Puts a second with a feed: %,.0f; to those without: %s; failed: %d
                At %,d puts a second, %,d of %,d were delivered, with %.2f events for each.
                From the start of a put to its event: %s
                """,
                        Spread.median(with, Measurement::throughput),
                        Ratio.byTurns(with, without, Measurement::throughput).text(),
                        Stream.concat(with.stream(), without.stream())
                                .mapToLong(Measurement::failed)
                                .sum(),
                        rate,
                        delivery.delays.getTotalCount(),
                        delivery.puts,
                        (double) delivery.events / delivery.puts,
                        Latencies.of(delivery.delays).text()));
    }
}
