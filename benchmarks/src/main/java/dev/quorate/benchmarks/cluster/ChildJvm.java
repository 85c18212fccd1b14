package dev.quorate.benchmarks.cluster;

import dev.quorate.cli.local.SerialCollector;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a part of a benchmark in its own JVM, so that its processor time and pauses do not affect the client that measures. It answers in lines, and
 * ends when its standard input is closed, so that it cannot outlive this process.
 */
public final class ChildJvm implements AutoCloseable {
    private final String name;
    private final Process process;
    private final BufferedReader lines;

    private ChildJvm(String name, Process process) {
        this.name = name;
        this.process = process;
        this.lines = process.inputReader(StandardCharsets.UTF_8);
    }

    public static ChildJvm start(Class<?> main, List<String> jvmOptions, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SerialCollector.unlessOneIsNamed(System.getenv()));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        return new ChildJvm(
                main.getSimpleName(),
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
    }

    /** Its next line of output. */
    public String line() throws IOException {
        @Nullable String line = lines.readLine();
        if (line == null) {
            throw new CommandFailure(ExitCode.FAILURE, "the process of " + name + " ended early", null);
        }
        return line;
    }

    /** Closes its standard input, which ends it. */
    public void end() throws IOException {
        process.getOutputStream().close();
    }

    /** In the child: returns when the parent calls {@link #end}, or has ended. */
    public static void awaitEnd() throws IOException {
        System.in.transferTo(OutputStream.nullOutputStream());
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
