package dev.quorate.cli;

import dev.quorate.cli.terminal.Terminal;
import dev.quorate.testing.Patience;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** One run of kvctl inside the test: what it printed where, and its exit code. */
record Run(int exitCode, String out, String err) {
    /** The time limit of requests, as a flag or a variable takes it. It only guards against hangs. */
    static final String TIMEOUT = Patience.LIMIT.toSeconds() + "s";

    /** Adds {@link #TIMEOUT} to an environment that names no time limit. */
    static Map<String, String> patient(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.putIfAbsent("KVCTL_TIMEOUT", TIMEOUT);
        return all;
    }

    static Run of(Path workingDirectory, Map<String, String> environment, String in, String... arguments) {
        return of(workingDirectory, environment, in, false, arguments);
    }

    static Run of(
            Path workingDirectory,
            Map<String, String> environment,
            String in,
            boolean interactive,
            String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(in.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                patient(environment),
                workingDirectory,
                interactive);
        int exitCode = Kvctl.run(terminal, arguments);
        return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
