package dev.quorate.cli.program;

import dev.quorate.cli.local.ProcStat;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Remembers the descendants of processes, because they cannot be found once their parent has ended. Confined to one thread. */
final class ProcessTree {
    /** Between two looks for children, each of which reads the machine's whole process table. */
    static final Duration LOOK_INTERVAL = Duration.ofMillis(500);

    static final long POLL_MILLIS = 50;

    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    void add(ProcessHandle process) {
        members.add(process);
    }

    /** Looks for new descendants, and returns all members that run. */
    List<ProcessHandle> look() {
        members.removeIf(member -> !runs(member));
        List<ProcessHandle> roots = members.stream()
                .filter(member -> member.parent().filter(members::contains).isEmpty())
                .toList();
        roots.forEach(root -> root.descendants().filter(ProcessTree::runs).forEach(members::add));
        return List.copyOf(members);
    }

    boolean anyRuns() {
        return members.stream().anyMatch(ProcessTree::runs);
    }

    /** @param grace the time between SIGTERM and SIGKILL */
    void stop(Duration grace) throws InterruptedException {
        long killAtNanos = System.nanoTime() + grace.toNanos();
        look().forEach(ProcessHandle::destroy);
        while (anyRuns() && System.nanoTime() - killAtNanos < 0) {
            Thread.sleep(POLL_MILLIS);
        }
        kill();
    }

    void kill() {
        try {
            look();
        } finally {
            members.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** For Java, an ended process lives until its exit code is collected. In a container, that may never happen to an orphan. */
    private static boolean runs(ProcessHandle process) {
        try {
            return process.isAlive() && !ProcStat.of(process.pid()).ended();
        } catch (IOException goneOrNotLinux) {
            return process.isAlive();
        }
    }
}
