package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.FIXED64;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link PeerAnswer} on the wire. The frequent kinds have their own {@link PeerFields}, and the others go through {@link PeerCodec}. */
final class WireAnswer extends WireMessage {
    private long id;
    private @Nullable PeerFields<PeerReply> frequent;

    /** Has the reply if it is of another kind. */
    private PeerAnswer other = PeerAnswer.getDefaultInstance();

    WireAnswer(long id, PeerReply reply) {
        this.id = id;
        if (reply instanceof PeerReply.ReadReply read) {
            frequent = new ReadReplyFields(read);
        } else if (reply instanceof PeerReply.Replicated stored) {
            frequent = new ReplicatedFields(stored);
        } else if (reply instanceof PeerReply.Offered offered) {
            frequent = new OfferedFields(offered);
        } else if (reply instanceof PeerReply.VoteCast vote) {
            frequent = new VotedFields(vote);
        } else {
            other = PeerCodec.answer(reply);
        }
    }

    WireAnswer(FieldReader in) throws IOException {
        super(in.remainingBytes());
        PeerAnswer.Builder rest = null;
        while (in.next()) {
            switch (in.field()) {
                case PeerAnswer.ID_FIELD_NUMBER | FIXED64 -> id = in.fixed64();
                case PeerAnswer.READ_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof ReadReplyFields same ? same : new ReadReplyFields());
                case PeerAnswer.REPLICATED_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof ReplicatedFields same ? same : new ReplicatedFields());
                case PeerAnswer.OFFERED_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof OfferedFields same ? same : new OfferedFields());
                case PeerAnswer.VOTED_FIELD_NUMBER | DELIMITED ->
                    frequent = in.mergeInto(frequent instanceof VotedFields same ? same : new VotedFields());
                default -> {
                    rest = rest == null ? PeerAnswer.newBuilder() : rest;
                    in.passTo(rest);
                    if (rest.getAnswerCase() != PeerAnswer.AnswerCase.ANSWER_NOT_SET) {
                        frequent = null;
                    }
                }
            }
            // Of the members of a oneof, the last one counts.
            if (frequent != null) {
                rest = null;
            }
        }
        if (rest != null) {
            other = rest.build();
        }
    }

    @Override
    protected void writeFields(FieldWriter out) {
        out.fixed64(PeerAnswer.ID_FIELD_NUMBER, id);
        if (frequent == null) {
            out.fieldsOf(other);
        } else {
            out.message(frequent.field(), frequent, (inner, fields) -> fields.writeTo(inner));
        }
    }

    long id() {
        return id;
    }

    /** Throws as the decoders of {@link PeerCodec} do. */
    PeerReply reply() {
        return frequent == null ? PeerCodec.reply(other) : frequent.decoded();
    }
}
