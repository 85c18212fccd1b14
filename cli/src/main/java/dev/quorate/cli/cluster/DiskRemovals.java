package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.Stubs;
import dev.quorate.proto.admin.v1.CheckDiskRemovalRequest;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse.Outcome;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;

/** Asks the nodes whether a disk may go. Nothing in kvctl decides that itself. */
public final class DiskRemovals {
    private DiskRemovals() {}

    /** @param member with an empty id for a disk that has never had one */
    public static CheckDiskRemovalResponse ask(Stubs stubs, Member member) {
        return call(stubs, CheckDiskRemovalRequest.newBuilder().setNode(member.getId()))
                .orElseGet(() -> member.getStatus() == MemberStatus.MEMBER_STATUS_LEFT
                        ? safe(member.getId() + " has left")
                        : unanswered("the nodes run a release that cannot say whether a disk may go"));
    }

    /** Asks a node about the writes that only it has, once it has left or was removed. */
    public static CheckDiskRemovalResponse askAboutOwn(Stubs stubs, MemberStatus status) {
        return call(stubs, CheckDiskRemovalRequest.newBuilder().setOwnStatus(status))
                // An earlier release must still be able to leave.
                .orElseGet(() -> status == MemberStatus.MEMBER_STATUS_LEFT
                                && stubs.getCluster().getRescuedKeys() == 0
                        ? safe("it has no rescued writes")
                        : unanswered("its node runs an earlier release, and may have writes that no other node has"));
    }

    /** Empty from a release without the call. */
    private static Optional<CheckDiskRemovalResponse> call(Stubs stubs, CheckDiskRemovalRequest.Builder request) {
        try {
            return Optional.of(stubs.cluster().checkDiskRemoval(request.build()));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private static CheckDiskRemovalResponse safe(String reason) {
        return CheckDiskRemovalResponse.newBuilder()
                .setOutcome(Outcome.OUTCOME_SAFE)
                .setReason(reason)
                .build();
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
