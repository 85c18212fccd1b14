package dev.quorate.integration.process;

import dev.quorate.cli.Kvctl;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.integration.process.Programs.Ended;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs kvctl in the test's process, which saves the start of a JVM for each command. */
public final class InProcessKvctl {
    private InProcessKvctl() {}

    /** Outlasts {@link PassingFailures}. */
    public static Ended run(Path folder, Map<String, String> environment, String... arguments) {
        List<String> words = List.of(arguments);
        return PassingFailures.applyTo(words)
                ? PassingFailures.outlast(words, () -> runOnce(folder, environment, arguments))
                : runOnce(folder, environment, arguments);
    }

    private static Ended runOnce(Path folder, Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                folder,
                false);
        int exitCode = Kvctl.run(terminal, arguments);
        return new Ended(
                List.of(arguments),
                exitCode,
                out.toString(StandardCharsets.UTF_8),
                err.toString(StandardCharsets.UTF_8));
    }
}
