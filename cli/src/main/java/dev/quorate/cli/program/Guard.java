package dev.quorate.cli.program;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts and instructs a {@link GuardProcess}, which ends the processes of kvctl if kvctl is killed or paused. */
final class Guard implements AutoCloseable {
    /** The guard must survive what a terminal or a service manager sends to the whole process group. */
    private static final String APART = """
            trap '' HUP INT QUIT TERM USR1 ALRM TSTP TTOU
            command -v setsid >/dev/null && exec setsid "$@"
            exec "$@"
            """;

    private final Process process;
    private final PrintStream err;
    private boolean gone;

    /** @param grace the time between SIGTERM and SIGKILL */
    Guard(Duration grace, PrintStream err) {
        this.err = err;
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        APART,
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx16m",
                        "-Xint",
                        "-Xrs",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        GuardProcess.class.getName(),
                        Long.toString(grace.toMillis()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // They may name another collector, a larger heap or an agent.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        try {
            process = builder.start();
        } catch (IOException failure) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot start the process that guards the command: " + failure.getMessage()
                            + "\nthe command was not run",
                    "check the limits on processes and memory",
                    failure);
        }
    }

    void watch(long pid) {
        send(GuardProcess.WATCH + pid);
    }

    /** @param deadlineNanos by {@link System#nanoTime}; replaces the earlier one */
    void killAt(long deadlineNanos) {
        send(GuardProcess.KILL_AT + deadlineNanos);
    }

    private void send(String line) {
        if (gone) {
            return;
        }
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException ended) {
            gone = true;
            err.println("warning: the guard, process " + process.pid()
                    + ", has ended; if kvctl is killed, its command will run on");
        }
    }

    /** Ends the guard, and leaves the processes that it watches alone. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
