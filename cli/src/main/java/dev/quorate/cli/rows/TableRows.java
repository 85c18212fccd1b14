package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.time.Clock;
import org.apache.commons.csv.CSVException;

/** Reads CSV and TSV. A wrong quotation mark ends the file, because nothing tells where the next row begins. */
record TableRows(TextInput text, FileOptions options, Clock clock, RowSink sink) {
    /** Enough for a value of 1 MiB in which every character is a doubled quotation mark. */
    static final int LONGEST_ROW_CHARS = 3_000_000;

    void read(Format kind) throws IOException, InterruptedException {
        String head = text.peek(TableHeader.SEARCHED_CHARS);
        boolean whole = head.length() < TableHeader.SEARCHED_CHARS;
        if (whole && head.isBlank()) {
            return;
        }
        if (whole && options.hasBackslashEscapes() && head.contains("\r") && !head.contains("\n")) {
            throw CommandFailure.usage(
                    text.at(1) + ": its lines end with carriage returns alone, which are data in a table with escapes",
                    "end each row with a line feed");
        }
        TableHeader header = TableHeader.find(text, head, kind, options);
        Row.Origin origin = text.at(header.linesAbove() + 1L);
        TableColumns columns = columns(header, origin);
        if (header.hasRowAbove(head)) {
            Hazard.UNCLEAR_HEADER.stop(
                    sink,
                    origin,
                    "this line is the header of " + text.name()
                            + ", but a line above it looks like a row, and would not be imported",
                    "move the header to the top");
        }
        if (text.reader().skip(header.offset()) > 0
                && !head.substring(0, header.offset()).isBlank()) {
            sink.warn(origin, "this line is the header of " + text.name() + ", and the text above it is not imported");
        }
        RowLimit limited = new RowLimit(text.reader());
        try {
            Cells.Parser parser = header.dialect().parser(limited);
            for (boolean isHeader = !options.noHeader; ; isHeader = false) {
                try {
                    Cells cells = parser.next();
                    if (cells == null) {
                        return;
                    }
                    if (!isHeader) {
                        if (options.hasBackslashEscapes()) {
                            checkUnclearCharacters(origin, cells, header.dialect(), parser);
                        } else {
                            checkDialect(origin, cells, header.dialect());
                        }
                        pass(origin, cells, columns);
                    }
                } catch (BadRowException bad) {
                    sink.reject(origin, bad.text());
                }
                limited.rowChars = 0;
                origin = text.at(header.linesAbove() + parser.linesRead() + 1);
            }
        } catch (EscapedCells.TextAfterEndException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    origin
                            + ": this line ends the data of a table, but more text follows; the rest of the input was not read",
                    "give each table a file of its own, without SQL",
                    e);
        } catch (CSVException e) {
            String why = limited.isExceeded()
                    ? "the row has more than " + LONGEST_ROW_CHARS + " characters, or lacks a closing quotation mark"
                    : String.valueOf(e.getMessage()).contains("EOF")
                            ? "a quotation mark is never closed"
                            : "text follows the closing quotation mark of a cell";
            throw new CommandFailure(
                    ExitCode.USAGE,
                    origin + ": " + why + "; the rest of the input was not read",
                    "write a quotation mark inside a quoted cell twice; if the file does not quote its cells, add --no-quotes"
                            + (options.escapes == null
                                    ? "; if MySQL or PostgreSQL wrote it, add --escapes backslash"
                                    : ""),
                    e);
        } catch (IOException e) {
            throw TextInput.unreadable(origin, e);
        }
    }

    private TableColumns columns(TableHeader header, Row.Origin origin) {
        try {
            text.requireDecoded(String.join(",", header.names()));
            return new TableColumns(header.names(), options);
        } catch (BadRowException bad) {
            throw CommandFailure.usage(origin + ": " + bad.text());
        }
    }

    /** MySQL escapes neither carriage returns nor, unless it encloses cells, quotation marks. So both may be data or layout. */
    private void checkUnclearCharacters(Row.Origin origin, Cells cells, TableDialect dialect, Cells.Parser parser) {
        if (cells.text(cells.texts().size() - 1).endsWith("\r")) {
            Hazard.CARRIAGE_RETURNS.stop(
                    sink,
                    origin,
                    "a row ends with a carriage return, which would be kept",
                    "if it is no data, give all lines the same ending");
        }
        if (parser.mayHaveDroppedReturns()) {
            Hazard.CARRIAGE_RETURNS.stop(
                    sink,
                    origin,
                    "carriage returns at the ends of rows would be left out, because the first line has one, but this row has none",
                    "if they are data, add a last column to the query");
        }
        if (!options.noQuotes && dialect.keepsQuotesOf(cells.texts())) {
            throw CommandFailure.usage(
                    origin + ": quotation marks around a cell would be kept",
                    "if they are data, add --no-quotes, and otherwise write the table without ENCLOSED BY");
        }
    }

    private void checkDialect(Row.Origin origin, Cells cells, TableDialect dialect) {
        boolean tabs = dialect.delimiter() == '\t';
        for (int column = 0; column < cells.texts().size(); column++) {
            String cell = cells.text(column);
            // Databases write TSV without quoting, so a quotation mark in their data can open a cell that one in a
            // later row closes. The last line of that cell then has the tabs before its column.
            if (tabs
                    && cell.contains("\n")
                    && cell.contains("\t")
                    && cell.substring(cell.lastIndexOf('\n'))
                                    .chars()
                                    .filter(c -> c == '\t')
                                    .count()
                            >= column) {
                Hazard.QUOTED_ROWS.stop(
                        sink,
                        origin,
                        "a cell in quotation marks holds line breaks and tabs",
                        "if those are rows of their own, add --no-quotes");
            }
            if (options.escapes == null && (tabs ? EscapedCells.looksEscaped(cell) : cell.equals("\\N"))) {
                throw CommandFailure.usage(
                        origin + ": backslashes in this row may be escapes or data",
                        "if they are the escapes of MySQL or PostgreSQL, add --escapes backslash, and otherwise --escapes none");
            }
        }
    }

    private void pass(Row.Origin origin, Cells cells, TableColumns columns)
            throws BadRowException, InterruptedException {
        if (columns.isEmptyRow(cells)) {
            return;
        }
        for (String cell : cells.texts()) {
            text.requireDecoded(cell);
        }
        sink.accept(columns.row(origin, cells, clock.instant(), sink));
    }

    /** Keeps the parser from collecting the whole file in one cell. The parser reads ahead, so a row may be a few thousand characters longer. */
    private static final class RowLimit extends FilterReader {
        long rowChars;

        RowLimit(Reader in) {
            super(in);
        }

        boolean isExceeded() {
            return rowChars > LONGEST_ROW_CHARS;
        }

        @Override
        public int read(char[] chars, int offset, int length) throws IOException {
            if (isExceeded()) {
                throw new CSVException("the row is too long");
            }
            int count = in.read(chars, offset, length);
            rowChars += Math.max(0, count);
            return count;
        }
    }
}
