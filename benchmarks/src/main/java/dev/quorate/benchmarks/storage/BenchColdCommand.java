package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.LogAxis;
import dev.quorate.benchmarks.storage.ColdFigures.ColdPhase;
import dev.quorate.benchmarks.storage.ColdFigures.ReadsMode;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures reads that wait for the disk, and how they delay reads of keys in memory. */
@Command(
        name = "cold",
        description = "Measure reads of values that are on disk and not in memory.",
        footer = {
            "",
            "Starts a node, writes keys, and reads them cold: before each measurement, it stops the node,"
                    + " drops its data files from the page cache, starts the node and warms up its code with a few"
                    + " keys. Then it reads everything once and measures again. Two slow streams of reads of keys"
                    + " in memory run beside each measurement.",
            "",
            "While the files are cold, pages that the system reads ahead are dropped ten times a second, as"
                    + " on a machine whose data exceeds its memory. Needs Linux and GNU dd.",
            "",
            "Examples:",
            "  kvctl bench cold --save cold.json",
            "  kvctl bench cold --reads auto --keep-read-ahead",
            "  kvctl bench cold --quick"
        })
public final class BenchColdCommand extends OwnNodesCommand {

    private static final double HIGHEST_RATE = 10_000;

    /** One of this many keys is warm. Their pages are spread over the file, and each page holds some neighbours too. */
    private static final int KEYS_PER_WARM_KEY = 1_000;

    private static final int MOST_WARM_KEYS = 1_000;

    private static final int WARM_UP_USERS = 64;
    private static final Duration SETTLE = Duration.ofMillis(700);
    private static final long FORGET_MILLIS = 100;
    /** If more of the file than this is in memory, it is not cold. */
    private static final double MOST_RESIDENT = 0.2;

    @Option(
            names = "--reads",
            paramLabel = "HOW",
            split = ",",
            defaultValue = "loop,pool",
            description = "How the node reads its data file (setting storage.reads): ${COMPLETION-CANDIDATES}. Default:"
                    + " ${DEFAULT-VALUE}.")
    private List<ReadsMode> reads;

    @Option(names = "--key-count", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    private long keys = 1_000_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value, in bytes. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 1_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,64",
            description = "Operations in flight, one measurement for each number. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Warm-up of the node before each cold measurement. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--warm-rate",
            paramLabel = "PER_SECOND",
            defaultValue = "200",
            description = "Reads per second of each of the two streams of keys in memory. Default: ${DEFAULT-VALUE}.")
    private double warmRate;

    @Option(
            names = "--keep-read-ahead",
            description = "Keep the pages that the system reads ahead, as on a machine with enough memory.")
    private boolean keepReadAhead;

    @Option(names = "--quick", description = "Rough figures in a short time: 100000 keys, 1s each, 3s of warm-up.")
    private boolean quick;

    @Override
    protected ExitCode run() throws Exception {
        if (quick) {
            keys = 100_000;
            duration = Duration.ofSeconds(1);
            warmUp = Duration.ofSeconds(3);
        }
        LoadOptions.checkKeys("--key-count", keys);
        LoadOptions.checkValueSize("--value-size", 0, valueSize);
        inFlight.forEach(LoadOptions::checkInFlight);
        require(warmRate > 0 && warmRate <= HIGHEST_RATE, "--warm-rate must be above 0 and at most 10 thousand");
        try (RunningCluster running = start(1)) {
            Trial trial = new Trial(running);
            // Checked before the keys are written: without it, nothing can be measured.
            trial.drop();
            try (Target target = pipeline(running, valueSize, true)) {
                fill(target, keys);
            }
            List<ColdPhase> phases = ColdPhase.all(List.copyOf(new TreeSet<>(inFlight)));
            List<ColdFigures> figures = new ArrayList<>();
            for (ReadsMode each : new TreeSet<>(reads)) {
                figures.addAll(trial.run(each, phases));
            }
            long fileBytes = trial.fileBytes();
            Optional<Long> readAheadKib = PageCache.readAheadKib(trial.tables);
            String text = heading(fileBytes, readAheadKib) + "\n\n" + ColdFigures.markdown(figures, fileBytes);
            return report(json(figures, fileBytes, readAheadKib), text);
        }
    }

