package dev.quorate.core.sweep;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * How far a {@link Sweep} has come. Goals number what it has to know: 1 for the first pass, and one more for each dropped bucket. With a new goal, it continues to
 * the last hash, and wraps around to where it learned of that goal.
 *
 * @param reached the goal for which all records are swept
 * @param goal for which the records up to {@code position} are swept
 * @param position empty at the first hash
 * @param latestGoal for which the sweep has worked since it was at {@code latestSince}
 */
record SweepProgress(int reached, int goal, Bytes position, int latestGoal, Bytes latestSince) {
    static SweepProgress completed(int goal) {
        return new SweepProgress(goal, goal, Bytes.EMPTY, goal, Bytes.EMPTY);
    }

    boolean isComplete() {
        return reached >= latestGoal;
    }

    SweepProgress towards(int wanted) {
        return wanted <= latestGoal
                ? this
                : new SweepProgress(reached, position.isEmpty() ? wanted : goal, position, wanted, position);
    }

    /** The keys up to the end of the sweep, or up to where it wraps around. */
    Storage.KeyRange rest() {
        boolean wrapped = goal == latestGoal && !latestSince.isEmpty();
        Storage.KeyRange lap = new Storage.KeyRange(
                Bytes.EMPTY, wrapped ? Storage.KeyRange.ALL.after(latestSince).from() : null);
        return position.isEmpty() ? lap : lap.after(position);
    }

    /** @param last the last key of a page of the {@link #rest}; null at its end */
    SweepProgress after(@Nullable Bytes last) {
        if (last != null) {
            return new SweepProgress(reached, goal, last, latestGoal, latestSince);
        }
        return goal == latestGoal
                ? completed(goal)
                : new SweepProgress(goal, latestGoal, Bytes.EMPTY, latestGoal, latestSince);
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(48);
        out.varint(reached);
        out.varint(goal);
        out.sized(position);
        if (!latestSince.isEmpty()) {
            out.varint(latestGoal);
            out.sized(latestSince);
        }
        return out.bytes();
    }

    static SweepProgress decode(Bytes stored) {
        ByteReader in = new ByteReader(stored);
        int reached = (int) in.varint();
        int goal = (int) in.varint();
        Bytes position = in.sized("position");
        return in.left() == 0
                ? new SweepProgress(reached, goal, position, goal, Bytes.EMPTY)
                : new SweepProgress(
                        reached, goal, position, (int) in.varint(), in.sized("position of the latest goal"));
    }
}
