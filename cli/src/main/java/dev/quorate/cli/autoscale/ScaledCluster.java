package dev.quorate.cli.autoscale;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.util.List;
import java.util.Optional;

/** What the controller needs of a cluster. Methods throw {@link CommandFailure}. */
interface ScaledCluster {
    /** Begins a round: the calls up to the next one of this method go to the same node, if it answers. */
    GetClusterResponse members();

    GetAutoscaleResponse decision();

    /** A warning with the cure for each member whose lost keys keep slots from moving. */
    List<String> lostKeys();

    /** Whether the members let the disk of that one go. A failed call counts as a refusal. */
    CheckDiskRemovalResponse checkDisk(Member member);

    /** What the node at the address of that member says of its own disk, once it has that status; empty if none answers. */
    Optional<CheckDiskRemovalResponse> checkOwnDisk(Member member, MemberStatus status);

    GetPlanResponse plan(List<StagedChange> changes);

    void commit(String planId, List<StagedChange> changes);

    /** The newest ring that a majority of the voters knows. A single node may be cut off, and lack members that have joined since. */
    GetClusterResponse confirmedMembers();
}
