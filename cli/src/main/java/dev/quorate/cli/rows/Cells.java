package dev.quorate.cli.rows;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.commons.csv.CSVException;
import org.jspecify.annotations.Nullable;

/**
 * One row of a table.
 *
 * @param nulls the columns that hold the NULL of a database; their texts are empty
 */
record Cells(List<String> texts, Set<Integer> nulls) {
    /** Divides the text of a table into rows. */
    interface Parser {
        /**
         * Null after the last row.
         *
         * @throws BadRowException if this row is wrong, but the next can be read
         * @throws CSVException if nothing tells where the next row begins
         */
        @Nullable
        Cells next() throws IOException, BadRowException;

        long linesRead();

        /** Whether carriage returns were taken for a part of the line ends, although a row has ended without one. */
        default boolean mayHaveDroppedReturns() {
            return false;
        }
    }

    /** Empty for a column that the row lacks. */
    String text(int column) {
        return column == Names.ABSENT || column >= texts.size() ? "" : texts.get(column);
    }
}
