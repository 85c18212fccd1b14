package dev.quorate.simulation;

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
    H6_ROWS_ARE_REORDERED
}
