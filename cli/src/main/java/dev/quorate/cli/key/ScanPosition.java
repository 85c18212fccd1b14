package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.ShellWord;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How far a command that scans or queries has come, and the command line that continues there. While it is open, Ctrl-C prints that line. */
public final class ScanPosition implements AutoCloseable {
    public static final String RESUME = "Continue an earlier run with the same options. That run printed the token.";

    private static final String OPTION = "--resume";

    /** For the output of a page to end: its reader may have stopped. */
    private static final long EXIT_PATIENCE_SECONDS = 1;

    private final Function<ByteString, List<String>> argumentsAt;
    private final boolean takesTokens;
    private final PrintStream err;
    private final Thread onExit = new Thread(this::interrupted, "resume-hint");
    private final ReentrantLock moving = new ReentrantLock();
    private volatile ByteString token;
    private volatile boolean complete;

    /**
     * @param arguments of this run of kvctl
     * @param resume the value of {@code --resume}
     */
    public ScanPosition(List<String> arguments, @Nullable String resume, PrintStream err) {
        this(resume == null ? ByteString.EMPTY : parse(resume), token -> withToken(arguments, token), true, err);
    }

    /**
     * For a query, whose position is a key.
     *
     * @param argumentsAt gives the arguments of a run that begins behind a key, or at the beginning if that is empty
     */
    ScanPosition(ByteString after, Function<ByteString, List<String>> argumentsAt, PrintStream err) {
        this(after, argumentsAt, false, err);
    }

    private ScanPosition(
            ByteString first, Function<ByteString, List<String>> argumentsAt, boolean takesTokens, PrintStream err) {
        this.argumentsAt = argumentsAt;
        this.takesTokens = takesTokens;
        this.err = err;
        this.token = first;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /** An empty text is an error: a script that has lost its token would start again at the first key. */
    private static ByteString parse(String text) {
        String nextStep =
                "use the token that the earlier run printed; without " + OPTION + ", the scan starts at the first key";
        if (text.isBlank()) {
            throw CommandFailure.usage(OPTION + " is empty", nextStep);
        }
        try {
            return ByteString.copyFrom(
                    Base64.getUrlDecoder().decode(text.strip().replace('+', '-')));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, OPTION + " is not a valid token: " + e.getMessage(), nextStep, e);
        }
    }

    /** Of the next page; empty for the first. */
    public ByteString token() {
        return token;
    }

    public boolean isComplete() {
        return complete;
    }

    /**
     * @param nextToken empty after the last page
     * @param output of the page; Ctrl-C takes effect before it or after the position has moved
     */
    public void pass(ByteString nextToken, Runnable output) {
        moving.lock();
        try {
            output.run();
            token = nextToken;
            complete = nextToken.isEmpty();
        } finally {
            moving.unlock();
        }
    }

    /** The command of this run, from the next page on. */
    public String command() {
        return argumentsAt.apply(token).stream().map(ShellWord::of).collect(Collectors.joining(" ", "kvctl ", ""));
    }

    private static List<String> withToken(List<String> arguments, ByteString token) {
        List<String> words = new ArrayList<>(arguments);
        if (!token.isEmpty()) {
            int given = words.indexOf(OPTION);
            if (given >= 0) {
                words.subList(given, given + 2).clear();
            }
            words.removeIf(word -> word.startsWith(OPTION + "="));
            int endOfOptions = words.indexOf("--");
            // The parser could take a token with a leading dash for an option.
            String text = ContextToken.text(token).replaceFirst("^-", "+");
            words.addAll(endOfOptions < 0 ? words.size() : endOfOptions, List.of(OPTION, text));
        }
        return words;
    }

    /** The failure with the command that continues, unless that would fail in the same way. */
    public CommandFailure withCommand(CommandFailure failure) {
        boolean lasting = failure.exitCode() == ExitCode.USAGE
                || failure.exitCode() == ExitCode.NOT_FOUND
                || (failure.exitCode() == ExitCode.PRECONDITION && !takesTokens);
        String nextStep = failure.nextStep();
        if (failure.exitCode() == ExitCode.USAGE && takesTokens && !token.isEmpty()) {
            nextStep = "a token is valid only with the cluster, bucket and options of the run that printed it; without "
                    + OPTION + ", the scan starts at the first key";
        } else if (!lasting) {
            nextStep = (nextStep == null ? "" : nextStep + "\n") + "continue with: " + command();
        }
        return new CommandFailure(failure.exitCode(), failure.text(), nextStep, failure);
    }

    /** Keeps the lock, so that no page follows the message. */
    private void interrupted() {
        try {
            if (moving.tryLock(EXIT_PATIENCE_SECONDS, TimeUnit.SECONDS) && !complete) {
                err.println("kvctl: interrupted\nnext: continue with: " + command());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
    }
}
