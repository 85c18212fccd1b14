package dev.quorate.benchmarks.faults;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Slices;
import dev.quorate.benchmarks.load.Slices.Slice;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Offers a cluster many times its maximum load, and measures what it answers, what it refuses, and how soon it recovers. */
final class OverloadTrial {
    /** In the order of time. */
    enum Phase {
        BEFORE,
        OVERLOAD,
        /** No operation begins; the last answers of the overload arrive. */
        DRAIN,
        AFTER
    }

    private final ServerProcesses servers;
    private final Target target;
    private final KeyDistribution.Chooser keys;
    private final int mostInFlight;
    private final List<OverloadSecond> seconds = new ArrayList<>();
    private final long beganNanos = System.nanoTime();

    /** @param mostInFlight operations in flight above which the generator drops new ones */
    OverloadTrial(ServerProcesses servers, Target target, long keys, int mostInFlight) {
        this.servers = servers;
        this.target = target;
        this.keys = KeyDistribution.uniform.over(keys);
        this.mostInFlight = mostInFlight;
    }

    Outcome outcome() {
        return new Outcome(seconds);
    }

    void offer(Phase phase, double operationsPerSecond, Duration duration) throws InterruptedException {
        Load load = new OpenLoop(
                target, Work.random(Mix.half(), keys, phase.ordinal() + 1), operationsPerSecond, mostInFlight);
        load.start();
        try {
            Slices slices = Slices.seconds(load, WhenLate.CATCH_UP);
            LongSupplier serversMicros = Slices.growthOf(servers::cpuMicros);
            LongSupplier clientMicros = Slices.growthOf(() -> Measurement.clientCpuNanos() / 1000);
            while (slices.recorded().compareTo(duration) < 0) {
                add(phase, slices.next(), serversMicros.getAsLong(), clientMicros.getAsLong());
            }
            load.stop();
            if (phase == Phase.OVERLOAD) {
                add(Phase.DRAIN, slices.cut(), serversMicros.getAsLong(), clientMicros.getAsLong());
            }
        } finally {
            load.stop();
        }
    }

    private void add(Phase phase, Slice slice, long serversMicros, long clientMicros) {
        seconds.add(new OverloadSecond(
                phase,
                slice.secondsAfter(beganNanos),
                slice.seconds(),
                slice.load(),
                servers.residentBytes(),
                serversMicros,
                clientMicros));
    }

    /** All seconds of a trial. */
    record Outcome(List<OverloadSecond> seconds) {
        /** The overload counts as over when p99 is at most this many times that before it. */
        private static final double AS_BEFORE = 2;

        private static final int IN_A_ROW = 5;

        Outcome {
            seconds = List.copyOf(seconds);
        }

        List<OverloadSecond> of(Phase phase) {
            return seconds.stream().filter(each -> each.phase() == phase).toList();
        }

        double goodput(Phase phase) {
            return perSecond(phase, OverloadSecond::answered);
        }

        double dropped(Phase phase) {
            return perSecond(phase, OverloadSecond::left);
        }

        long begunInOverload() {
            return seconds.stream()
                    .filter(each -> each.phase() == Phase.OVERLOAD || each.phase() == Phase.DRAIN)
                    .mapToLong(each -> each.answered() + each.failed())
                    .sum();
        }

        /** Weighted by time, since on a busy machine the intervals are not equal. */
        private double perSecond(Phase phase, ToLongFunction<OverloadSecond> count) {
            double passedSeconds =
                    of(phase).stream().mapToDouble(OverloadSecond::seconds).sum();
            return passedSeconds == 0 ? 0 : of(phase).stream().mapToLong(count).sum() / passedSeconds;
        }

        private Recording.Interval total(Phase phase) {
            return Recording.Interval.sum(of(phase).stream().map(OverloadSecond::load));
        }

        SortedMap<String, Long> failures(Phase phase) {
            return total(phase).failures();
        }

        Latencies response(Phase phase) {
            return Latencies.of(total(phase).response());
        }

        long mostResidentBytes(Phase phase) {
            return of(phase).stream()
                    .mapToLong(OverloadSecond::residentBytes)
                    .max()
                    .orElse(0);
        }

        /**
         * From the end of the overload until the first {@link #IN_A_ROW} seconds in a row without failures and with a p99 of at most twice that
         * before; negative if there were none. Later seconds may be worse, since other work on the machine causes such seconds at any time.
         */
        double recoveredAfterSeconds() {
            double usualMillis = response(Phase.BEFORE).p99Micros() / 1e3;
            double endSeconds = 0;
            double lastBadSeconds = 0;
            int good = 0;
            for (OverloadSecond second : seconds) {
                if (second.phase().ordinal() <= Phase.OVERLOAD.ordinal()) {
                    endSeconds = second.atSeconds();
                }
                if (second.phase() == Phase.AFTER
                        && second.load().failures().isEmpty()
                        && second.p99Millis() <= AS_BEFORE * usualMillis) {
                    good++;
                } else {
                    good = 0;
                    lastBadSeconds = second.atSeconds();
                }
                if (good == IN_A_ROW) {
                    return lastBadSeconds - endSeconds;
                }
            }
            return -1;
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            for (Phase phase : Phase.values()) {
                JsonObject each = new JsonObject();
                each.addProperty("seconds", of(phase).size());
                each.addProperty("goodput", Math.round(goodput(phase)));
                each.addProperty("dropped", Math.round(dropped(phase)));
                each.add("responseMicros", response(phase).json());
                each.addProperty("mostResidentBytes", mostResidentBytes(phase));
                each.add("failures", Json.numbers(failures(phase)));
                json.add(phase.name().toLowerCase(Locale.ROOT), each);
            }
            json.addProperty("recoveredAfterSeconds", Math.round(recoveredAfterSeconds() * 10) / 10.0);
            return json;
        }
    }
}
