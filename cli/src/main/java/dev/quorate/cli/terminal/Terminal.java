package dev.quorate.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * The surroundings of a command, so that tests can run it without a process. Data goes to {@code out}, messages to {@code err}.
 *
 * @param out keeps bytes that are not UTF-8 when it prints text with them: see {@link RawText}
 * @param err for progress, hints and errors
 * @param interactive whether {@code err} is a terminal: only then, commands overwrite lines and use colours
 */
public record Terminal(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path workingDirectory,
        boolean interactive) {

    /** Text that the terminal cuts at its edge and does not wrap, so that a command can overwrite it: it has as many rows as lines. */
    public static String unwrapped(String text) {
        return "\u001b[?7l" + text + "\u001b[?7h";
    }

    /** Prints a question, and reads one line; empty at the end of the input. */
    public String ask(String question) throws IOException {
        err.println(question);
        String typed = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
        return typed == null ? "" : typed.strip();
    }

    public static Terminal ofProcess(StandardOutput out) {
        return new Terminal(
                System.in,
                new PrintStream(out, true, RawText.CHARSET),
                new PrintStream(System.err, true, RawText.CHARSET),
                System.getenv(),
                currentDirectory(),
                System.console() != null);
    }

    /** Not from the JVM, which decodes the path by the locale: see {@link ProcessArguments}. */
    private static Path currentDirectory() {
        Path current = Path.of("").toAbsolutePath();
        try {
            return Path.of("/proc/self/cwd").toRealPath();
        } catch (IOException notLinux) {
            return current;
        }
    }
}
