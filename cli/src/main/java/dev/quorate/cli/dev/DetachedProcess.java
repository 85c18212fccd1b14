package dev.quorate.cli.dev;

import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.local.SerialCollector;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Processes that outlive the command that started them. */
final class DetachedProcess {
    /** For a small JVM to start, or for a signal to take effect. It only guards against hangs: on a busy machine, a start can take half a minute. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(40);

    private DetachedProcess() {}

    /** Writes down a process, so that later commands find it. */
    interface Recorder {
        void write(ProcessIdentity process) throws IOException;
    }

    /** The command for a small JVM with the classes of this one. */
    static List<String> java(String heap, String mainClass) {
        return java(heap, mainClass, System.getenv());
    }

    static List<String> java(String heap, String mainClass, Map<String, String> environment) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SerialCollector.unlessOneIsNamed(environment));
        command.addAll(List.of(
                "-Xmx" + heap,
                "-XX:MaxDirectMemorySize=32m",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Duser.language=en",
                "-cp",
                System.getProperty("java.class.path"),
                mainClass));
        return command;
    }

    /**
     * The program begins only when its process is recorded. If this command fails or is killed before, the process reads the end of its input and ends: no
     * later command could find it.
     *
     * @param detached false for the session of this command, whose signals the process then gets as well
     */
    static ProcessIdentity launchRecorded(
            List<String> command,
            boolean detached,
            Path directory,
            Map<String, String> variables,
            Path log,
            Recorder recorder)
            throws IOException {
        List<String> gated = new ArrayList<>(List.of("sh", "-c", "read -r go && exec \"$@\" </dev/null", "sh"));
        gated.addAll(command);
        Process process = builder(gated, detached, directory, variables)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        try (OutputStream gate = process.getOutputStream()) {
            ProcessIdentity identity = ProcessIdentity.of(process.pid())
                    .orElseThrow(() -> new CommandFailure(ExitCode.FAILURE, "sh ended at once", "see " + log));
            recorder.write(identity);
            gate.write('\n');
            return identity;
        }
    }

    /** A program in the session of this command, which reads all its output. */
    static Process attached(List<String> command, Path directory, Map<String, String> variables) throws IOException {
        return builder(command, false, directory, variables).start();
    }

    private static ProcessBuilder builder(
            List<String> command, boolean detached, Path directory, Map<String, String> variables) {
        List<String> words = new ArrayList<>();
        // In a session of its own, the process does not get the signals that a closing terminal sends to kvctl's
        // process group.
        if (detached && onPath("setsid")) {
            words.add("setsid");
        }
        words.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.directory(directory.toFile());
        builder.environment().keySet().removeIf(DetachedProcess::isWithheld);
        builder.environment().putAll(variables);
        builder.redirectErrorStream(true);
        return builder;
    }

    /** The files hold all settings but the number of loops. A variable of the user would override them on every node, and give all the same port or folder. */
    static boolean isWithheld(String variable) {
        return variable.startsWith("QUORATE_") && !variable.equals("QUORATE_LOOPS");
    }

    /** Checks again, just before it sends the signal, that the id still belongs to this process. */
    static void signal(String name, ProcessIdentity process) throws IOException, InterruptedException {
        if (!process.alive()) {
            return;
        }
        // Every shell has kill built in; the program is missing on small systems.
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .redirectErrorStream(true)
                .start();
        String said = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (kill.waitFor() != 0 && process.alive()) {
            throw new CommandFailure(
                    ExitCode.DENIED, "cannot signal process " + process.pid() + ": " + said.strip(), null);
        }
    }

    /** Waits for the effect: a process takes a signal only when it next gets a processor. */
    static void pause(ProcessIdentity process, Duration patience) throws IOException, InterruptedException {
        signal("STOP", process);
        await(() -> process.paused().orElse(true), patience);
    }

    /** Returns when the process has ended, so that it holds no port or lock, and writes no file any more. */
    static void kill(ProcessIdentity process) throws IOException, InterruptedException {
        signal("KILL", process);
        if (!awaitEnd(process, PATIENCE)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "process " + process.pid() + " did not end within " + PATIENCE.toSeconds() + " s after SIGKILL",
                    "inspect it with ps");
        }
    }

    static boolean awaitEnd(ProcessIdentity process, Duration patience) throws InterruptedException {
        return await(() -> !process.alive(), patience);
    }

    static boolean await(BooleanSupplier condition, Duration patience) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > giveUpAtNanos) {
                return false;
            }
            Thread.sleep(POLL.toMillis());
        }
        return true;
    }

    private static boolean onPath(String program) {
        String path = System.getenv("PATH");
        if (path == null) {
            return false;
        }
        for (String directory : path.split(":", -1)) {
            if (Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }
}