    private String heading(long fileBytes, Optional<Long> readAheadKib) {
        return format(
                "One node, %s keys of %d B, %,d MB in LMDB; the disk's read-ahead is %s and was %s.",
                LogAxis.text(keys),
                valueSize,
                fileBytes / 1_000_000,
                readAheadKib.map(kib -> kib + " KiB").orElse("unknown"),
                keepReadAhead ? "kept" : "dropped while it was cold");
    }

    private JsonObject json(List<ColdFigures> figures, long fileBytes, Optional<Long> readAheadKib) {
        JsonObject json = document();
        json.addProperty("keyCount", keys);
        json.addProperty("valueSize", valueSize);
        json.addProperty("durationSeconds", duration.toMillis() / 1e3);
        json.addProperty("warmUpSeconds", warmUp.toMillis() / 1e3);
        json.addProperty("warmRate", warmRate);
        json.addProperty("keepReadAhead", keepReadAhead);
        json.addProperty("dataFileBytes", fileBytes);
        readAheadKib.ifPresent(kib -> json.addProperty("readAheadKib", kib));
        json.add("phases", ColdFigures.json(figures));
        return json;
    }

    /** Reads values before and after they are in memory, beside slow streams of reads of keys that always are. */
    private final class Trial {

        private final RunningCluster running;
        private final Path tables;
        private final long warmKeys = Math.max(1, Math.min(MOST_WARM_KEYS, keys / KEYS_PER_WARM_KEY));

        Trial(RunningCluster running) {
            this.running = running;
            this.tables = running.data(running.nodes().get(0)).resolve("lmdb");
        }

        long fileBytes() {
            return Math.round(running.metrics().sum("storage_data_file_bytes"));
        }

        List<ColdFigures> run(ReadsMode reads, List<ColdPhase> phases) throws IOException, InterruptedException {
            running.cluster().override("QUORATE_STORAGE_READS", reads.name());
            // Keeps the keys of the stream in the memory table, however long a phase takes.
            running.cluster().override("QUORATE_STORAGE_FLUSH_AFTER", "1h");
            List<ColdFigures> all = new ArrayList<>();
            boolean warm = false;
            for (ColdPhase phase : phases) {
                if (phase.cold()) {
                    restartCold();
                } else if (!warm) {
                    readEverything();
                    warm = true;
                }
                ColdFigures figures = measure(phase, reads);
                say(figures.text());
                all.add(figures);
            }
            return all;
        }

        private void restartCold() throws IOException, InterruptedException {
            running.stop();
            drop();
            running.startAgain();
        }

        private void drop() throws InterruptedException {
            PageCache.requireDrop(tables);
        }

