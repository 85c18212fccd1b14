package dev.quorate.simulation.check;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call on one or several keys of a {@link TransactionHistory}, over all its attempts, as its client saw it. As in a {@link RegisterCall}, each write has a bit
 * of its own. So a value names the writes that it consists of and never returns, and 0 stands for an absent key.
 */
public final class TransactionCall {
    /** For a key without a condition, and for one of which the answer tells nothing. */
    public static final long ANY = -1;

    /** For any value but 0. */
    public static final long PRESENT = -2;

    /** What the call does to a key. */
    public enum Change {
        NONE,
        PUT,
        INCREMENT,
        DELETE
    }

    /**
     * @param condition the value that the key must have, or one of the constants
     * @param least with {@code most}, it bounds the value that the key has before an increment
     * @param life null if the new value does not expire
     * @param keepsLife whether a put leaves the expiry of a present key as it is
     */
    public record Access(
            int key,
            long condition,
            long least,
            long most,
            Change change,
            @Nullable Duration life,
            boolean keepsLife) {
        public Access(int key, long condition, Change change, @Nullable Duration life) {
            this(key, condition, 0, Long.MAX_VALUE, change, life, false);
        }

        Access withoutChange() {
            return new Access(key, condition, least, most, Change.NONE, null, false);
        }
    }

    /** Why an access was refused. */
    public enum AccessFault {
        CONDITION,
        TOO_LOW,
        TOO_HIGH
    }

    final List<Access> accesses;
    final long bit;
    final long startNanos;
    long endNanos = Long.MAX_VALUE;
    RegisterCall.Ending ending = RegisterCall.Ending.UNKNOWN;

    /** By access, the value that the key had before; or one of the constants. */
    List<Long> found;

    /** The access whose condition has failed. */
    int refused;

    AccessFault objection = AccessFault.CONDITION;

    TransactionCall(List<Access> accesses, long bit, long startNanos) {
        this.accesses = List.copyOf(accesses);
        this.bit = bit;
        this.startNanos = startNanos;
        this.found = Collections.nCopies(accesses.size(), ANY);
    }

    public List<Access> accesses() {
        return accesses;
    }

    /** What it puts, or adds. */
    public long bit() {
        return bit;
    }

    public RegisterCall.Ending ending() {
        return ending;
    }

    public void succeeded(List<Long> before, long nowNanos) {
        found = List.copyOf(before);
        end(RegisterCall.Ending.DONE, nowNanos);
    }

    public void refused(int access, AccessFault why, long nowNanos) {
        refused = access;
        objection = why;
        end(RegisterCall.Ending.CONDITION_FAILED, nowNanos);
    }

    /** Call only if all attempts have said so. */
    public void wroteNothing() {
        ending = RegisterCall.Ending.NOTHING_DONE;
    }

    private void end(RegisterCall.Ending how, long nowNanos) {
        ending = how;
        endNanos = nowNanos;
    }

    boolean isAnswered() {
        return endNanos != Long.MAX_VALUE;
    }

    boolean isOpenWrite() {
        return bit != 0 && ending == RegisterCall.Ending.UNKNOWN;
    }

    @Override
    public String toString() {
        return startNanos / 1000 + ".." + (isAnswered() ? endNanos / 1000 + "us " : " ") + accesses + " with " + bit
                + ": " + ending
                + (ending == RegisterCall.Ending.CONDITION_FAILED
                        ? " at " + refused + " by " + objection
                        : " found " + found);
    }
}
