package dev.quorate.benchmarks.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the threads of some JVMs have allocated on their heaps until one moment. It comes from {@code jcmd}, so it needs nothing of the program that they
 * run. A JVM rounds each thread's figure down to a unit of at most a hundredth of it, which is a MiB up to 100 GiB.
 *
 * @param byThread the key is the id of the process and that of the thread
 */
public record AllocatedBytes(Map<String, Long> byThread) {
    private static final Pattern THREAD = Pattern.compile("(?m)^\".*\" #(\\d+) .* allocated=(\\d+)([BKMG]) ");

    /** Empty if this Java has no {@code jcmd}, or a process does not answer it. Each process pauses for a moment. */
    public static Optional<AllocatedBytes> of(ServerProcesses processes) throws InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Map<Long, String> dumps = new HashMap<>();
        for (long pid : processes.pids()) {
            try {
                Process process = new ProcessBuilder(
                                jcmd, "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "Thread.print", "-e")
                        .redirectErrorStream(true)
                        .start();
                dumps.put(pid, new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
                process.waitFor();
            } catch (IOException missing) {
                return Optional.empty();
            }
        }
        return parse(dumps);
    }

    /** @param dumps by the id of the process; the result is empty if one has no figures, since the sum would be too low */
    static Optional<AllocatedBytes> parse(Map<Long, String> dumps) {
        Map<String, Long> byThread = new HashMap<>();
        for (Map.Entry<Long, String> dump : dumps.entrySet()) {
            int before = byThread.size();
            Matcher thread = THREAD.matcher(dump.getValue());
            while (thread.find()) {
                int shift = 10 * "BKMG".indexOf(thread.group(3));
                byThread.put(dump.getKey() + "#" + thread.group(1), Long.parseLong(thread.group(2)) << shift);
            }
            if (byThread.size() == before) {
                return Optional.empty();
            }
        }
        return Optional.of(new AllocatedBytes(byThread));
    }

    /** A thread that has ended meanwhile counts as zero. So does one whose figure has fallen, because it is rounded to a larger unit. */
    public long since(AllocatedBytes earlier) {
        return byThread.entrySet().stream()
                .mapToLong(
                        thread -> Math.max(0, thread.getValue() - earlier.byThread.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
