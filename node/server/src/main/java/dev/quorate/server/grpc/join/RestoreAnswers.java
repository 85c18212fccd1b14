package dev.quorate.server.grpc.join;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.JoinedFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What a waiting node and a restored one both say about their plan. */
final class RestoreAnswers {
    private RestoreAnswers() {}

    /** Whether the request repeats the one that has made the plan. */
    static boolean fulfils(RestorePlan plan, RestoreClusterRequest request) {
        return List.of(plan.getSnapshotName(), plan.getSnapshotId()).contains(request.getSnapshot())
                && plan.getSeries().startsWith(request.getClusterId())
                && Long.compareUnsigned(request.getFenceAbove(), plan.getFenceAbove()) <= 0;
    }

    static RestoreClusterResponse.Builder response(RestorePlan plan) {
        RestoreClusterResponse.Builder response = RestoreClusterResponse.newBuilder()
                .setClusterId(plan.getClusterId())
                .setSnapshotName(plan.getSnapshotName())
                .addAllWarnings(plan.getWarningsList());
        for (SnapshotMember member : plan.getMembersList()) {
            response.addNodes(RestoreClusterResponse.RestoredNode.newBuilder()
                    .setId(member.getNode())
                    .setPeerAddress(member.getPeerAddress())
                    .setRack(member.getRack())
                    .setFetched(true));
        }
        return response;
    }

    /** Empty unless the node in the directory was restored from a store. Damage to the file only makes a repeated command fail. */
    static Optional<RestorePlan> completedIn(Path directory) {
        try {
            Optional<byte[]> stored = JoinedFile.RESTORED.read(directory, bytes -> bytes);
            return stored.isEmpty() ? Optional.empty() : Optional.of(RestorePlan.parseFrom(stored.get()));
        } catch (IdentityException | InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }
}
