package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.report.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Puts the same workloads on several stores in short turns, so that all meet the same machine, and one store at a time has its processors. */
record StoreTurns(List<Contender> contenders, List<Workload> workloads, int inFlight, Consumer<String> progress) {
    private static final long KEYS_AT_ONCE = 10_000;
    private static final int WARM_UP_PASSES = 2;
    /** Of a native store, only the client has to be compiled. */
    private static final int NATIVE_WARM_UP_DIVISOR = 10;

    /** A store rests for minutes while the others warm up. In its first turns after that, Quorate has as little as a third of its throughput. */
    private static final int DROPPED_ROUNDS = 1;

    /** A fixed rate also takes paths that the warm-up at the maximum has not compiled. */
    private static final int DROPPED_ROUNDS_AT_RATE = 2;

    private static final int MAXIMUM_ROUNDS = 3;

    private static final Duration SETTLE = Duration.ofMillis(200);
    private static final Duration SETTLE_AFTER_A_PAUSE = Duration.ofSeconds(1);

    /** Nodes are idle when they use at most a tenth of one core for this long. */
    private static final Duration IDLE_WINDOW = Duration.ofMillis(100);

    private record Side(Contender store, Workload workload) {}

    /** Fills each store, and runs every workload on it. Contenders that share nodes on a JVM also share their warm-up. */
    void prepare(long keys, Duration warmUp) throws InterruptedException {
        Set<ServerProcesses> filled = new HashSet<>();
        for (Contender each : contenders) {
            if (filled.add(each.servers())) {
                progress.accept("writing " + keys + " keys to " + each.name());
                fill(loader(each), keys);
            }
            progress.accept("warming up " + each.name());
            long sharing = contenders.stream()
                    .filter(other -> other.servers().equals(each.servers()))
                    .count();
            warmUp(each, warmUp.dividedBy(each.setting().runsOnJvm() ? sharing : NATIVE_WARM_UP_DIVISOR));
        }
    }

    /** A pool has only as many connections as operations are in flight, and with few of them each write to Valkey can take a second. */
    private Target loader(Contender store) {
        return contenders.stream()
                .filter(other ->
                        other.servers().equals(store.servers()) && other.setting() == StoreSetting.VALKEY_BATCHED)
                .findFirst()
                .orElse(store)
                .target();
    }

    private static void fill(Target target, long keys) throws InterruptedException {
        Loads.awaitAnswer(target);
        for (long first = 0; first < keys; first += KEYS_AT_ONCE) {
            long endExclusive = Math.min(keys, first + KEYS_AT_ONCE);
            // A cold store may miss some deadlines, so only a second failure ends the run.
            if (!Loads.once(Target.Operation.PUT, target, first, endExclusive).isEmpty()) {
                Loads.fill(target, first, endExclusive);
            }
        }
    }

    private void warmUp(Contender each, Duration duration) throws InterruptedException {
        Duration pass = duration.dividedBy(WARM_UP_PASSES);
        for (int number = 1; number <= WARM_UP_PASSES; number++) {
            for (Workload workload : workloads) {
                Loads.measured(
                        load(each, workload, -number), each.servers(), Duration.ZERO, pass.dividedBy(workloads.size()));
            }
            // Under load, compilers fall behind.
            awaitIdle(each, pass.dividedBy(4));
        }
    }

    /** Each workload at each rate. A relative rate refers to what the first contender reaches with that workload now. */
    StoreTurns at(Collection<Rate> rates, Duration duration) throws InterruptedException {
        List<Workload> paced = new ArrayList<>();
        for (Workload workload : workloads) {
            double maximum = rates.stream().anyMatch(Rate::relative) ? maximum(workload, duration) : 0;
            rates.forEach(rate -> paced.add(rate.applyTo(workload, maximum)));
        }
        return new StoreTurns(contenders, paced, inFlight, progress);
    }

    private double maximum(Workload workload, Duration duration) throws InterruptedException {
        progress.accept("measuring the maximum of " + contenders.get(0).name());
        List<Double> throughputs = new ArrayList<>();
        new Turns(1, MAXIMUM_ROUNDS, line -> {})
                .take(
                        contenders.subList(0, 1),
                        (store, round) -> turn(store, workload, seed(workload, round), duration),
                        (store, turn) -> throughputs.add(turn.measured().throughput()));
        return Spread.of(throughputs).median();
    }

