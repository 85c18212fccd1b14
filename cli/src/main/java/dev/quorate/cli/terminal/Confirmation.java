package dev.quorate.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/**
 * The question before a step that cannot be undone. A command that scripts may run without {@code --yes} mixes this class in, and asks only in a
 * terminal. A command that needs {@code --yes} in scripts declares the option itself, and calls {@link #require}.
 */
public final class Confirmation {
    @Option(names = "--yes", description = "Do not ask first. Only a terminal is asked.")
    private boolean yes;

    /** Whether {@link #ask} would put its question, so that the facts for it are worth fetching. */
    public boolean asks(Terminal terminal) {
        return !yes && canAsk(terminal);
    }

    /** Returns if the user agrees, has given {@code --yes}, or is a script. */
    public void ask(Terminal terminal, String consequence) {
        if (!yes) {
            askInTerminal(terminal, consequence);
        }
    }

    /** @param consequence whole sentences that say what is lost */
    public static void askInTerminal(Terminal terminal, String consequence) {
        if (canAsk(terminal) && !agrees(terminal, consequence)) {
            throw CommandFailure.precondition("not confirmed; nothing was changed", null);
        }
    }

    /** @param inScripts is thrown if there is nobody to ask */
    public static void require(Terminal terminal, String consequence, CommandFailure inScripts) {
        if (!canAsk(terminal)) {
            throw inScripts;
        }
        askInTerminal(terminal, consequence);
    }

    private static boolean agrees(Terminal terminal, String consequence) {
        try {
            return terminal.ask(consequence + " This cannot be undone. Continue? [y/N]")
                    .matches("(?i)y|yes");
        } catch (IOException unreadable) {
            throw new CommandFailure(
                    ExitCode.PRECONDITION,
                    "the answer could not be read; nothing was changed",
                    "add --yes to confirm it",
                    unreadable);
        }
    }

    /** With {@code 2>/dev/null}, a script in a terminal would wait for the answer to a question that nobody sees. */
    private static boolean canAsk(Terminal terminal) {
        boolean ownProcess = terminal.in() == System.in;
        return terminal.interactive() && (!ownProcess || showsMessages());
    }

    private static boolean showsMessages() {
        try {
            return Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
        } catch (IOException unknown) {
            return true;
        }
    }
}