        private void readEverything() throws IOException, InterruptedException {
            say("reading everything once");
            PageCache.fill(tables);
            try (Target target = pipeline(running, valueSize, true)) {
                Loads.awaitAnswer(target);
                SortedMap<String, Long> failures = Loads.once(Operation.GET, target, 0, keys);
                if (!failures.isEmpty()) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE, "not all keys could be read: " + failures, "see the log of the node");
                }
            }
        }

        private ColdFigures measure(ColdPhase phase, ReadsMode reads) throws InterruptedException {
            // Separate clients, so that warm reads wait behind the others only in the node.
            try (Target asking = pipeline(running, valueSize, phase.keys() != ColdPhase.Keys.ABSENT);
                    Target trickling = pipeline(running, valueSize, true)) {
                Loads.awaitAnswer(asking);
                Loads.fill(trickling, keys, keys + warmKeys);
                if (phase.cold()) {
                    warmUp(trickling);
                }
                Load main = Loads.closed(asking, phase.inFlight(), Mix.onlyGets(), chooser(phase.keys()), 1);
                Load warmRecent = trickle(trickling, chooser(ColdPhase.Keys.RECENT));
                Load warmStored = trickle(trickling, random -> random.nextLong(warmKeys));
                warmRecent.start();
                warmStored.start();
                TimeUnit.NANOSECONDS.sleep(SETTLE.toNanos());
                try {
                    return measure(phase, reads, main, warmRecent, warmStored);
                } finally {
                    main.stop();
                    warmRecent.stop();
                    warmStored.stop();
                }
            }
        }

        /** Starts the main load, and measures it, both running streams and the node over the same time. */
        private ColdFigures measure(ColdPhase phase, ReadsMode reads, Load main, Load warmRecent, Load warmStored)
                throws InterruptedException {
            if (phase.cold()) {
                // Once more: pages that were read ahead for the warm keys are not mapped, so they can be dropped.
                drop();
                sayWhetherCold(PageCache.residentBytes(tables));
            } else {
                main.start();
                TimeUnit.NANOSECONDS.sleep(SETTLE.toNanos());
            }
            ServerProcesses node = running.processes();
            Optional<Long> resident = PageCache.residentBytes(tables);
            long faults = node.majorFaults();
            long diskBytes = node.diskReadBytes();
            Measurement.Begun asked = Measurement.begin(main, node);
            Measurement.Begun recent = Measurement.begin(warmRecent, node);
            Measurement.Begun stored = Measurement.begin(warmStored, node);
            try (Forgetting forgetting = phase.cold() && !keepReadAhead ? new Forgetting() : null) {
                if (phase.cold()) {
                    main.start();
                }
                TimeUnit.NANOSECONDS.sleep(duration.toNanos());
                return new ColdFigures(
                        phase,
                        reads,
                        asked.end(),
                        recent.end(),
                        stored.end(),
                        node.majorFaults() - faults,
                        node.diskReadBytes() - diskBytes,
                        new ColdFigures.Resident(resident, PageCache.residentBytes(tables)));
            }
        }

        /** Repeatedly drops pages that were read ahead but not used, as a machine with little memory does. */
        private final class Forgetting implements AutoCloseable {
            private final Thread thread = new Thread(this::run, "bench-forgetting");

            Forgetting() {
                thread.setDaemon(true);
                thread.start();
            }

            private void run() {
                try {
                    while (PageCache.drop(tables)) {
                        TimeUnit.MILLISECONDS.sleep(FORGET_MILLIS);
                    }
                } catch (InterruptedException closed) {
                    return;
                }
            }

            @Override
            public void close() throws InterruptedException {
                thread.interrupt();
                thread.join();
            }
        }

        private void warmUp(Target target) throws InterruptedException {
            say("warming up for " + DurationConverter.text(warmUp) + " with " + warmKeys + " keys");
            Load load = Loads.uniform(target, WARM_UP_USERS, Mix.onlyGets(), warmKeys);
            load.start();
            TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
            load.stop();
        }

        private Load trickle(Target target, KeyDistribution.Chooser keys) {
            return new OpenLoop(target, Work.random(Mix.onlyGets(), keys, 1), warmRate);
        }

        /** The numbers of stored keys come first, then keys that are written again at each start, then keys that do not exist. */
        private KeyDistribution.Chooser chooser(ColdPhase.Keys which) {
            long stored = keys;
            return switch (which) {
                case STORED -> random -> random.nextLong(stored);
                case RECENT -> random -> stored + random.nextLong(warmKeys);
                case ABSENT -> random -> stored + warmKeys + random.nextLong(stored);
            };
        }

        private void sayWhetherCold(Optional<Long> resident) {
            if (resident.isEmpty()) {
                say("cannot check that the data file is not in memory: fincore is missing");
            } else if (resident.get() > MOST_RESIDENT * fileBytes()) {
                say("warning: not cold, " + ColdFigures.percent(resident, fileBytes())
                        + " of the data file is still in memory");
            }
        }
    }
}