    /** Adds to the turns of each contender, so that equal positions hold the same workload and round. */
    void measure(int rounds, Duration duration, Margin margin) throws InterruptedException {
        List<List<Side>> groups = workloads.stream()
                .map(workload -> contenders.stream()
                        .map(store -> new Side(store, workload))
                        .toList())
                .toList();
        signal(contenders, "-STOP");
        boolean atRate = workloads.get(0).rate() > 0;
        Turns.Extension extension = margin.extension(() -> StoreFigures.widestMargin(
                contenders.stream().map(Contender::figures).toList(), atRate));
        new Turns(atRate ? DROPPED_ROUNDS_AT_RATE : DROPPED_ROUNDS, rounds, progress, extension)
                .takeInGroups(
                        groups,
                        (side, round) -> turn(side.store, side.workload, seed(side.workload, round), duration),
                        (side, turn) -> side.store.turns().add(turn.json()));
        signal(contenders, "-CONT");
    }

    /** The stores get the same sequences of keys as each other, and new ones for each workload and round. */
    private long seed(Workload workload, int round) {
        return (long) round * workloads.size() + workloads.indexOf(workload);
    }

    private Contender.Turn turn(Contender each, Workload workload, long seed, Duration duration)
            throws InterruptedException {
        ServerProcesses servers = each.servers();
        Load load = load(each, workload, seed);
        signal(List.of(each), "-CONT");
        load.start();
        Thread.sleep((each.setting().pausedBetweenTurns() ? SETTLE_AFTER_A_PAUSE : SETTLE).toMillis());
        long othersBefore = othersCpuMicros(servers);
        Recording.Interval before = load.recording().take();
        Measurement measured = Measurement.take(load, servers, duration);
        long others = othersCpuMicros(servers) - othersBefore;
        load.stop();
        // A timeout is longer than a turn, so it would never count without this.
        for (Recording.Interval outside : List.of(before, load.recording().take())) {
            Failures.add(measured.failures(), outside.failures());
        }
        signal(List.of(each), "-STOP");
        long residentBytes = servers.residentBytes();
        long cpuAtEnd = servers.cpuMicros();
        awaitIdle(each, duration.multipliedBy(2));
        return new Contender.Turn(workload.name(), measured, residentBytes, servers.cpuMicros() - cpuAtEnd, others);
    }

    private Load load(Contender each, Workload workload, long seed) {
        return Loads.paced(each.target(), workload.rate(), inFlight, workload.mix(), workload.keys(), seed);
    }

    private long othersCpuMicros(ServerProcesses own) {
        return contenders.stream()
                .map(Contender::servers)
                .distinct()
                .filter(servers -> !servers.equals(own))
                .mapToLong(ServerProcesses::cpuMicros)
                .sum();
    }

    private static void awaitIdle(Contender each, Duration patience) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        while (System.nanoTime() < giveUpAtNanos) {
            long before = each.servers().cpuMicros();
            Thread.sleep(IDLE_WINDOW.toMillis());
            long usedMicros = each.servers().cpuMicros() - before;
            if (usedMicros <= TimeUnit.MICROSECONDS.convert(IDLE_WINDOW) / 10 && !hasForked(each)) {
                return;
            }
        }
    }

    /** Valkey rewrites its append-only file in a child process. */
    private static boolean hasForked(Contender each) {
        return !each.setting().runsOnJvm()
                && each.servers().pids().stream()
                        .flatMap(pid -> ProcessHandle.of(pid).stream())
                        .flatMap(ProcessHandle::children)
                        .findAny()
                        .isPresent();
    }

    /** Signals those of these stores that are paused between their turns. */
    private static void signal(List<Contender> stores, String option) throws InterruptedException {
        for (Contender each : stores) {
            if (each.setting().pausedBetweenTurns()) {
                OtherStore.signal(each.servers(), option);
            }
        }
    }
}
