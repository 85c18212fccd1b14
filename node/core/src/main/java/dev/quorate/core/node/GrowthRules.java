package dev.quorate.core.node;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Growth;
import java.util.List;

/** The decisions about raising the replicas on which safety depends, each in one method without state. Overridden only by planted mistakes. */
public class GrowthRules {
    /** How many of the old owners must store a joint write, given their quorum (rules.md H1, H4). */
    public int ofOldOwners(int quorum, Growth.GrowthPhase phase) {
        return quorum;
    }

    /** How many of all owners must store a joint write, given their quorum (rules.md H1). */
    public int ofAllOwners(int quorum) {
        return quorum;
    }

    /** Whether a blocking read leaves what it shows on both quorums (rules.md H1). */
    public boolean repairsJointly() {
        return true;
    }

    /** The owners with which a new one completes an exchange (rules.md H2). */
    public List<NodeId> sources(List<NodeId> oldOwners) {
        return oldOwners;
    }

    /** Whether an exchange may begin, given whether the old owner has stored the row (rules.md H2). */
    public boolean mayCopyFrom(boolean knowsRow) {
        return knowsRow;
    }

    /** Whether a write that has waited, or was refused, continues under the present phase (rules.md H3). */
    public boolean followsPhase() {
        return true;
    }

    /** Whether joint writes may end, given the old owners that may still read among themselves (rules.md H5). */
    public boolean mayFinish(List<NodeId> behind) {
        return behind.isEmpty();
    }

    /** Whether the owners of a row may change places. While the replicas grow, the places say which owners are old (rules.md H6). */
    public boolean mayReorder(Growth growth) {
        return !growth.isUnderWay();
    }
}
