package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.LockCensus.MemberLocks;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.CountLocks;
import dev.quorate.proto.peer.v1.LocksCounted;
import java.time.Duration;
import java.util.TreeMap;

/** The messages by which nodes count locks and pause transactions. Decoders throw as those of {@link PeerCodec} do. */
final class LockCountCodec {
    private LockCountCodec() {}

    static CountLocks message(PeerRequest.CountLocks request) {
        return CountLocks.newBuilder()
                .setPauseId(request.pauseId())
                .setPauseMillis((int) request.pause().toMillis())
                .build();
    }

    static PeerRequest request(CountLocks message) {
        Duration pause = Duration.ofMillis(PeerCodec.notNegative(message.getPauseMillis()));
        Check.argument(pause.compareTo(ClientPause.MAX_DURATION) <= 0, "a pause of %s", pause);
        Check.argument(pause.isZero() || message.getPauseId() != 0, "a pause without an id");
        return new PeerRequest.CountLocks(message.getPauseId(), pause);
    }

    static LocksCounted message(PeerReply.LocksCounted reply) {
        return LocksCounted.newBuilder()
                .setBoot(reply.locks().boot())
                .putAllCounts(reply.locks().counts())
                .build();
    }

    static PeerReply reply(LocksCounted message) {
        return new PeerReply.LocksCounted(new MemberLocks(message.getBoot(), new TreeMap<>(message.getCountsMap())));
    }
}
