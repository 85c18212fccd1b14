package dev.quorate.benchmarks.load;

import dev.quorate.cli.local.ProcStat;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
