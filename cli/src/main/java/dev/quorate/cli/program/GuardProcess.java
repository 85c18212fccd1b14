package dev.quorate.cli.program;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A small process beside kvctl, for the signals that kvctl cannot catch. It reads instructions from a pipe, which the system closes however kvctl ends, and
 * then stops the processes that it watches. It also kills them at a deadline, which a paused kvctl fails to move.
 */
public final class GuardProcess {
    static final String WATCH = "watch ";

    /** The JVMs of one machine read {@link System#nanoTime} from the same clock, so a time stays right while its line waits in the pipe. */
    static final String KILL_AT = "kill-at ";

    private final ProcessTree tree = new ProcessTree();
    private OptionalLong deadlineNanos = OptionalLong.empty();
    private boolean orphaned;

    private GuardProcess() {}

    /** @param arguments the time between SIGTERM and SIGKILL, in milliseconds */
    public static void main(String[] arguments) throws InterruptedException {
        GuardProcess guard = new GuardProcess();
        Thread reader = new Thread(guard::readInstructions, "instructions");
        reader.setDaemon(true);
        reader.start();
        guard.guard(Duration.ofMillis(Long.parseLong(arguments[0])));
    }

    private void readInstructions() {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                follow(line);
            }
        } catch (IOException broken) {
            System.err.println("kvctl: the guard cannot read its instructions: " + broken.getMessage());
        }
        synchronized (this) {
            orphaned = true;
            notifyAll();
        }
    }

    private synchronized void follow(String line) {
        if (line.startsWith(WATCH)) {
            ProcessHandle.of(Long.parseLong(line.substring(WATCH.length()))).ifPresent(tree::add);
        } else {
            deadlineNanos = OptionalLong.of(Long.parseLong(line.substring(KILL_AT.length())));
        }
        notifyAll();
    }

    private synchronized void guard(Duration grace) throws InterruptedException {
        while (!orphaned) {
            long leftNanos = leftNanos(ProcessTree.LOOK_INTERVAL);
            if (leftNanos > 0) {
                tree.look();
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos(ProcessTree.LOOK_INTERVAL));
            } else {
                tree.kill();
                wait(ProcessTree.LOOK_INTERVAL.toMillis());
            }
        }
        if (tree.anyRuns()) {
            tree.stop(Duration.ofNanos(leftNanos(grace)));
            // Only now: the reader of standard error may be gone or stalled.
            System.err.println(
                    "kvctl: killed; its guard has sent SIGTERM to the command, and SIGKILL to what was left");
        }
    }

    private long leftNanos(Duration atMost) {
        return deadlineNanos.isEmpty()
                ? atMost.toNanos()
                : Math.min(atMost.toNanos(), deadlineNanos.getAsLong() - System.nanoTime());
    }
}
