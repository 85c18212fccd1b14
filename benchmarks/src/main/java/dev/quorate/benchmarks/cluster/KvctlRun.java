package dev.quorate.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.cli.Kvctl;
import dev.quorate.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;

/** A command of kvctl that has run in this process, and what it printed. */
public record KvctlRun(int exitCode, String out, String err) {
    public static KvctlRun of(Map<String, String> environment, Path workingDirectory, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                environment,
                workingDirectory,
                false);
        int exitCode = Kvctl.run(terminal, arguments);
        return new KvctlRun(exitCode, out.toString(UTF_8), err.toString(UTF_8).strip());
    }
}
