package dev.quorate.cli.bulk;

import dev.quorate.cli.rows.Row;

/** Learns once for each row what became of it. */
public interface RowListener {
    /** How a row ended that did not fail. */
    enum Result {
        WRITTEN,
        /** The key was equal to the row. */
        SAME,
        /** The row has no living value. Under {@link OtherValues#MIRROR}, the key is absent. */
        EMPTY,
        /** The key holds something else, and the policy has left it. */
        KEPT
    }

    void ended(Row row, Result result);

    void failed(Row row, String cause);
}
