package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.Stubs;
import dev.quorate.proto.admin.v1.CheckDiskRemovalRequest;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse.Outcome;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;

/** Asks the nodes whether a disk may go. Nothing in kvctl decides that itself. */
public final class DiskRemovals {
    private DiskRemovals() {}

    /** @param member with an empty id for a disk that has never had one */
    public static CheckDiskRemovalResponse ask(Stubs stubs, Member member) {
        return stubs.cluster()
                .checkDiskRemoval(CheckDiskRemovalRequest.newBuilder()
                        .setNode(member.getId())
                        .build());
    }

    /** Asks a node about the writes that only it has, once it has left or was removed. */
    public static CheckDiskRemovalResponse askAboutOwn(Stubs stubs, MemberStatus status) {
        return stubs.cluster()
                .checkDiskRemoval(CheckDiskRemovalRequest.newBuilder()
                        .setOwnStatus(status)
                        .build());
    }

    /** Without an answer, the disk stays. */
    public static CheckDiskRemovalResponse unanswered(String cause) {
        return CheckDiskRemovalResponse.newBuilder()
                .setOutcome(Outcome.OUTCOME_BLOCKED)
                .setReason(cause)
                .build();
    }

    public static boolean isSafe(CheckDiskRemovalResponse verdict) {
        return verdict.getOutcome() == Outcome.OUTCOME_SAFE;
    }

    /** The reason, with the next command. */
    public static String words(CheckDiskRemovalResponse verdict) {
        return verdict.getReason() + (verdict.getNext().isEmpty() ? "" : "; next: " + verdict.getNext());
    }
}
