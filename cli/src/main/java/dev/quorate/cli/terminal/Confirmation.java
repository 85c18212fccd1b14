package dev.quorate.cli.terminal;

import java.io.IOException;
import picocli.CommandLine.Option;

/**
 * The question before a step that cannot be undone. A command that scripts may run without {@code --yes} mixes this class in, and asks only a person
 * who has typed it. A command that needs {@code --yes} in scripts declares the option itself, and calls {@link #require}.
 */
public final class Confirmation {
    @Option(names = "--yes", description = "Do not ask first. Scripts are not asked anyway.")
    private boolean yes;

    /** Whether {@link #ask} would put its question, so that the facts for it are worth fetching. */
    public boolean asks(Terminal terminal) {
        return !yes && terminal.typedByHand().getAsBoolean();
    }

    /** Returns if the user agrees, has given {@code --yes}, or is a script. */
    public void ask(Terminal terminal, String consequence) {
        if (asks(terminal)) {
            question(terminal, consequence);
        }
    }

    /** @param inScripts is thrown if no person has typed the command */
    public static void require(Terminal terminal, String consequence, CommandFailure inScripts) {
        if (!terminal.typedByHand().getAsBoolean()) {
            throw inScripts;
        }
        question(terminal, consequence);
    }

    /**
     * Asks whoever is at the terminal, and returns only after a yes.
     *
     * @param consequence whole sentences that say what is lost
     */
    public static void question(Terminal terminal, String consequence) {
        try {
            if (!terminal.ask(consequence + " This cannot be undone. Continue? [y/N]")
                    .matches("(?i)y|yes")) {
                throw CommandFailure.precondition("not confirmed; nothing was changed", null);
            }
        } catch (IOException unreadable) {
            throw new CommandFailure(
                    ExitCode.PRECONDITION,
                    "the answer could not be read; nothing was changed",
                    "add --yes to confirm it",
                    unreadable);
        }
    }
}
