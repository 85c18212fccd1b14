package dev.quorate.simulation;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.GrowthRules;
import dev.quorate.core.ring.Growth;
import java.util.List;

/** At least one plausible mistake for each rule of raising the replicas. */
public enum GrowthMistake {
    H1_ONLY_THE_OLD_QUORUM,
    H1_ONLY_THE_NEW_QUORUM,
    H1_REPAIR_OF_THE_READERS_ONLY,
    H2_ONE_OLD_OWNER_IS_ENOUGH,
    H2_COPY_FROM_A_STALE_OWNER,
    H3_A_WRITE_KEEPS_ITS_PHASE,
    H4_JOINT_WRITES_END_AT_THE_SWITCH,
    H5_FINISH_WITHOUT_THE_OLD_OWNERS,
    H6_ROWS_ARE_REORDERED;

    public GrowthRules rules() {
        return switch (this) {
            case H1_ONLY_THE_OLD_QUORUM ->
                new GrowthRules() {
                    @Override
                    public int ofAllOwners(int quorum) {
                        return 1;
                    }
                };
            case H1_ONLY_THE_NEW_QUORUM ->
                new GrowthRules() {
                    @Override
                    public int ofOldOwners(int quorum, Growth.GrowthPhase phase) {
                        return phase == Growth.GrowthPhase.COPYING ? 0 : quorum;
                    }
                };
            case H1_REPAIR_OF_THE_READERS_ONLY ->
                new GrowthRules() {
                    @Override
                    public boolean repairsJointly() {
                        return false;
                    }
                };
            case H2_ONE_OLD_OWNER_IS_ENOUGH ->
                new GrowthRules() {
                    @Override
                    public List<NodeId> sources(List<NodeId> oldOwners) {
                        return oldOwners.stream().sorted().limit(1).toList();
                    }
                };
            case H2_COPY_FROM_A_STALE_OWNER ->
                new GrowthRules() {
                    @Override
                    public boolean mayCopyFrom(boolean knowsRow) {
                        return true;
                    }
                };
            case H3_A_WRITE_KEEPS_ITS_PHASE ->
                new GrowthRules() {
                    @Override
                    public boolean followsPhase() {
                        return false;
                    }
                };
            case H4_JOINT_WRITES_END_AT_THE_SWITCH ->
                new GrowthRules() {
                    @Override
                    public int ofOldOwners(int quorum, Growth.GrowthPhase phase) {
                        return phase == Growth.GrowthPhase.SWITCHING ? 0 : quorum;
                    }
                };
            case H5_FINISH_WITHOUT_THE_OLD_OWNERS ->
                new GrowthRules() {
                    @Override
                    public boolean mayFinish(List<NodeId> behind) {
                        return true;
                    }
                };
            case H6_ROWS_ARE_REORDERED ->
                new GrowthRules() {
                    @Override
                    public boolean mayReorder(Growth growth) {
                        return true;
                    }
                };
        };
    }
}
