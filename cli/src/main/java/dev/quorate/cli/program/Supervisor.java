package dev.quorate.cli.program;

import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one command that needs something of kvctl, such as a lease or a cluster. While it is open, signals go to the command and do not end kvctl. {@link #run}
 * returns only when the command has ended, so the caller can then take away what the command needed.
 */
public final class Supervisor implements AutoCloseable {
    /** Further signals within one poll are dropped, as the system merges those that are pending. */
    private static final int MOST_PENDING_SIGNALS = 64;

    /** One for each poll. A large process needs a moment to end. */
    private static final int KILLS_BEFORE_WARNING = 40;

    private static final long LEAST_DEADLINE_CHANGE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Duration grace;
    private final PrintStream err;
    private final Queue<Signal> pending = new ArrayBlockingQueue<>(MOST_PENDING_SIGNALS);
    private final @Nullable SignalHandlers handlers;
    private final ProcessTree tree = new ProcessTree();
    private @Nullable Guard guard;
    private long guardedUntilNanos;
    private long kills;

    private @Nullable Thread preparing;
    private @Nullable Signal cancelledBy;

    /** What has to happen before the command can run. */
    public interface Preparation {
        void run() throws IOException, InterruptedException;
    }

    /**
     * How long the command may run.
     *
     * @param left may grow, as a lease is renewed
     * @param notice the command gets SIGTERM when so little time is left, and SIGKILL that much later
     */
    public record TimeLimit(Supplier<Duration> left, Duration notice) {
        public static final TimeLimit NONE = new TimeLimit(() -> Duration.ofDays(36_500), Duration.ZERO);
    }

    /** @param outOfTime whether the command was told to end because of its {@link TimeLimit} */
    public record Outcome(int exitCode, boolean outOfTime) {}

    /** @param grace the time between a signal that asks the command to end, and SIGKILL */
    public Supervisor(Terminal terminal, Duration grace) {
        this.grace = grace;
        this.err = terminal.err();
        // If another program has called kvctl as a method, the signals are that program's.
        this.handlers = terminal.in() == System.in ? new SignalHandlers(this::received) : null;
    }

    private synchronized void received(Signal signal) {
        if (preparing == null) {
            pending.offer(signal);
        } else if (signal.cancels() && cancelledBy == null) {
            cancelledBy = signal;
            preparing.interrupt();
        }
    }

    /** @return the code to exit with if a signal has interrupted the preparation. The caller then undoes it, and does not run the command */
    public OptionalInt prepare(Preparation preparation) throws IOException, InterruptedException {
        synchronized (this) {
            preparing = Thread.currentThread();
            List<Signal> early = List.copyOf(pending);
            pending.clear();
            early.forEach(this::received);
        }
        try {
            preparation.run();
        } catch (IOException | InterruptedException | RuntimeException failure) {
            if (endPreparation().isEmpty()) {
                throw failure;
            }
        }
        return endPreparation();
    }

    private synchronized OptionalInt endPreparation() {
        preparing = null;
        if (cancelledBy == null) {
            return OptionalInt.empty();
        }
        // The interrupt was this object's own, and must not disturb the cleaning up.
        var unused = Thread.interrupted();
        return OptionalInt.of(cancelledBy.exitCode());
    }

    /** Has another process ended as well if kvctl is killed. */
    public void guardAlso(long pid) {
        guard().watch(pid);
    }

    private Guard guard() {
        if (guard == null) {
            guard = new Guard(grace, err);
        }
        return guard;
    }

    public Outcome run(ProcessBuilder command, TimeLimit limit) throws InterruptedException {
        Guard started = guard();
        Ending ending = new Ending(grace, limit.notice());
        if (!limit.equals(TimeLimit.NONE)) {
            // Before the start, or a pause of kvctl soon after it would leave the command without a deadline.
            long nowNanos = System.nanoTime();
            guardUntil(ending.deadlineNanos(limit.left().get(), nowNanos));
        }
        Process process = Invocation.start(command);
        started.watch(process.pid());
        tree.add(process.toHandle());

        try {
            supervise(process, ending, limit);
        } catch (InterruptedException | RuntimeException failure) {
            tree.kill();
            throw failure;
        }
        return new Outcome(ending.exitCode(process.exitValue(), System.nanoTime()), ending.isOutOfTime());
    }

    private void supervise(Process process, Ending ending, TimeLimit limit) throws InterruptedException {
        long lookAtNanos = System.nanoTime();
        while (true) {
            for (Signal signal = pending.poll(); signal != null; signal = pending.poll()) {
                passOn(signal, process, ending);
            }
            long nowNanos = System.nanoTime();
            Duration left = limit.left().get();
            boolean running = process.isAlive();
            if (!running && ending.exited(process.exitValue(), nowNanos)) {
                Signal.TERM.sendTo(tree.look());
            }
            if (!running && !((ending.hasBegun() || left.isZero()) && tree.anyRuns())) {
                return;
            }
            if (ending.timeLeft(left, nowNanos)) {
                Signal.TERM.sendTo(tree.look());
            }
            if (!limit.equals(TimeLimit.NONE)) {
                guardUntil(ending.deadlineNanos(left, nowNanos));
            }
            if (ending.isKillDue(nowNanos)) {
                kill(process);
            }
            if (nowNanos - lookAtNanos >= 0) {
                lookAtNanos = nowNanos + ProcessTree.LOOK_INTERVAL.toNanos();
                tree.look();
            }
            if (running) {
                process.waitFor(ProcessTree.POLL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                Thread.sleep(ProcessTree.POLL_MILLIS);
            }
        }
    }

    /** A message is only for the command itself: the workers of a server may not survive a signal that is meant for their parent. */
    private void passOn(Signal signal, Process process, Ending ending) throws InterruptedException {
        if (signal.asksToEnd()) {
            ending.asked(signal, System.nanoTime());
            signal.sendTo(tree.look());
        } else if (process.isAlive()) {
            tree.look();
            if (!signal.sendTo(List.of(process.toHandle())) && process.isAlive()) {
                err.println("warning: kvctl may not pass SIG" + signal + " on to process " + process.pid());
            }
        }
    }

    private void guardUntil(long deadlineNanos) {
        if (Math.abs(deadlineNanos - guardedUntilNanos) >= LEAST_DEADLINE_CHANGE_NANOS) {
            guardedUntilNanos = deadlineNanos;
            guard().killAt(deadlineNanos);
        }
    }

    private void kill(Process process) {
        kills++;
        // A survivor may run for hours, and each attempt reads the whole process table.
        if (kills < KILLS_BEFORE_WARNING || kills % KILLS_BEFORE_WARNING == 0) {
            tree.kill();
        }
        if (kills == KILLS_BEFORE_WARNING) {
            String survivors = tree.look().stream()
                    .map(survivor -> Long.toString(survivor.pid()))
                    .collect(Collectors.joining(" "));
            err.println("warning: the command survives SIGKILL, as one of another user does; kvctl waits for it\n"
                    + "next: sudo kill " + (survivors.isEmpty() ? Long.toString(process.pid()) : survivors));
        }
    }

    @Override
    public void close() {
        if (guard != null) {
            guard.close();
        }
        if (handlers != null) {
            handlers.close();
        }
    }
}
