package dev.quorate.cli.terminal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Plain columns separated by two spaces, the way {@code kubectl} prints them: easy on the eye and on {@code awk}. */
public final class Table {
    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();
    private final int columns;
    private final Set<String> hiddenHeaders = new HashSet<>();
    private final Set<String> optionalHeaders = new HashSet<>();

    public Table(String... headers) {
        columns = headers.length;
        rows.add(List.of(headers));
    }

    /** @param cells one for each header; values are printed by {@link String#valueOf} */
    public Table row(Object... cells) {
        if (cells.length != columns) {
            throw new IllegalArgumentException("a row of " + cells.length + " cells under " + columns + " headers");
        }
        List<String> row = new ArrayList<>(columns);
        for (Object cell : cells) {
            row.add(String.valueOf(cell));
        }
        rows.add(row);
        return this;
    }

    /** Leaves this column out if all its cells are "-" or empty. */
    public Table optional(String header) {
        optionalHeaders.add(header);
        return this;
    }

    /** Leaves these columns out unless {@code wide} is set. Scripts read the others by their position. */
    public Table onlyIf(boolean wide, String... headers) {
        if (!wide) {
            hiddenHeaders.addAll(List.of(headers));
        }
        return this;
    }

    private boolean isBlank(int column) {
        return rows.stream().skip(1).map(row -> row.get(column)).allMatch(cell -> cell.isEmpty() || cell.equals("-"));
    }

    @Override
    public String toString() {
        List<Integer> hidden = IntStream.range(0, columns)
                .filter(i -> hiddenHeaders.contains(rows.get(0).get(i))
                        || (optionalHeaders.contains(rows.get(0).get(i)) && isBlank(i)))
                .boxed()
                .toList();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                if (hidden.contains(i)) {
                    continue;
                }
                String cell = row.get(i);
                line.append(cell);
                if (i < columns - 1) {
                    line.append(" ".repeat(widths[i] - cell.length())).append(GAP);
                }
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
