package dev.quorate.cli.bulk;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Prints a line at intervals, also while the command waits for its input or for nodes. */
final class Progress {
    private Progress() {}

    /** The work of a command. */
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    static void during(Terminal terminal, Supplier<String> line, Work work) throws IOException, InterruptedException {
        long seconds = terminal.interactive() ? 2 : 10;
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            var unused = timer.scheduleWithFixedDelay(
                    () -> terminal.err().println("so far: " + line.get()), seconds, seconds, TimeUnit.SECONDS);
            work.run();
        } catch (CommandFailure failure) {
            terminal.err().println("stopped after: " + line.get());
            throw failure;
        } finally {
            timer.shutdownNow();
        }
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
