package dev.quorate.cli.terminal;

import dev.quorate.files.FileLimitException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An expected failure: printed as a message and a next step, without a stack trace, and turned into an exit code. The
 * user sees nothing else, so the message has all facts.
 */
public final class CommandFailure extends RuntimeException {
    /** The reason if a node has refused a connection in plaintext. Nodes give all other reasons. */
    public static final String TLS_REQUIRED = "TLS_REQUIRED";

    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;
    private final @Nullable String nextStep;
    private final boolean nothingDone;
    private final Set<String> reasons;

    /**
     * @param nothingDone whether no node has done anything; false if that is unknown
     * @param reasons of the nodes that were asked, such as {@code PLAN_STALE}
     */
    public CommandFailure(
            ExitCode exitCode,
            String message,
            @Nullable String nextStep,
            @Nullable Throwable cause,
            boolean nothingDone,
            Set<String> reasons) {
        super(message, cause);
        this.exitCode = exitCode;
        this.nextStep = nextStep;
        this.nothingDone = nothingDone;
        this.reasons = Set.copyOf(reasons);
    }

    /** If the cause is such a failure too, its reasons stay. */
    public CommandFailure(
            ExitCode exitCode,
            String message,
            @Nullable String nextStep,
            @Nullable Throwable cause,
            boolean nothingDone) {
        this(
                exitCode,
                message,
                nextStep,
                cause,
                nothingDone,
                cause instanceof CommandFailure earlier ? earlier.reasons : Set.of());
    }

    public CommandFailure(ExitCode exitCode, String message, @Nullable String nextStep, @Nullable Throwable cause) {
        this(exitCode, message, nextStep, cause, false);
    }

    public CommandFailure(ExitCode exitCode, String message, @Nullable String nextStep) {
        this(exitCode, message, nextStep, null);
    }

    /** Fails with a usage error unless the arguments of the command meet the condition. */
    public static void require(boolean condition, String message) {
        if (!condition) {
            throw usage(message);
        }
    }

    public static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message, null);
    }

    public static CommandFailure usage(String message, String nextStep) {
        return new CommandFailure(ExitCode.USAGE, message, nextStep);
    }

    public static CommandFailure usage(FileLimitException beyond) {
        return new CommandFailure(ExitCode.USAGE, beyond.problem(), beyond.nextStep(), beyond);
    }

    public static CommandFailure precondition(String message, @Nullable String nextStep) {
        return new CommandFailure(ExitCode.PRECONDITION, message, nextStep);
    }

    CommandFailure withNextStep(String other) {
        return other.equals(nextStep) ? this : new CommandFailure(exitCode, text(), other, this, nothingDone);
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    public boolean nothingDone() {
        return nothingDone;
    }

    /** Whether one of the nodes that were asked has failed for that reason. */
    public boolean hasReason(String reason) {
        return reasons.contains(reason);
    }

    /** What the user can do; null if the message is enough. */
    public @Nullable String nextStep() {
        return nextStep;
    }

    /** What the user can do before this repetition. */
    public String nextStepBefore(String repetition) {
        return (nextStep == null ? "remove the cause, and " : nextStep + "; then ") + repetition;
    }

    /** Never null: every constructor takes a message. */
    public String text() {
        String message = getMessage();
        return message == null ? exitCode.name() : message;
    }
}
