package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.BuildsReported;
import dev.quorate.proto.peer.v1.Reindex;
import dev.quorate.server.grpc.ProtoValues;

/** The messages by which nodes build and repair indexes. Decoders throw as those of {@link PeerCodec} do. */
final class IndexMessageCodec {
    private IndexMessageCodec() {}

    static Reindex message(PeerRequest.Reindex request) {
        return Reindex.newBuilder()
                .setKey(PeerCodec.key(request.key()))
                .setRowEpoch(request.rowEpoch())
                .setIndex(request.indexId())
                .setStaleEntry(ProtoValues.wrap(request.staleEntry()))
                .build();
    }

    static PeerRequest request(Reindex message) {
        int entryBytes = message.getStaleEntry().size();
        Check.argument(entryBytes <= Key.MAX_LENGTH, "an entry with a key of %d bytes", entryBytes);
        return new PeerRequest.Reindex(
                PeerCodec.key(message.getKey()),
                message.getRowEpoch(),
                indexId(message.getIndex()),
                ProtoValues.copyOf(message.getStaleEntry()));
    }

    static BuildsReported message(PeerReply.BuildsReported reply) {
        BuildsReported.Builder message = BuildsReported.newBuilder();
        for (BuildProgress build : reply.builds()) {
            message.addBuilds(BuildsReported.Build.newBuilder()
                    .setIndex(build.indexId())
                    .setPercent(build.percent())
                    .setSkippedKeys(build.skippedKeys())
                    .setObstacle(build.obstacle()));
        }
        return message.build();
    }

    static PeerReply reply(BuildsReported message) {
        return new PeerReply.BuildsReported(message.getBuildsList().stream()
                .map(IndexMessageCodec::progress)
                .toList());
    }

    private static BuildProgress progress(BuildsReported.Build build) {
        Check.argument(
                build.getPercent() >= 0 && build.getPercent() <= 100 && build.getSkippedKeys() >= 0,
                "a build at %d percent with %d skipped keys",
                build.getPercent(),
                build.getSkippedKeys());
        return new BuildProgress(
                indexId(build.getIndex()), build.getPercent(), build.getSkippedKeys(), build.getObstacle());
    }

    static long ringVersion(long packed) {
        Check.argument(packed >= 0, "a version of the ring of more than 63 bits");
        return packed;
    }

    private static int indexId(int id) {
        Check.argument(id > 0, "an index with the id %d", id);
        return id;
    }
}
