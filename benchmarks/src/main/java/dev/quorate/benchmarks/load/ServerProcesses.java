package dev.quorate.benchmarks.load;

import dev.quorate.cli.local.ProcStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Processor time and memory of all servers under test together; they must run on this machine. A process that was killed during the measurement
 * counts as zero, since its share is unknown.
 */
public record ServerProcesses(List<Long> pids) {

    public ServerProcesses {
        pids = List.copyOf(pids);
    }

    /** For servers whose processes are not known, such as those on other machines. */
    public static ServerProcesses none() {
        return new ServerProcesses(List.of());
    }

    boolean known() {
        return !pids.isEmpty();
    }

    public long cpuMicros() {
        return sum(pid -> ProcStat.of(pid).cpuTicks()) * TimeUnit.SECONDS.toMicros(1) / ProcStat.TICKS_PER_SECOND;
    }

    /** The part of {@link #cpuMicros} that a JVM's compilers used. It falls when a JVM with many cores ends an idle compiler thread. */
    public long compilerCpuMicros() {
        return sum(ServerProcesses::compilerNanos) / 1000;
    }

    private static long compilerNanos(long pid) throws IOException {
        long nanos = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("Compiler")) {
                        String times = Files.readString(thread.resolve("schedstat"));
                        nanos += Long.parseLong(times.substring(0, times.indexOf(' ')));
                    }
                } catch (IOException ended) {
                    continue;
                }
            }
        }
        return nanos;
    }

    /**
     * Their memory.
     *
     * @param ofFiles of it, pages of mapped files, above all LMDB's
     */
    public record Memory(long bytes, long ofFiles) {}

    public Memory memory() {
        return new Memory(residentBytes(), sum(ProcStat::residentFileBytes));
    }

    public long residentBytes() {
        return sum(ProcStat::residentBytes);
    }

    public long majorFaults() {
        return sum(pid -> ProcStat.of(pid).majorFaults());
    }

    public long diskReadBytes() {
        return sum(ProcStat::diskReadBytes);
    }

    public long writtenBytes() {
        return sum(ProcStat::writtenBytes);
    }

    private interface Figure {
        long of(long pid) throws IOException;
    }

    private long sum(Figure figure) {
        long sum = 0;
        for (long pid : pids) {
            try {
                sum += figure.of(pid);
            } catch (IOException ended) {
                continue;
            }
        }
        return sum;
    }
}
