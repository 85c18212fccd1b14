package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Check;
import java.util.Collections;
import java.util.List;

/**
 * Consecutive runs of one range that become one run, or one for each quarter.
 *
 * @param range as it was when the merge was chosen; it only gains newer runs until the merge ends
 * @param inputs newest first
 */
public record Merge(RunRange range, List<Run> inputs, boolean intoQuarters) {
    public Merge {
        // rules.md R4
        int first = Collections.indexOfSubList(range.runs(), inputs);
        Check.argument(!inputs.isEmpty() && first >= 0, "a merge must take consecutive runs of its range");
        Check.argument(
                !intoQuarters || first + inputs.size() == range.runs().size(),
                "a merge into quarters must take the oldest run");
        inputs = List.copyOf(inputs);
    }

    public boolean isOfValues() {
        return range.id().equals(RangeId.VALUES);
    }

    public long inputBytes() {
        return RunRange.sum(inputs, run -> run.info().bytes());
    }

    public int outputDepth() {
        return range.id().depth() + (intoQuarters ? 1 : 0);
    }

    public long outputLsn() {
        return inputs.get(0).info().lsn();
    }

    /** Whether the output for that range may drop its deletion markers (rules.md R5). */
    public boolean hasNothingOlder(RangeId output) {
        return intoQuarters
                ? range.find(output) == null
                : !range.isDivided()
                        && inputs.contains(range.runs().get(range.runs().size() - 1));
    }

    /** Whether it has to wait because a quarter takes no more runs. */
    public boolean isBlocked() {
        for (int number = 0; intoQuarters && number < RangeId.QUARTERS; number++) {
            RunRange quarter = range.quarter(number);
            if (quarter != null && quarter.runs().size() >= MergePolicy.MOST_RUNS) {
                return true;
            }
        }
        return false;
    }
}
