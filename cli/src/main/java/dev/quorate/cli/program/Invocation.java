package dev.quorate.cli.program;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.ShellWord;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Starts a program of the user as if the caller of kvctl had started it: with the same arguments, variables and standard streams. */
public final class Invocation {
    private Invocation() {}

    public static ProcessBuilder of(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(asTyped(command)).inheritIO();
        CallerEnvironment.restore(builder.environment());
        return builder;
    }

    public static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException failure) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    String.valueOf(failure.getMessage()),
                    "check the name of the program, and that it is executable",
                    failure);
        }
    }

    /** The JVM encodes arguments by the locale, and replaces the bytes that are not valid there. A shell can restore them from escapes. */
    private static List<String> asTyped(List<String> command) {
        String line = command.stream().map(ShellWord::of).collect(Collectors.joining(" "));
        if (line.chars().allMatch(character -> character < 128) || (encodesAsUtf8() && RawText.isUtf8(line))) {
            return command;
        }
        StringBuilder escaped = new StringBuilder();
        for (byte each : RawText.bytes(line).toByteArray()) {
            escaped.append("\\%03o".formatted(Byte.toUnsignedInt(each)));
        }
        return List.of("/bin/sh", "-c", "eval \"exec $(printf '" + escaped + "')\"");
    }

    /** Java 17 encodes arguments with the default charset, and later releases with that of the locale. */
    private static boolean encodesAsUtf8() {
        return Charset.defaultCharset().equals(StandardCharsets.UTF_8)
                && "UTF-8".equals(System.getProperty("native.encoding"));
    }
}
