package dev.quorate.cli.bulk;

import dev.quorate.cli.bulk.RowListener.Result;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.Key;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/** What became of the rows of one run. Each row is counted once, and each one that failed is named. Safe for several threads. */
final class Tally implements RowListener {
    private static final int MOST_WARNINGS = 100;

    private final Consumer<String> messages;
    private final AtomicLongArray counts = new AtomicLongArray(Outcome.values().length);
    private final Set<String> warned = new HashSet<>();

    enum Outcome {
        WRITTEN,
        /** The key held these values already. */
        SAME,
        /** A later row of the key came before this one was sent. */
        SUPERSEDED,
        /** The row has no value that still lives, and the key is absent now. */
        ABSENT,
        FAILED
    }

    Tally(Consumer<String> messages) {
        this.messages = messages;
    }

    void count(Outcome outcome) {
        counts.incrementAndGet(outcome.ordinal());
    }

    @Override
    public void ended(Row row, Result result) {
        count(
                switch (result) {
                    case WRITTEN -> Outcome.WRITTEN;
                    case SAME -> Outcome.SAME;
                    case EMPTY -> Outcome.ABSENT;
                    case KEPT -> Outcome.FAILED;
                });
    }

    long of(Outcome outcome) {
        return counts.get(outcome.ordinal());
    }

    long total() {
        return Arrays.stream(Outcome.values()).mapToLong(this::of).sum();
    }

    /** For a line of counts; empty if there are none. */
    String part(Outcome outcome, String words) {
        return of(outcome) == 0 ? "" : ", " + of(outcome) + " " + words;
    }

    void failed(Row.Origin origin, String cause) {
        count(Outcome.FAILED);
        messages.accept("failed: " + origin + ": " + cause);
    }

    @Override
    public void failed(Row row, String cause) {
        failed(row.origin(), row.key().isEmpty() ? cause : new Key(row.key()) + ": " + cause);
    }

    /** Prints each text once, with the first row that it applies to. */
    synchronized void warn(Row.Origin origin, String text) {
        if (warned.size() <= MOST_WARNINGS && warned.add(text)) {
            messages.accept(
                    warned.size() > MOST_WARNINGS
                            ? "warning: further warnings are not shown"
                            : "warning: " + origin + ": " + text);
        }
    }
}
