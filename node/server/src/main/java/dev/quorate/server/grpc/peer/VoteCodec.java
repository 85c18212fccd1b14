package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Check;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.Vote;
import dev.quorate.proto.peer.v1.Voted;
import dev.quorate.server.grpc.ProtoValues;

/** The part of {@link PeerCodec} for linearizable buckets. */
final class VoteCodec {
    private VoteCodec() {}

    static Vote message(PeerRequest.Vote request) {
        Vote.Builder message = Vote.newBuilder()
                .setKey(PeerCodec.key(request.key()))
                .setRowEpoch(request.rowEpoch())
                .setAsOf(request.asOf())
                .setAddsValue(request.addsValue());
        if (request.object() != null) {
            message.setObject(ProtoValues.wrap(request.object().encoded()));
        }
        if (request.knownBallot() != PeerRequest.Vote.BALLOTS_ONLY) {
            message.setKnownBallot(request.knownBallot());
        }
        return message.build();
    }

    static PeerRequest.Vote request(Vote message) {
        return new PeerRequest.Vote(
                PeerCodec.key(message.getKey()),
                message.hasObject() ? register(message.getObject()) : null,
                message.getRowEpoch(),
                message.getAsOf(),
                message.hasKnownBallot() ? ballot(message.getKnownBallot()) : PeerRequest.Vote.BALLOTS_ONLY,
                message.getAddsValue());
    }

    static Voted message(PeerReply.VoteCast vote) {
        Voted.Builder message = Voted.newBuilder()
                .setPromised(vote.before().promised())
                .setAccepted(vote.before().accepted());
        if (vote.object() != null) {
            message.setObject(ProtoValues.wrap(vote.object().encoded()));
        }
        return message.build();
    }

    static PeerReply.VoteCast reply(Voted message) {
        return new PeerReply.VoteCast(
                new Ballots(ballot(message.getPromised()), ballot(message.getAccepted())),
                message.hasObject() ? register(message.getObject()) : null);
    }

    private static VersionedObject register(ByteString bytes) {
        VersionedObject object = PeerCodec.object(bytes);
        Check.argument(
                Ballots.areIn(object)
                        && RegisterState.of(object).version()
                                <= Ballots.of(object).accepted(),
                "a vote with an object that is no register");
        return object;
    }

    private static long ballot(long number) {
        Check.argument(number >= 0, "a ballot of more than 63 bits");
        return number;
    }
}
