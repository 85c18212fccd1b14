package dev.quorate.cli.bulk;

import java.util.Optional;
import java.util.regex.Pattern;

/** The cells of an export that a spreadsheet may run as formulas. Quotes do not prevent that, but a leading apostrophe does. */
final class Formulas {
    /** Some spreadsheets trim a cell before they look at it. */
    private static final Pattern BEGINNING = Pattern.compile("\\s*+[=+@-]");

    /** A negative counter, for example, should stay a number. */
    private static final Pattern NUMBER = Pattern.compile("[+-]\\d++(\\.\\d++)?([eE][+-]?\\d++)?");

    private final boolean escape;
    private long unescaped;

    Formulas(boolean escape) {
        this.escape = escape;
    }

    /** Returns what to write for this key or value. */
    String cell(String text) {
        if (!BEGINNING.matcher(text).lookingAt() || NUMBER.matcher(text).matches()) {
            return text;
        }
        if (escape) {
            return "'" + text;
        }
        unescaped++;
        return text;
    }

    Optional<String> warning() {
        return unescaped == 0
                ? Optional.empty()
                : Optional.of("warning: the export has " + Progress.count(unescaped, "cell")
                        + " beginning with =, +, - or @, which a spreadsheet may run as a formula."
                        + " For a spreadsheet, export again with --escape-formulas");
    }
}
