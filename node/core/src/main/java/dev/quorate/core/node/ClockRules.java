package dev.quorate.core.node;

import dev.quorate.core.model.NodeId;
import java.util.List;

/** The decisions that keep a wrong clock from doing harm (clocks.md), each in one method without state. Overridden only by tests. */
public class ClockRules {
    /** The nodes whose wall clocks decide the time of this one (Z1). */
    public List<NodeId> electorate(NodeId self, List<NodeId> members) {
        return members;
    }

    /** How many of them must say so before the time moves. Any majority has a right clock in it, if only a minority is wrong (Z1). */
    public int clocksNeeded(int electorate) {
        return electorate / 2 + 1;
    }

    /** Whether a node that starts distrusts its wall clock until other members confirm it (Z2). */
    public boolean asksAtStart() {
        return true;
    }

    /** Whether a hybrid clock that is far ahead of the agreed time returns to it (Z4). */
    public boolean windsBack() {
        return true;
    }

    /** Whether all cursors expire when the time has gone back (Z5). */
    public boolean restartsFeeds() {
        return true;
    }

    /** Whether the expiries that were logged by the former time are logged again when they really pass (Z5). */
    public boolean logsExpiriesAgain() {
        return true;
    }
}
