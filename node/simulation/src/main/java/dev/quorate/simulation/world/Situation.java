package dev.quorate.simulation.world;

/** Situations that must occur in a long run: without them, the simulation would prove little. */
public enum Situation {
    READ_HEDGED("reads that asked one more owner because one did not answer"),
    READ_REPAIR_PUSHED("stale replicas sent the merged object after a read"),
    PARTIAL_ANSWER("reads answered with some of the siblings, since one answer could not carry all"),
    THREE_SIBLINGS_READ("reads that returned three siblings or more"),
    CRASH_WITH_UNSYNCED_DATA("crashes that lost batches not yet synced"),
    CRASH_KEPT_PART_OF_THE_TAIL("crashes that kept some of the unsynced batches and lost others"),
    COORDINATOR_DIED_AFTER_W_ACKS("coordinators that crashed with the acknowledgement on its way to the client"),
    DUPLICATE_DELIVERED("messages delivered twice"),
    ANSWER_ON_A_DEAD_LINK("answers that arrived after their link had broken"),
    APPLIED_BUT_REPORTED_FAILED("requests carried out whose link broke before the answer"),
    NO_OP_WAITED_FOR_BARRIER("merges that changed nothing and waited for a sync"),
    UPDATE_QUEUED_BEHIND_READ("updates that waited behind a read of the same key"),
    COLD_READ("storage reads that completed late"),
    RETRY_JOINED_ITS_FIRST_ATTEMPT("retried writes that joined, or were answered by, their first attempt"),
    RETRY_DRIVEN_AGAIN("retried writes whose failed first attempt was replicated again"),
    RETRY_AT_ANOTHER_NODE("retried writes sent to another node"),
    BOOT_RENEWED("new boot numbers taken because a dot was known already"),
    FORWARDED("operations forwarded to an owner"),
    DAMAGED_RECORD_MET("reads that found a record with a wrong checksum"),
    DAMAGED_RECORD_RESCUED("damaged records replaced by those of other owners"),
    REPLICA_CAUGHT_UP_BY_EXCHANGE("records that an exchange of hash trees brought to a replica"),
    SUSPECT_LEAF_REBUILT("leaves computed again because a damaged record had been replaced"),
    BLIND_WRITE_SUPERSEDED("writes without a context that superseded what their coordinator held"),
    CONTEXT_CARRIED("writes with a context that their client had remembered"),
    OVERWROTE("plain writes that superseded all that was acknowledged before"),
    REWRITTEN("plain writes made a second time, since their coordinator lacked a sibling"),
    NOT_REWRITTEN("plain writes acknowledged although no majority could be read, or no second dot minted"),
    STALE_CONTEXT_USED("writes with a context that was not the newest"),
    DELETE_ACKNOWLEDGED("deletes acknowledged"),
    WRITE_UNKNOWN("writes whose outcome the client never learnt"),
    WRITE_REFUSED("writes refused with nothing written"),
    TOO_MANY_SIBLINGS("writes refused because the key held too many siblings"),
    PAUSED_WITH_WORK("nodes suspended while clients waited for them"),
    READ_WITH_STAND_INS("reads answered by fallbacks in place of owners"),
    WRITE_WITH_STAND_INS("writes acknowledged by fallbacks"),
    HINT_KEPT("hints kept for an unreachable owner"),
    HINT_DELIVERED("hints delivered to their owner"),
    HINT_REROUTED("hints for nodes that lost the slot, given to its owners"),
    HINT_DROPPED_BY_A_MEMBER("hints dropped by an owner of the key before they were delivered"),
    AWAY_FOR_A_MINUTE("machines down for a minute or more"),
    CUT_FOR_A_MINUTE("partitions of a minute or more"),
    PAUSED_FOR_A_MINUTE("processes suspended for a minute or more"),
    OLD_DISK_CAME_BACK("starts on a disk that lacked what the node had acknowledged"),
    SERVED_WITHOUT_THE_LOST("writes acknowledged in time while a minority was lost for good"),
    WRITTEN_OVER_A_DELETION("values written by a client that had seen a deletion"),
    REPAIRED_AFTER_HEALING("replicas brought up to date after all faults had ended"),
    MEMBER_ACCUSED("members accused by a node because they did not answer"),
    MEMBER_DOWN("members declared DOWN by a node"),
    DOWN_REFUTED("members that were DOWN and came back"),
    ROLL_BACK_NOTICED("nodes that others knew in a later state than their own"),
    RING_CHANGED("changes of the ring that an operator saw committed"),
    RING_VERSIONS("committed rings after the first"),
    SLOT_HANDED_OVER("slots transferred from a living owner to a new one"),
    SLOT_TAKEN_OVER("slots of dead owners restored by new ones"),
    FORWARDED_TO_NEW_OWNER("changes forwarded to a new owner before they were acknowledged"),
    READ_FROM_NEW_OWNER("reads that a new owner answered for the old one"),
    HANDOVER_SET_BACK("transfers that had to begin again"),
    STALE_RING_REFUSED("requests refused because the row had changed"),
    RECORD_CLEARED_AWAY("records deleted after their slot was transferred"),
    NODE_REPLACED("nodes removed without their cooperation"),
    DISK_REPLACED("nodes that took the place of their lost disk by joining"),
    LEVEL_RAISED("clusters of two releases whose level was raised"),
    LOCAL_QUORUM_ANSWERED("reads and writes answered by a local quorum"),
    ADDRESS_CHANGED("nodes started at another address than before"),
    MOVED_TOGETHER("times that several nodes changed their addresses at once"),
    DISK_FREED("full disks that had room again after a deletion"),
    CLOCK_WRONG("clocks that were wrong by seconds to years"),
    COLLECTED("deleted and expired records removed"),
    TOUCHED("values shown by a read that extends expiries"),
    WRITER_ALONE("conditional writes that were alone"),
    WRITER_CONTESTED("conditional writes that met another one");

    private final String meaning;

    Situation(String meaning) {
        this.meaning = meaning;
    }

    /** A description, for the table at the end of a run. */
    public String meaning() {
        return meaning;
    }
}
