package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.operation.Contest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.Replicated;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** A {@link Replicated} on the wire. */
final class ReplicatedFields implements PeerFields<PeerReply> {
    private boolean beside;
    private boolean alone;

    ReplicatedFields() {}

    ReplicatedFields(PeerReply.Replicated stored) {
        beside = stored.contest() == Contest.CONTESTED;
        alone = stored.contest() == Contest.ALONE;
    }

    @Override
    public int field() {
        return PeerAnswer.REPLICATED_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.bool(Replicated.BESIDE_FIELD_NUMBER, beside);
        out.bool(Replicated.ALONE_FIELD_NUMBER, alone);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Replicated.BESIDE_FIELD_NUMBER | VARINT -> beside = in.bool();
                case Replicated.ALONE_FIELD_NUMBER | VARINT -> alone = in.bool();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerReply decoded() {
        return PeerReply.Replicated.of(PeerCodec.contest(alone, beside));
    }
}
