package dev.quorate.cli.key;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A command that may run only while a lease is held. The command always ends before the lease is released, also when a signal ends kvctl. */
final class LeasedProcess implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    /** A look for children reads the machine's whole process table. */
    private static final int POLLS_PER_LOOK = 10;

    /** A process that a signal has ended exits with this plus the signal's number. */
    private static final int SIGNAL_BASE = 128;

    private final Lease lease;
    private final Duration grace;
    private final Terminal terminal;
    private final Thread onExit = new Thread(this::end, "end of the lease");
    private final ProcessTree tree = new ProcessTree();
    private @Nullable Process process;
    private boolean ended;

    /** @param grace the time between SIGTERM and SIGKILL */
    LeasedProcess(Lease lease, Duration grace, Terminal terminal) {
        this.lease = lease;
        this.grace = grace;
        this.terminal = terminal;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /** Returns the command's exit code. */
    int run(List<String> command) throws InterruptedException {
        Process started = start(command);
        Duration needed = grace.plusMillis(POLL_MILLIS);
        for (long polls = 0; !started.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS); polls++) {
            if (polls % POLLS_PER_LOOK == 0) {
                tree.addWithDescendants(started.toHandle());
            }
            if (lease.remaining().compareTo(needed) <= 0) {
                throw lost("the command was ended");
            }
        }
        synchronized (this) {
            if (!ended && !lease.isHeld()) {
                throw lost("the command may have run without it, and exited with " + started.exitValue());
            }
        }
        return started.exitValue();
    }

    private CommandFailure lost(String consequence) {
        return new CommandFailure(
                ExitCode.DEADLINE,
                lease + ", was lost; " + consequence,
                "check what the command has done, and the nodes with 'kvctl cluster status'; a longer --ttl outlasts longer faults");
    }

    private synchronized Process start(List<String> command) throws InterruptedException {
        if (ended) {
            throw new InterruptedException();
        }
        ProcessBuilder builder = new ProcessBuilder(asTyped(command)).inheritIO();
        builder.environment().put("QUORATE_FENCE", Long.toString(lease.fence()));
        try {
            process = builder.start();
            return process;
        } catch (IOException failure) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    String.valueOf(failure.getMessage()),
                    "check the name of the program, and that it is executable",
                    failure);
        }
    }

    /** The JVM encodes arguments by the locale, which under cron replaces all bytes beyond ASCII. A shell can restore them from escapes. */
    private static List<String> asTyped(List<String> command) {
        String line = command.stream().map(ShellWord::of).collect(Collectors.joining(" "));
        if (line.chars().allMatch(character -> character < 128)) {
            return command;
        }
        StringBuilder escaped = new StringBuilder();
        for (byte each : RawText.bytes(line).toByteArray()) {
            escaped.append("\\%03o".formatted(Byte.toUnsignedInt(each)));
        }
        return List.of("/bin/sh", "-c", "eval \"exec $(printf '" + escaped + "')\"");
    }

    private synchronized void end() {
        if (ended) {
            return;
        }
        ended = true;
        // Ctrl-C reaches the command too. A shell ends at once then, but its background jobs ignore that signal.
        if (process != null && (process.isAlive() || process.exitValue() > SIGNAL_BASE || !lease.isHeld())) {
            tree.addWithDescendants(process.toHandle());
            tree.stop(grace);
        }
        try {
            lease.release();
        } catch (QuorateException failure) {
            terminal.err()
                    .println("warning: the lease was not released, and ends with its TTL: " + failure.getMessage());
        }
    }

    @Override
    public void close() {
        end();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
    }
}
