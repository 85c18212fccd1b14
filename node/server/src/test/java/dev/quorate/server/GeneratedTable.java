package dev.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A list in {@code docs/reference} that follows the code, with a table for each subsystem. With {@code -Ddocs.write=true}, tests write it anew. A row stays in
 * the table where the page has it, and a new row joins the name with which it shares the longest prefix.
 */
public final class GeneratedTable {
    /** @param tableStart the offset of its table in the page */
    private record PresentRow(int tableStart, String name, List<String> cells) {}

    private GeneratedTable() {}

    /**
     * @param head the first line of each table
     * @param rows the other cells by the name in the first one. An empty cell is written by hand, and keeps its text; the last cell must not stay empty
     */
    public static void check(String page, String head, SortedMap<String, List<String>> rows) throws IOException {
        Path file = Path.of("../../docs/reference", page);
        String text = Files.readString(file);
        Pattern tables = Pattern.compile("(" + Pattern.quote(head) + "\n.*\n)((?:\\|.*\n)*)");
        List<PresentRow> present = tables.matcher(text)
                .results()
                .flatMap(table -> rowsOf(table).stream())
                .toList();

        Map<Integer, String> bodies = new TreeMap<>();
        rows.forEach((name, cells) -> {
            PresentRow closest = present.stream()
                    .max(Comparator.comparingInt(row -> likeness(row.name(), name)))
                    .orElseThrow();
            List<String> old = closest.name().equals(name) ? closest.cells() : cells;
            List<String> row = new ArrayList<>(List.of("`" + name + "`"));
            for (int i = 0; i < cells.size(); i++) {
                row.add(cells.get(i).isEmpty() ? old.get(i) : cells.get(i));
            }
            bodies.merge(closest.tableStart(), "|" + String.join("|", row) + "|\n", String::concat);
        });
        String current = tables.matcher(text)
                .replaceAll(table -> Matcher.quoteReplacement(table.group(1) + bodies.getOrDefault(table.start(), "")));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(file, current);
        }
        assertThat(file)
                .as("run the tests of node/server with -Ddocs.write=true")
                .usingCharset("UTF-8")
                .hasContent(current);
        assertThat(bodies.values().stream().flatMap(String::lines).filter(row -> row.endsWith("||")))
                .as("%s: describe these", file)
                .isEmpty();
    }

    private static List<PresentRow> rowsOf(MatchResult table) {
        return table.group(2)
                .lines()
                .map(line -> List.of(line.split("\\|", -1)))
                .map(cells -> new PresentRow(
                        table.start(), cells.get(1).replace("`", ""), cells.subList(2, cells.size() - 1)))
                .toList();
    }

    private static int likeness(String one, String other) {
        return one.equals(other) ? Integer.MAX_VALUE : Arrays.mismatch(one.toCharArray(), other.toCharArray());
    }
}
