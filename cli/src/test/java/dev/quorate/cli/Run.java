package dev.quorate.cli;

import dev.quorate.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** One run of kvctl inside the test: what it printed where, and its exit code. */
record Run(int exitCode, String out, String err) {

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
                environment,
                workingDirectory,
                interactive);
        int exitCode = Kvctl.run(terminal, arguments);
        return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
