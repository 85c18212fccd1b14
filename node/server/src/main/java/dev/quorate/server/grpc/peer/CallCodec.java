package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.CallFound;
import dev.quorate.proto.peer.v1.CallVerdict;
import dev.quorate.proto.peer.v1.FindCall;
import dev.quorate.server.grpc.ProtoValues;

/** The question of a repeated write, and its answer. */
final class CallCodec {
    private CallCodec() {}

    static FindCall encode(PeerRequest.FindCall question) {
        return FindCall.newBuilder()
                .setKey(PeerCodec.key(question.key()))
                .setRowEpoch(question.rowEpoch())
                .setCall(question.call())
                .setAttempt(question.attempt())
                .setAgeMillis(question.ageMillis())
                .build();
    }

    static PeerRequest.FindCall decode(FindCall message) {
        return new PeerRequest.FindCall(
                PeerCodec.key(message.getKey()),
                message.getRowEpoch(),
                message.getCall(),
                PeerCodec.notNegative(message.getAttempt()),
                PeerCodec.notNegative(message.getAgeMillis()));
    }

    static CallFound encode(PeerReply.CallFound found) {
        CallFound.Builder message = CallFound.newBuilder()
                .setVerdict(
                        switch (found.verdict()) {
                            case UNKNOWN -> CallVerdict.CALL_VERDICT_UNSPECIFIED;
                            case NOT_STORED -> CallVerdict.CALL_VERDICT_NOT_STORED;
                            case STORED -> CallVerdict.CALL_VERDICT_STORED;
                            case OVERWROTE -> CallVerdict.CALL_VERDICT_OVERWROTE;
                        });
        if (found.object() != null) {
            message.setObject(ProtoValues.wrap(found.object().encoded()));
        }
        return message.build();
    }

    static PeerReply.CallFound decode(CallFound message) {
        PeerReply.CallVerdict verdict = switch (message.getVerdict()) {
            case CALL_VERDICT_UNSPECIFIED, UNRECOGNIZED -> PeerReply.CallVerdict.UNKNOWN;
            case CALL_VERDICT_NOT_STORED -> PeerReply.CallVerdict.NOT_STORED;
            case CALL_VERDICT_STORED -> PeerReply.CallVerdict.STORED;
            case CALL_VERDICT_OVERWROTE -> PeerReply.CallVerdict.OVERWROTE;
        };
        return new PeerReply.CallFound(verdict, message.hasObject() ? PeerCodec.object(message.getObject()) : null);
    }
}
