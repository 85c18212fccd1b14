package dev.quorate.cli.rows;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.csv.CSVException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables that PostgreSQL's COPY and MySQL's INTO OUTFILE write, in which a backslash escapes the next character and {@code \N} is NULL. The escapes of
 * Commons CSV do not fit them: it knows neither {@code \0} nor {@code \v}, and ends a row at the carriage returns that MySQL leaves in its cells.
 */
final class EscapedCells implements Cells.Parser {
    private static final int END = -1;
    private static final String LETTERS = "0bfnrtvZ";
    private static final String MEANINGS = "\0\b\f\n\r\t\013\032";

    private final Reader in;
    private final char delimiter;
    private final boolean quotes;
    private final char[] buffer = new char[8192];
    private int position;
    private int filled;
    private long lines;
    private LineEnd lineEnd = LineEnd.UNKNOWN;
    private boolean mayHaveDroppedReturns;
    /** What is wrong with the row that is being read. */
    private @Nullable String problem;

    /** The first row decides, because a cell may end with a carriage return of its own. */
    private enum LineEnd {
        UNKNOWN,
        LF,
        CRLF
    }

    /** @param quotes whether cells may stand in quotation marks, as with MySQL's ENCLOSED BY */
    EscapedCells(Reader in, char delimiter, boolean quotes) {
        this.in = in;
        this.delimiter = delimiter;
        this.quotes = quotes;
    }

    /** Whether a cell that was read without escapes has backslashes, and only such as a database would write. */
    static boolean looksEscaped(String cell) {
        if (cell.equals("\\N")) {
            return true;
        }
        int first = cell.indexOf('\\');
        // One at the end of the cell has escaped a delimiter or a line break.
        for (int i = first; i >= 0 && i + 1 < cell.length(); i = cell.indexOf('\\', i + 2)) {
            if (cell.charAt(i + 1) != '\\' && LETTERS.indexOf(cell.charAt(i + 1)) < 0) {
                return false;
            }
        }
        return first >= 0;
    }

    @Override
    public @Nullable Cells next() throws IOException, BadRowException {
        if (peek(0) == END || skipEndMarker()) {
            return null;
        }
        problem = null;
        List<String> texts = new ArrayList<>();
        Set<Integer> nulls = new HashSet<>();
        do {
            if (peek(0) == '\\' && peek(1) == 'N' && endsCell(2)) {
                position += 2;
                nulls.add(texts.size());
                texts.add("");
            } else {
                texts.add(cell());
            }
        } while (skip(delimiter));
        boolean hasReturn = skip('\r');
        if (lineEnd == LineEnd.UNKNOWN) {
            lineEnd = hasReturn ? LineEnd.CRLF : LineEnd.LF;
        }
        if (!skip('\n')) {
            throw new BadRowException(
                    "it lacks the line break with which a database ends each row, so the input seems to be cut off; if it is whole, add one");
        }
        mayHaveDroppedReturns |= lineEnd == LineEnd.CRLF && !hasReturn;
        if (problem != null) {
            throw new BadRowException(problem);
        }
        return new Cells(texts, nulls);
    }

    @Override
    public long linesRead() {
        return lines;
    }

    @Override
    public boolean mayHaveDroppedReturns() {
        return mayHaveDroppedReturns;
    }

    /** PostgreSQL may end the data with a line of a backslash and a full stop. In a dump, other tables follow it. */
    private boolean skipEndMarker() throws IOException {
        if (peek(0) != '\\' || peek(1) != '.' || !endsLine(2)) {
            return false;
        }
        position += 2;
        for (int c = read(); c != END; c = read()) {
            if (!Character.isWhitespace(c)) {
                throw new TextAfterEndException();
            }
        }
        return true;
    }

    private String cell() throws IOException {
        StringBuilder text = new StringBuilder();
        boolean quoted = quotes && skip('"');
        while (quoted || !endsCell(0)) {
            int c = read();
            if (c == END) {
                throw new CSVException("EOF in a quoted cell");
            } else if (c == '\\') {
                unescape(text);
            } else if (!quoted || c != '"' || skip('"')) {
                text.append((char) c);
            } else if (endsCell(0)) {
                break;
            } else {
                throw new CSVException("text after a quoted cell");
            }
        }
        return text.toString();
    }

    private void unescape(StringBuilder text) throws IOException {
        int c = read();
        int letter = LETTERS.indexOf(c);
        if (letter >= 0) {
            text.append(MEANINGS.charAt(letter));
        } else if (Character.isLetterOrDigit(c)) {
            // The databases read octal and hexadecimal escapes differently, and write neither.
            problem = "neither MySQL nor PostgreSQL writes the escape '\\" + (char) c
                    + "'; write a backslash twice, or leave out --escapes";
        } else if (c != END) {
            text.append((char) c);
        }
    }

    private boolean endsCell(int ahead) throws IOException {
        return peek(ahead) == delimiter || endsLine(ahead);
    }

    private boolean endsLine(int ahead) throws IOException {
        int c = peek(ahead);
        return c == END || c == '\n' || (c == '\r' && lineEnd != LineEnd.LF && peek(ahead + 1) == '\n');
    }

    private boolean skip(char wanted) throws IOException {
        return peek(0) == wanted && read() != END;
    }

    private int read() throws IOException {
        int c = peek(0);
        if (c != END) {
            position++;
        }
        if (c == '\n') {
            lines++;
        }
        return c;
    }

    private int peek(int ahead) throws IOException {
        while (position + ahead >= filled) {
            System.arraycopy(buffer, position, buffer, 0, filled - position);
            filled -= position;
            position = 0;
            int count = in.read(buffer, filled, buffer.length - filled);
            if (count < 0) {
                return END;
            }
            filled += count;
        }
        return buffer[position + ahead];
    }

    /** More text follows the line that ends the data. */
    static final class TextAfterEndException extends CSVException {
        private static final long serialVersionUID = 1L;

        TextAfterEndException() {
            super("text after the end of the data");
        }
    }
}
