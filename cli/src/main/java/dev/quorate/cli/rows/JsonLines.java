package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;

/** Divides text into lines of one JSON object each. A line that is too long is passed over without being kept. */
final class JsonLines {
    /** Enough for the 4 MiB of siblings that a key may hold, as text and in base64. */
    static final int LONGEST_ROW_CHARS = 16_000_000;

    /** A longer line is not skipped to its end, because a device or a file of another kind may have none. */
    private static final int MAX_SKIPPED_CHARS = 4 * LONGEST_ROW_CHARS;

    private final TextInput text;
    private final char[] buffer = new char[8192];
    private final StringBuilder line = new StringBuilder();
    private int position;
    private int filled;
    private boolean afterReturn;

    /** Makes a row of one object. */
    interface Mapping {
        Row row(Row.Origin origin, String json) throws BadRowException;
    }

    JsonLines(TextInput text) {
        this.text = text;
    }

    void read(Mapping mapping, RowSink sink) throws InterruptedException {
        boolean first = true;
        for (long number = 1; ; number++) {
            Row.Origin origin = text.at(number);
            try {
                if (!nextLine(origin)) {
                    return;
                }
                if (line.length() > LONGEST_ROW_CHARS) {
                    throw new BadRowException("the row has more than " + LONGEST_ROW_CHARS + " characters");
                }
                String json = line.toString().strip();
                if (first && (json.startsWith("[") || json.equals("{"))) {
                    throw CommandFailure.usage(
                            origin + ": this is " + (json.equals("{") ? "indented JSON" : "a JSON array")
                                    + ", but JSON Lines has one object on each line",
                            "convert it with: jq -c " + (json.equals("{") ? "." : "'.[]'"));
                }
                if (!json.isEmpty()) {
                    first = false;
                    text.requireDecoded(json);
                    sink.accept(mapping.row(origin, json));
                }
            } catch (BadRowException bad) {
                sink.reject(origin, bad.text());
            } catch (IOException e) {
                throw TextInput.unreadable(origin, e);
            }
        }
    }

    private boolean nextLine(Row.Origin origin) throws IOException {
        line.setLength(0);
        int chars = 0;
        while (true) {
            if (position >= filled) {
                position = 0;
                filled = text.reader().read(buffer);
                if (filled < 0) {
                    return !line.isEmpty();
                }
            }
            if (afterReturn && buffer[position] == '\n') {
                position++;
            }
            afterReturn = false;
            int start = position;
            while (position < filled && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            chars += position - start;
            if (chars > MAX_SKIPPED_CHARS) {
                throw CommandFailure.usage(
                        origin + ": the line has more than " + MAX_SKIPPED_CHARS + " characters, and a row has at most "
                                + LONGEST_ROW_CHARS + "; the rest of the input was not read",
                        "name a file with one JSON object on each line");
            }
            line.append(buffer, start, Math.min(position - start, LONGEST_ROW_CHARS + 1 - line.length()));
            if (position < filled) {
                afterReturn = buffer[position++] == '\r';
                return true;
            }
        }
    }
}
