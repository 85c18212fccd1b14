package dev.quorate.integration.process;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Runs a command of kvctl that reads or writes keys again while a starved node fails it. Unlike an SDK, kvctl makes one attempt, which a peer's silence of
 * half a second can fail. A command that names its own {@code --timeout} runs once, so that a test can expect such a failure.
 */
public final class PassingFailures {
    /** Nothing was written after these. It is an expression for grep too. */
    private static final String REFUSED = "OVERLOADED|NOT_ENOUGH_REPLICAS_ALIVE";

    private static final Pattern REFUSAL = Pattern.compile(REFUSED);
    private static final Pattern REFUSAL_OR_TIMEOUT = Pattern.compile(REFUSED + "|QUORUM_NOT_MET|\\[DEADLINE]");
    private static final Set<String> ON_KEYS =
            Set.of("get", "put", "del", "incr", "mget", "mput", "set", "scan", "query", "resolve");

    /** A write with one of these words has another result if it is applied twice. */
    private static final Set<String> ONLY_ONCE = Set.of("incr", "--if-absent", "--if-current", "--context", "--prefix");

    private static final Duration PAUSE = Duration.ofMillis(200);

    private PassingFailures() {}

    /** @param words of the command that {@code run} runs */
    public static Ended outlast(List<String> words, Callable<Ended> run) {
        return await(String.join(" ", words))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(PAUSE)
                .until(run, ended -> !isPassing(words, ended));
    }

    static boolean applyTo(List<String> words) {
        return !Collections.disjoint(words, ON_KEYS) && !words.contains("--timeout");
    }

    private static boolean isPassing(List<String> words, Ended ended) {
        Pattern passing = Collections.disjoint(words, ONLY_ONCE) ? REFUSAL_OR_TIMEOUT : REFUSAL;
        return applyTo(words)
                && ended.exitCode() != 0
                && passing.matcher(ended.said()).find();
    }

    /** The same as lines for a shell, which repeats only refusals. It leaves the last output in the file, and the last exit code in {@code $code}. */
    public static String outlastInShell(String command, String file) {
        return """
                for attempt in $(seq %d); do
                    code=0; { %s
                } >%s 2>&1 || code=$?
                    [ $code != 0 ] && grep -qE '%s' %3$s || break
                    sleep 1
                done
                """.formatted(Patience.LIMIT.toSeconds(), command, file, REFUSED);
    }
}
