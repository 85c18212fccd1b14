package dev.quorate.gateway.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Loop;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Counts refusals, and logs each kind at most once a minute: the first at once, and those that follow as a sum for each subject, so that a frequent refusal
 * hides no rare one. Confined to the loop.
 */
public final class RefusalLog {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LONGEST_SUBJECT = 200;
    private static final int MOST_SUBJECTS = 10;

    private static final class Tally {
        long total;
        long logged;
        boolean isQuiet;

        /** Of the refusals that are not logged yet, how many had each subject. */
        final Map<String, Long> subjects = new LinkedHashMap<>();
    }

    private final Loop loop;
    private final Consumer<String> log;
    private final Map<Refusal.Kind, Tally> tallies = new EnumMap<>(Refusal.Kind.class);

    /** @param log must not block */
    public RefusalLog(Loop loop, Consumer<String> log) {
        this.loop = loop;
        this.log = log;
    }

    public void record(Refusal refusal) {
        Tally tally = tallyOf(refusal.kind());
        tally.total++;
        boolean fits = tally.subjects.size() < MOST_SUBJECTS || tally.subjects.containsKey(refusal.subject());
        tally.subjects.merge(fits ? refusal.subject() : "others", 1L, Long::sum);
        if (!tally.isQuiet) {
            report(refusal.kind(), tally);
        }
    }

    public long total(Refusal.Kind kind) {
        return tallyOf(kind).total;
    }

    private Tally tallyOf(Refusal.Kind kind) {
        return tallies.computeIfAbsent(kind, first -> new Tally());
    }

    private void report(Refusal.Kind kind, Tally tally) {
        long count = tally.total - tally.logged;
        tally.logged = tally.total;
        tally.isQuiet = count > 0;
        if (count > 0) {
            log.accept("warning: " + count + (count == 1 ? " request" : " requests") + " failed because "
                    + kind.meaning() + ": " + listed(tally.subjects));
            tally.subjects.clear();
            loop.after(INTERVAL_NANOS, () -> report(kind, tally));
        }
    }

    private static String listed(Map<String, Long> subjects) {
        return subjects.entrySet().stream()
                .map(subject ->
                        printable(subject.getKey()) + (subjects.size() == 1 ? "" : " (" + subject.getValue() + ")"))
                .collect(Collectors.joining(", "));
    }

    /** A client must not be able to begin a line of its own, or to send escapes to a terminal. */
    private static String printable(String subject) {
        return subject.substring(0, Math.min(subject.length(), LONGEST_SUBJECT)).replaceAll("[^ -~]", "?");
    }
}
