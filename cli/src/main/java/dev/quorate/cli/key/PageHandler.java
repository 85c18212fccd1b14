package dev.quorate.cli.key;

import dev.quorate.cli.program.ExitHook;
import dev.quorate.cli.program.Invocation;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.RawText;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** The command of {@code kvctl watch}, which runs once for each page. Unlike the reader of a pipe, it confirms a page by its exit code. */
record PageHandler(List<String> command) {
    /** Returns only if the command has handled the page. */
    void handle(String lines, String nextStep) throws InterruptedException {
        Process process = Invocation.start(Invocation.of(command).redirectInput(ProcessBuilder.Redirect.PIPE));
        try (ExitHook hook = new ExitHook(process)) {
            try (OutputStream in = process.getOutputStream()) {
                RawText.bytes(lines).writeTo(in);
            } catch (IOException unread) {
                // The command need not read the lines; its exit code decides.
            }
            int exitCode = process.waitFor();
            if (hook.hasFired()) {
                throw new InterruptedException();
            }
            if (exitCode != 0) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        command.get(0) + " exited with " + exitCode + " for a page of "
                                + lines.lines().count() + " lines; the watch stops before that page",
                        nextStep);
            }
        }
    }
}
