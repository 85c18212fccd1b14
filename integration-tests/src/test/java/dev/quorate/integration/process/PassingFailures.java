package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Programs.Ended;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Runs a command of kvctl that reads or writes keys again if a starved node fails it, as often as {@link Repetitions} allows.
 * Unlike an SDK, kvctl makes one attempt, which a peer's silence of
 * half a second can fail. A command that names its own {@code --timeout} runs once, so that a test can expect such a failure.
 */
public final class PassingFailures {
    /** Nothing was written after these. The expressions are for grep too. */
    private static final String REFUSED = "OVERLOADED|NOT_ENOUGH_REPLICAS_ALIVE";

    private static final Pattern REFUSAL = Pattern.compile(REFUSED);
    private static final Pattern REFUSAL_OR_TIMEOUT = Pattern.compile(REFUSED + "|QUORUM_NOT_MET|\\[DEADLINE]");
    private static final Set<String> ON_KEYS =
            Set.of("get", "put", "del", "incr", "mget", "mput", "set", "scan", "query", "resolve");

    /** A write with one of these words has another result if it is applied twice. */
    private static final Set<String> ONLY_ONCE = Set.of("incr", "--if-absent", "--if-current", "--context", "--prefix");

    private static final int A_NODE_IS_DOWN = 5;
    private static final Duration PAUSE = Duration.ofMillis(200);

    private PassingFailures() {}

    /** @param words of the command that {@code run} runs */
    public static Ended outlast(List<String> words, Callable<Ended> run) {
        return Repetitions.until(String.join(" ", words), run, ended -> !isPassing(words, ended));
    }

    /** Runs an example, which makes one attempt as kvctl does. It must be safe to repeat. */
    public static Ended outlastProgram(Callable<Ended> run) {
        return outlastProgram(run, ended -> ended.exitCode() != 0);
    }

    /** The same for a program that reports its failures in another way than by its exit code. */
    public static Ended outlastProgram(Callable<Ended> run, Predicate<Ended> hasFailed) {
        return Repetitions.until(
                "a program", run, ended -> !hasFailed.test(ended) || !Starvation.explainsOutput(ended.said()));
    }

    /** Runs {@code cluster status} or {@code dev status} until it no longer takes a node for unreachable, as it may do with a starved one. */
    public static Ended statusOfAllNodes(Callable<Ended> status) {
        Ended ended = await("all nodes are up")
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(PAUSE)
                .until(status, run -> run.exitCode() != A_NODE_IS_DOWN);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    static boolean applyTo(List<String> words) {
        return !Collections.disjoint(words, ON_KEYS) && !words.contains("--timeout");
    }

    private static boolean isPassing(List<String> words, Ended ended) {
        return applyTo(words)
                && ended.exitCode() != 0
                && passingFor(words).matcher(ended.said()).find();
    }

    private static Pattern passingFor(List<String> words) {
        return applyTo(words) && Collections.disjoint(words, ONLY_ONCE) ? REFUSAL_OR_TIMEOUT : REFUSAL;
    }

    /** The same as lines for a shell, which repeats other commands too after a refusal. It leaves the last output in the file, and the last exit code in {@code $code}. */
    public static String outlastInShell(String command, String file) {
        return """
                for gap in %s 0; do
                    code=0; { %s
                } >%s 2>&1 || code=$?
                    [ $code != 0 ] && grep -qE '%s' %3$s || break
                    sleep $gap
                done
                """.formatted(
                        Repetitions.gapsInSeconds(),
                        command,
                        file,
                        passingFor(List.of(command.split(" "))).pattern());
    }
}
