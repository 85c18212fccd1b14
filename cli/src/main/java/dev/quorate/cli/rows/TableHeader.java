package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where a table begins, and how its cells are divided. The header is the first line that has the wanted columns under one of the usual delimiters, so titles
 * above it and punctuation in the data do not mislead.
 *
 * @param offset the characters above the header
 * @param linesAbove the same in lines
 */
record TableHeader(TableDialect dialect, int offset, int linesAbove, List<String> names) {
    static final int SEARCHED_CHARS = 1 << 16;
    private static final int SEARCHED_LINES = 50;
    private static final Pattern LINE_END = Pattern.compile("\r\n?|\n");

    /** @param head the beginning of the text */
    static TableHeader find(TextInput text, String head, Format kind, FileOptions options) {
        List<TableHeader> candidates = candidates(head, kind, options);
        if (options.noHeader) {
            return numbered(text, candidates, options);
        }
        List<String> wanted = new ArrayList<>(options.keyNames());
        if (!options.rowAsJson) {
            wanted.add(options.valueName());
        }
        // A title may consist of the key's name alone.
        return candidates.stream()
                .filter(line -> wanted.stream().allMatch(line::has))
                .min(Comparator.comparing(line -> line.namedColumns() == 1))
                .orElseThrow(() -> missing(text, candidates, wanted));
    }

    private static List<TableHeader> candidates(String head, Format kind, FileOptions options) {
        String delimiters = options.delimiter != null
                ? (options.delimiter.length() == 1 ? options.delimiter : "\t")
                : kind != Format.tsv ? ",;\t|" : options.noHeader ? "\t" : "\t,;|";
        List<TableHeader> candidates = new ArrayList<>();
        Matcher end = LINE_END.matcher(head);
        int offset = 0;
        for (int line = 0; line < SEARCHED_LINES; line++) {
            for (int i = 0; i < delimiters.length(); i++) {
                TableDialect dialect = new TableDialect(delimiters.charAt(i), options);
                candidates.add(new TableHeader(dialect, offset, line, firstRow(head.substring(offset), dialect)));
            }
            if (!end.find()) {
                break;
            }
            offset = end.end();
        }
        return candidates;
    }

    private static List<String> firstRow(String text, TableDialect dialect) {
        try {
            // The text is only the beginning of the file, so it may end within a row.
            Cells row = dialect.parser(new StringReader(text + "\n")).next();
            return row == null ? List.of() : row.texts();
        } catch (IOException | BadRowException notInThisDialect) {
            return List.of();
        }
    }

    private static TableHeader numbered(TextInput text, List<TableHeader> candidates, FileOptions options) {
        List<TableHeader> divided = candidates.stream()
                .filter(line -> line.names.size() > (options.delimiter == null ? 1 : 0) && line.namedColumns() > 0)
                .toList();
        if (divided.isEmpty() || (divided.size() > 1 && divided.get(0).offset == divided.get(1).offset)) {
            throw CommandFailure.usage(
                    text.at(1) + ": the first row does not show which character divides the cells",
                    "name it with --delimiter");
        }
        TableHeader first = divided.get(0);
        return new TableHeader(
                first.dialect,
                0,
                0,
                IntStream.rangeClosed(1, first.names.size())
                        .mapToObj(Integer::toString)
                        .toList());
    }

    private static CommandFailure missing(TextInput text, List<TableHeader> candidates, List<String> wanted) {
        TableHeader closest = Collections.max(
                candidates,
                Comparator.<TableHeader>comparingLong(
                                line -> wanted.stream().filter(line::has).count())
                        .thenComparingLong(line -> Math.min(2, line.namedColumns())));
        String found = String.join(String.valueOf(closest.dialect.delimiter()), closest.names);
        return CommandFailure.usage(
                text.at(closest.linesAbove + 1L) + ": found no header with the column '"
                        + String.join(
                                "' and '",
                                wanted.stream()
                                        .filter(name -> !closest.has(name))
                                        .toList()) + "'; this line has " + BadRowException.quote(found),
                closest.advice(text, found));
    }

    /** For a line that is no header, but comes closest. */
    private String advice(TextInput text, String line) {
        if (!TextInput.isUnicode(line)) {
            return "the file is not " + text.charset() + ": name its encoding, for example --encoding windows-1252";
        }
        if (dialect.keepsQuotesOf(names)) {
            return "with escapes, quotation marks between tabs are data; write the table without ENCLOSED BY";
        }
        return line.contains(" \"")
                ? "if spaces stand before the quotation marks, add --spaces trim"
                : "name the columns with --key-column and --value-column, or use --row-as-json, --no-header or --delimiter";
    }

    /**
     * Whether a line above the header has a cell for each column, and two that are filled. A title has neither, and a comment does not count.
     *
     * @param head as for {@link #find}
     */
    boolean hasRowAbove(String head) {
        return head.substring(0, offset)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> firstRow(line, dialect))
                .anyMatch(cells -> cells.size() >= names.size()
                        && cells.stream().filter(cell -> !cell.isBlank()).count() > 1);
    }

    private boolean has(String wanted) {
        return names.stream().anyMatch(name -> Names.matches(name, wanted));
    }

    private long namedColumns() {
        return names.stream().filter(name -> !name.isBlank()).count();
    }
}
