package dev.quorate.cli.terminal;

import java.util.regex.Pattern;

/** Arguments in suggested commands. */
public final class ShellWord {
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

    private ShellWord() {}

    /** What a POSIX shell has to be given to pass this text as one argument. */
    public static String of(String text) {
        return NEEDS_NO_QUOTES.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
