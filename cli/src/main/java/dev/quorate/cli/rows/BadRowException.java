package dev.quorate.cli.rows;

/** The cause for which one row cannot be imported. The following rows can still be read. */
final class BadRowException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int LONGEST_QUOTE = 60;

    BadRowException(String cause) {
        super(cause, null, false, false);
    }

    String text() {
        return String.valueOf(getMessage());
    }

    /** Input for a message: short, and without characters that would control the terminal. */
    static String quote(String input) {
        String shown = input.length() > LONGEST_QUOTE ? input.substring(0, LONGEST_QUOTE) + "..." : input;
        return "'" + printable(shown) + "'";
    }

    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cs}&&[^\t]]", "?");
    }
}
