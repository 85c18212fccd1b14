package dev.quorate.cli;

import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.ToIntFunction;

/** One run of kvctl with its tools inside the test. */
record Run(int exitCode, String out, String err) {
    Run(int exitCode, ByteArrayOutputStream out, ByteArrayOutputStream err) {
        this(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    static Run in(Path folder, ToIntFunction<Terminal> command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        return new Run(command.applyAsInt(terminal(folder, out, err)), out, err);
    }

    static Terminal terminal(Path folder, OutputStream out, OutputStream err) {
        return new Terminal(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, RawText.CHARSET),
                new PrintStream(err, true, RawText.CHARSET),
                Map.of(),
                folder,
                false);
    }
}
