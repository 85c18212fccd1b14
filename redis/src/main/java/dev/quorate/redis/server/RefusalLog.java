package dev.quorate.redis.server;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.steps.Loop;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Counts refusals, and logs each kind at most once a minute: the first at once, and those that follow as a sum. Confined to the loop. */
final class RefusalLog {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int LONGEST_SUBJECT = 200;

    private static final class Tally {
        long total;
        long logged;
        boolean isQuiet;
        String subject = "";
    }

    private final Loop loop;
    private final Consumer<String> log;
    private final Map<Refusal.Kind, Tally> tallies = new EnumMap<>(Refusal.Kind.class);

    RefusalLog(Loop loop, Consumer<String> log) {
        this.loop = loop;
        this.log = log;
    }

    /** Returns its reply. */
    Reply record(Refusal refusal) {
        Tally tally = tallyOf(refusal.kind());
        tally.total++;
        tally.subject = refusal.subject();
        if (!tally.isQuiet) {
            report(refusal.kind(), tally);
        }
        return refusal.reply();
    }

    long total(Refusal.Kind kind) {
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
                    + kind.meaning() + "; the latest: " + printable(tally.subject));
            loop.after(INTERVAL_NANOS, () -> report(kind, tally));
        }
    }

    /** A client must not be able to begin a line of its own, or to send escapes to a terminal. */
    private static String printable(String subject) {
        return subject.substring(0, Math.min(subject.length(), LONGEST_SUBJECT)).replaceAll("[^ -~]", "?");
    }
}
