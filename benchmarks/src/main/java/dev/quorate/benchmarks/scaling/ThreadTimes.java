package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.load.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Processor time of nodes in microseconds, by kind of thread, and what it allows on larger machines. Linux only. */
public record ThreadTimes(double loops, double log, double flush, double all) {
    static final ThreadTimes NONE = new ThreadTimes(0, 0, 0, 0);

    /** A machine is never used in full. */
    private static final double USABLE = 0.9;

    /** The most operations a second, and the part of a node that allows no more. */
    record Ceiling(double throughput, String fullFirst) {}

    /** Since the processes began. Without the compilers, whose work ends. */
    public static ThreadTimes of(ServerProcesses servers) throws IOException {
        ThreadTimes sum = NONE;
        for (long pid : servers.pids()) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                for (Path thread : threads.toList()) {
                    sum = sum.plus(ofThread(thread), 1);
                }
            }
        }
        return sum;
    }

    private static ThreadTimes ofThread(Path thread) throws IOException {
        try {
            String name = Files.readString(thread.resolve("comm")).strip();
            String times = Files.readString(thread.resolve("schedstat"));
            double micros = Long.parseLong(times.substring(0, times.indexOf(' '))) / 1e3;
            return new ThreadTimes(
                    name.startsWith("node-") ? micros : 0,
                    name.equals("quorate-log") ? micros : 0,
                    name.equals("quorate-flush") ? micros : 0,
                    name.contains("Compiler") ? 0 : micros);
        } catch (NoSuchFileException ended) {
            return NONE;
        }
    }

    ThreadTimes plus(ThreadTimes other, double factor) {
        return new ThreadTimes(
                loops + factor * other.loops,
                log + factor * other.log,
                flush + factor * other.flush,
                all + factor * other.all);
    }

    ThreadTimes dividedBy(double divisor) {
        return NONE.plus(this, 1 / divisor);
    }

    /** Of a cluster whose nodes each need this time for an operation, each on a machine of its own. */
    Ceiling ceiling(int loopCount, int cores) {
        Map.Entry<String, Double> slowest = Stream.of(
                        Map.entry("the loops", loops / loopCount),
                        Map.entry("the log's thread", log),
                        Map.entry("the flush", flush),
                        Map.entry("the cores", all / (USABLE * cores)))
                .max(Map.Entry.comparingByValue())
                .orElseThrow();
        return new Ceiling(1e6 / slowest.getValue(), slowest.getKey());
    }
}
