package dev.quorate.cli.program;

import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decides when a command gets SIGTERM and SIGKILL, and what kvctl then exits with. It knows no processes and no clock. */
final class Ending {
    private final Duration grace;
    private final Duration notice;
    private OptionalLong killAtNanos = OptionalLong.empty();
    private @Nullable Signal cause;
    private boolean terminated;
    private boolean outOfTime;

    /**
     * @param grace the time that the command gets to end after a signal
     * @param notice the time that it gets when its time runs out
     */
    Ending(Duration grace, Duration notice) {
        this.grace = grace;
        this.notice = notice;
    }

    /** The command was passed a signal that asks it to end. A second one does not give it more time. */
    void asked(Signal signal, long nowNanos) {
        cause = cause == null ? signal : cause;
        terminated |= signal == Signal.TERM;
        killWithin(grace, nowNanos);
    }

    /** @return whether to send SIGTERM now */
    boolean timeLeft(Duration left, long nowNanos) {
        // One poll earlier, so that SIGKILL is not late.
        if (outOfTime || left.compareTo(notice.plusMillis(ProcessTree.POLL_MILLIS)) > 0) {
            return false;
        }
        outOfTime = true;
        return terminate(notice, nowNanos);
    }

    /**
     * The children of a command that ends by itself may be meant to stay. Those of a command that a signal has ended are not: a shell ends at Ctrl-C, and its
     * background jobs ignore that signal.
     *
     * @return whether to send SIGTERM to the children now
     */
    boolean exited(int exitCode, long nowNanos) {
        return (hasBegun() || exitCode > Signal.EXIT_BASE) && terminate(grace, nowNanos);
    }

    private boolean terminate(Duration time, long nowNanos) {
        killWithin(time, nowNanos);
        boolean first = !terminated;
        terminated = true;
        return first;
    }

    private void killWithin(Duration time, long nowNanos) {
        long atNanos = nowNanos + time.toNanos();
        if (killAtNanos.isEmpty() || atNanos - killAtNanos.getAsLong() < 0) {
            killAtNanos = OptionalLong.of(atNanos);
        }
    }

    /** If so, kvctl waits for the children of the command too. */
    boolean hasBegun() {
        return killAtNanos.isPresent();
    }

    boolean isKillDue(long nowNanos) {
        return hasBegun() && nowNanos - killAtNanos.getAsLong() >= 0;
    }

    boolean isOutOfTime() {
        return outOfTime;
    }

    /** When the command must be gone even if kvctl does nothing more. */
    long deadlineNanos(Duration left, long nowNanos) {
        return outOfTime ? killAtNanos.orElseThrow() : nowNanos + left.toNanos();
    }

    /** A command that did not react to a signal counts as ended by that signal, and not by the SIGKILL that followed. */
    int exitCode(int ofCommand, long nowNanos) {
        boolean killed = ofCommand == Signal.EXIT_BASE + 9 && isKillDue(nowNanos);
        return killed && cause != null ? cause.exitCode() : ofCommand;
    }
}
