package dev.quorate.cli.terminal;

import java.io.PrintStream;
import java.time.Duration;

/** Shows how far some work is: as a bar on a terminal, else as a line every ten seconds. */
public final class ProgressBar {
    private static final int WIDTH = 30;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);

    private final PrintStream err;
    private final boolean animated;
    private String shown = "";
    private long shownNanos;

    public ProgressBar(GlobalOptions options) {
        this.err = options.terminal().err();
        this.animated = options.animated();
    }

    public void show(int done, int all, String text) {
        if (animated) {
            int filled = all == 0 ? WIDTH : WIDTH * done / all;
            // Back to the first column, and clear the line.
            err.print(
                    Terminal.unwrapped("\r\u001b[K[" + "#".repeat(filled) + ".".repeat(WIDTH - filled) + "] " + text));
            err.flush();
            shown = text;
        } else {
            long nowNanos = System.nanoTime();
            boolean due = shown.isEmpty() || nowNanos - shownNanos > BETWEEN_LINES.toNanos() || done == all;
            if (due && !text.equals(shown)) {
                err.println(text);
                shown = text;
                shownNanos = nowNanos;
            }
        }
    }

    /** Prints a whole line, below which the bar goes on. */
    public void say(String line) {
        endLine();
        err.println(line);
    }

    /** Call before other output. */
    public void endLine() {
        if (animated && !shown.isEmpty()) {
            err.println();
            shown = "";
        }
    }
}
