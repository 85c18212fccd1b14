package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The units of one attempt of a step, applied in order to the state that was read. It only computes, so it may run on a worker thread. */
final class Batch {
    private final KeyState read;
    private final List<Unit> units;
    private final Deadline deadline;
    private final List<Outcome> outcomes = new ArrayList<>();
    private final long expiryMillis;
    private final boolean needsWrite;
    private final @Nullable Bytes stored;

    /**
     * It leaves out the last units once the replies are large, or once it has used half of the time that was left, since the write needs the other half.
     *
     * @param leastNanos for which it goes on however late it is, so that quick units stay together after a slow read
     */
    Batch(KeyState read, List<Unit> units, Deadline deadline, long leastNanos) {
        this.read = read;
        this.units = units;
        this.deadline = deadline;
        long leftNanos = deadline.leftNanos();
        long keptNanos = Math.min(leftNanos / 2, leftNanos - leastNanos);
        KeyState state = read;
        boolean changed = false;
        long weightBytes = 0;
        for (int i = 0; i < units.size() && weightBytes < Unit.LARGEST_REPLY_BYTES; i++) {
            KeyState draft = state.draft();
            Outcome outcome = units.get(i).applyTo(draft, deadline);
            outcomes.add(outcome);
            weightBytes += outcome.weightBytes();
            changed |= outcome.changed();
            state = outcome.refusal() == null ? draft : state;
            if (deadline.leftNanos() < keptNanos) {
                break;
            }
        }
        stored = changed ? state.stored() : null;
        expiryMillis = state.expiryMillis();
        // An equal value is written too, because that voids an earlier write whose outcome is unknown.
        needsWrite = changed && (stored != null || read.stored() != null);
    }

    /** They hold only once the write, if one is needed, has succeeded. */
    List<Outcome> outcomes() {
        return outcomes;
    }

    boolean needsWrite() {
        return needsWrite;
    }

    /** What to write; null to delete. */
    @Nullable
    Bytes stored() {
        return stored;
    }

    long expiryMillis() {
        return expiryMillis;
    }

    /**
     * The outcomes if the write has failed. A unit that only reads is answered from the state that was read, which was the key's while the unit waited. So
     * a GET still works beside a SET that a full disk refuses.
     */
    List<Outcome> outcomesAfter(Refusal failedWrite) {
        List<Outcome> after = new ArrayList<>();
        long weightBytes = 0;
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome alone = outcomes.get(i).changed() || weightBytes >= Unit.LARGEST_REPLY_BYTES
                    ? null
                    : units.get(i).applyTo(read.draft(), deadline);
            Outcome outcome = alone == null || alone.changed() ? Outcome.of(failedWrite) : alone;
            weightBytes += outcome.weightBytes();
            after.add(outcome);
        }
        return after;
    }
}
