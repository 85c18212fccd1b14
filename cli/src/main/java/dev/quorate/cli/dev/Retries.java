package dev.quorate.cli.dev;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;

/** For changes of a cluster that has just started, and may refuse them until its nodes have met. */
final class Retries {
    private static final long PAUSE_MILLIS = 100;

    private Retries() {}

    /** Repeats the step until it succeeds; after the time limit, or if an argument is wrong, it throws its last failure. */
    static void within(Duration patience, Runnable step) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                step.run();
                return;
            } catch (CommandFailure failure) {
                if (System.nanoTime() >= giveUpAtNanos || failure.exitCode() == ExitCode.USAGE) {
                    throw failure;
                }
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }
}
