package dev.quorate.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The beginning and the end of what a test has printed. A test prints its seed first, and the logs of its nodes last. */
final class Excerpt {
    static final int FIRST_LINES = 20;
    static final int LAST_LINES = 300;

    private final List<String> first = new ArrayList<>();
    private final Deque<String> last = new ArrayDeque<>();
    private long omitted;

    synchronized void add(String line) {
        if (first.size() < FIRST_LINES) {
            first.add(line);
            return;
        }
        last.addLast(line);
        if (last.size() > LAST_LINES) {
            last.removeFirst();
            omitted++;
        }
    }

    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>(first);
        if (omitted > 0) {
            lines.add("(" + omitted + " more lines)");
        }
        lines.addAll(last);
        return lines;
    }
}
