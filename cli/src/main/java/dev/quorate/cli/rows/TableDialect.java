package dev.quorate.cli.rows;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/** How the cells of a table are divided: by a delimiter, and either as in RFC 4180 or with backslash escapes. */
record TableDialect(char delimiter, FileOptions options) {
    /** The caller closes the text. */
    Cells.Parser parser(Reader text) throws IOException {
        if (options.hasBackslashEscapes()) {
            // Databases do not quote the cells of TSV, so a quotation mark there is data.
            return new EscapedCells(text, delimiter, !options.noQuotes && delimiter != '\t');
        }
        return new QuotedCells(CSVFormat.RFC4180
                .builder()
                .setDelimiter(delimiter)
                .setQuote(options.noQuotes ? null : Character.valueOf('"'))
                .setIgnoreSurroundingSpaces(options.spaces == FileOptions.Spaces.trim)
                .get()
                .parse(text));
    }

    /** Whether one of the cells stands in quotation marks that are data only because tabs divide a table with escapes. */
    boolean keepsQuotesOf(List<String> cells) {
        return options.hasBackslashEscapes()
                && delimiter == '\t'
                && cells.stream().anyMatch(cell -> cell.length() > 1 && cell.startsWith("\"") && cell.endsWith("\""));
    }

    private static final class QuotedCells implements Cells.Parser {
        private final CSVParser parser;
        private final Iterator<CSVRecord> records;

        QuotedCells(CSVParser parser) {
            this.parser = parser;
            records = parser.iterator();
        }

        @Override
        public @Nullable Cells next() throws IOException {
            try {
                return records.hasNext()
                        ? new Cells(Arrays.asList(records.next().values()), Set.of())
                        : null;
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        }

        @Override
        public long linesRead() {
            return parser.getCurrentLineNumber();
        }
    }
}
