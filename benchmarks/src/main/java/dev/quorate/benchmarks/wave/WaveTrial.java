package dev.quorate.benchmarks.wave;

import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.Slices;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sends one wave of traffic to a cluster, watches its size meanwhile, and reads the writes back. */
public final class WaveTrial {
    /** @param settle the longest wait after the wave for the cluster's first size */
    public record Plan(Wave wave, Duration warmUp, Duration settle, Path picture) {}

    private static final int MINUTE = 60;
    private static final int READ_BACK_ROUNDS = 3;

    private final Plan plan;
    private final Target target;
    private final WriteLedger ledger;
    private final Supplier<ClusterSize> cluster;
    private final Consumer<String> progress;
    private final List<WaveSample> samples = new ArrayList<>();
    private final List<WaveSample> minutes = new ArrayList<>();
    private boolean silent;

    /** @param target enters its operations in the ledger */
    public WaveTrial(
            Plan plan, Target target, WriteLedger ledger, Supplier<ClusterSize> cluster, Consumer<String> progress) {
        this.plan = plan;
        this.target = target;
        this.ledger = ledger;
        this.cluster = cluster;
        this.progress = progress;
    }

    public WaveResult run() throws InterruptedException {
        ClusterSize first = cluster.get();
        Loads.awaitAnswer(target);
        double warmUpSeconds = plan.warmUp().toMillis() / 1e3;
        OpenLoop load = new OpenLoop(
                target,
                ledger.work(),
                second -> plan.wave().rateAt(second - warmUpSeconds),
                OpenLoop.usualMostInFlight());
        progress.accept("warming up for " + DurationConverter.text(plan.warmUp()) + "; " + first.text());
        load.start();
        try {
            TimeUnit.NANOSECONDS.sleep(plan.warmUp().toNanos());
            load.recording().forget();
            follow(load, first);
        } finally {
            load.stop();
        }
        readBack();
        return new WaveResult(plan.wave(), first, samples, minutes, ledger.tally());
    }

    /** Divides a minute, and keeps the samples of a wave to a few thousand. */
    private int sampleSeconds() {
        double seconds = plan.wave().seconds() + plan.settle().toSeconds();
        return seconds <= 5 * MINUTE ? 1 : seconds <= 240 * MINUTE ? 5 : MINUTE;
    }

    private void follow(OpenLoop load, ClusterSize first) throws InterruptedException {
        // After a slow answer of the cluster, the samples that were missed are part of the next one.
        Slices slices = new Slices(load, Duration.ofSeconds(sampleSeconds()), WhenLate.MERGE);
        double end = plan.wave().seconds();
        ClusterSize size = first;
        Recording.Interval minute = Recording.Interval.sum(Stream.of());
        double minuteFrom = 0;
        double from = 0;
        for (boolean over = false; !over; ) {
            slices.awaitEnd();
            size = look(size);
            double to = slices.secondsSinceStart();
            over = to >= end
                    && (size.members() <= first.members()
                            || to >= end + plan.settle().toSeconds());
            if (over) {
                // Operations that hang now must count too.
                load.stop();
            }
            Recording.Interval interval = slices.cut().load();
            samples.add(WaveSample.of(from, to, interval, size));
            minute = Recording.Interval.sum(Stream.of(minute, interval));
            from = to;
            if (over || (long) to / MINUTE > (long) minuteFrom / MINUTE) {
                WaveSample whole = WaveSample.of(minuteFrom, to, minute, size);
                minutes.add(whole);
                progress.accept(whole.text());
                draw(first);
                minute = Recording.Interval.sum(Stream.of());
                minuteFrom = to;
            }
        }
    }

    private ClusterSize look(ClusterSize last) {
        try {
            ClusterSize size = cluster.get();
            silent = false;
            return size;
        } catch (CommandFailure failure) {
            if (!silent) {
                progress.accept("the last known size stands until a node answers again: " + failure.text());
            }
            silent = true;
            return last;
        }
    }

    /** A full disk does not end the measurement. */
    private void draw(ClusterSize first) {
        try {
            WaveResult soFar = new WaveResult(plan.wave(), first, samples, minutes, ledger.tally());
            ResultFiles.write(plan.picture(), new WavePicture(soFar).svg());
        } catch (IOException failure) {
            progress.accept("cannot write " + plan.picture() + ": " + failure.getMessage());
        }
    }

    /** No faster than the peak of the wave, or the cluster would grow again. */
    private void readBack() throws InterruptedException {
        for (int round = 0; round < READ_BACK_ROUNDS && ledger.unreadCount() > 0; round++) {
            int keys = ledger.unreadCount();
            progress.accept(Text.format(
                    "reading the last %,d writes back, for about %s",
                    keys, Text.span(keys / plan.wave().peak())));
            OpenLoop reads = new OpenLoop(target, ledger.unread(), plan.wave().peak());
            reads.start();
            reads.awaitEnd();
        }
    }
}
