package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.version.Ballots;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.Voted;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link Voted} on the wire. */
final class VotedFields implements PeerFields<PeerReply> {
    private long promised;
    private long accepted;
    private @Nullable Bytes object;

    VotedFields() {}

    VotedFields(PeerReply.VoteCast vote) {
        promised = vote.before().promised();
        accepted = vote.before().accepted();
        object = vote.object() == null ? null : vote.object().encoded();
    }

    @Override
    public int field() {
        return PeerAnswer.VOTED_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.int64(Voted.PROMISED_FIELD_NUMBER, promised);
        out.int64(Voted.ACCEPTED_FIELD_NUMBER, accepted);
        out.optionalBytes(Voted.OBJECT_FIELD_NUMBER, object);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Voted.PROMISED_FIELD_NUMBER | VARINT -> promised = in.int64();
                case Voted.ACCEPTED_FIELD_NUMBER | VARINT -> accepted = in.int64();
                case Voted.OBJECT_FIELD_NUMBER | DELIMITED -> object = in.bytes();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerReply decoded() {
        return new PeerReply.VoteCast(
                new Ballots(VoteFields.ballot(promised), VoteFields.ballot(accepted)), VoteFields.register(object));
    }
}
