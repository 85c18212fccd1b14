package dev.quorate.benchmarks.suite;

import dev.quorate.benchmarks.load.Mix;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One measurement of the suite: the servers and client, the mix of operations, the value size and the operations in flight. */
record SuiteCase(Subject subject, Mix mix, int valueSize, int inFlight) {

    /** The servers under load, and the kind of client. */
    enum Subject {
        ECHO("echo"),
        ONE_UNARY("one node, unary"),
        ONE_PIPELINE("one node, pipeline"),
        THREE_UNARY("three nodes R=W=2, unary"),
        THREE_PIPELINE("three nodes R=W=2, pipeline");

        private final String text;

        Subject(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    String name() {
        return subject == Subject.ECHO
                ? "echo, " + valueSize + " B, " + inFlight + " in flight"
                : subject.text() + ", " + operation() + ", " + valueSize + " B, " + inFlight + " in flight";
    }

    String operation() {
        if (subject == Subject.ECHO) {
            return "echo";
        }
        return mix.equals(Mix.onlyGets())
                ? "GET"
                : mix.equals(Mix.onlyPuts()) ? "PUT" : mix.getPercent() + "/" + mix.putPercent();
    }

    /** Cases that share one measurement of the echo. Few, so that the machine is equally fast for all of them. */
    static List<List<SuiteCase>> groups(int valueSize, List<Integer> inFlight, @Nullable Pattern wanted) {
        List<List<SuiteCase>> groups = new ArrayList<>();
        for (int users : inFlight) {
            for (Subject subject : Subject.values()) {
                if (subject == Subject.ECHO) {
                    continue;
                }
                List<SuiteCase> group = new ArrayList<>();
                for (Mix mix : List.of(Mix.onlyGets(), Mix.onlyPuts(), Mix.half())) {
                    SuiteCase each = new SuiteCase(subject, mix, valueSize, users);
                    if (wanted == null || wanted.matcher(each.name()).find()) {
                        group.add(each);
                    }
                }
                if (!group.isEmpty()) {
                    groups.add(group);
                }
            }
        }
        return groups;
    }
}
