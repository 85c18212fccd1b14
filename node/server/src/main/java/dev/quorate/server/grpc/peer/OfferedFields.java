package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.proto.peer.v1.OfferOutcome;
import dev.quorate.proto.peer.v1.Offered;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** An {@link Offered} on the wire. */
final class OfferedFields implements PeerFields<PeerReply> {
    private int outcome;

    OfferedFields() {}

    OfferedFields(PeerReply.Offered offered) {
        outcome = switch (offered) {
            case TAKEN -> OfferOutcome.OFFER_OUTCOME_TAKEN_VALUE;
            case TAKEN_UNDER_OLD_ROW -> OfferOutcome.OFFER_OUTCOME_TAKEN_UNDER_OLD_ROW_VALUE;
            case REPEATED -> OfferOutcome.OFFER_OUTCOME_REPEATED_VALUE;
        };
    }

    @Override
    public int field() {
        return PeerAnswer.OFFERED_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.int64(Offered.OUTCOME_FIELD_NUMBER, outcome);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Offered.OUTCOME_FIELD_NUMBER | VARINT -> outcome = in.int32();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerReply decoded() {
        return switch (outcome) {
            case OfferOutcome.OFFER_OUTCOME_TAKEN_VALUE -> PeerReply.Offered.TAKEN;
            case OfferOutcome.OFFER_OUTCOME_TAKEN_UNDER_OLD_ROW_VALUE -> PeerReply.Offered.TAKEN_UNDER_OLD_ROW;
            case OfferOutcome.OFFER_OUTCOME_REPEATED_VALUE -> PeerReply.Offered.REPEATED;
            default -> throw new IllegalArgumentException("an offer with no known outcome");
        };
    }
}
