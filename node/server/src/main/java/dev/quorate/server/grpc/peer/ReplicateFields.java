package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.FIXED64;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Replicate;
import dev.quorate.proto.peer.v1.ReplicateCause;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** A {@link Replicate} on the wire, which may be an offer. */
final class ReplicateFields extends KeyedFields {
    private Bytes object = Bytes.EMPTY;
    private int cause;
    private int hintFor;
    private long expiresAt;
    private long rowEpoch;
    private long asOf;
    private boolean conditional;
    private int changedSeconds;
    private long call;
    private boolean overwrites;
    private int offeredAttempt;
    private int offerAgeMillis;

    ReplicateFields() {}

    ReplicateFields(PeerRequest.Replicate request) {
        super(request.key(), request.moveAttempt());
        object = request.object().encoded();
        cause = switch (request.cause()) {
            case CLIENT -> ReplicateCause.REPLICATE_CAUSE_CLIENT_VALUE;
            case READ_REPAIR -> ReplicateCause.REPLICATE_CAUSE_READ_REPAIR_VALUE;
            case HINT -> ReplicateCause.REPLICATE_CAUSE_HINT_VALUE;
            case ANTI_ENTROPY -> ReplicateCause.REPLICATE_CAUSE_ANTI_ENTROPY_VALUE;
            case LINK -> ReplicateCause.REPLICATE_CAUSE_LINK_VALUE;
        };
        hintFor = PeerCodec.number(request.hintFor());
        expiresAt = request.expiresAtHybridTime();
        rowEpoch = request.rowEpoch();
        asOf = request.asOf();
        conditional = request.conditional();
        changedSeconds = request.changedSeconds();
        call = request.call();
        overwrites = request.overwrites();
    }

    ReplicateFields(PeerRequest.Offer offer) {
        this(offer.write());
        offeredAttempt = offer.attempt();
        offerAgeMillis = offer.ageMillis();
    }

    @Override
    public int field() {
        return PeerOperation.REPLICATE_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        writeKey(out, Replicate.KEY_FIELD_NUMBER);
        out.bytes(Replicate.OBJECT_FIELD_NUMBER, object);
        out.int64(Replicate.CAUSE_FIELD_NUMBER, cause);
        out.uint32(Replicate.HINT_FOR_FIELD_NUMBER, hintFor);
        out.fixed64(Replicate.EXPIRES_AT_FIELD_NUMBER, expiresAt);
        out.int64(Replicate.ROW_EPOCH_FIELD_NUMBER, rowEpoch);
        out.fixed64(Replicate.AS_OF_FIELD_NUMBER, asOf);
        out.bool(Replicate.CONDITIONAL_FIELD_NUMBER, conditional);
        out.uint32(Replicate.CHANGED_SECONDS_FIELD_NUMBER, changedSeconds);
        out.fixed64(Replicate.CALL_FIELD_NUMBER, call);
        out.bool(Replicate.OVERWRITES_FIELD_NUMBER, overwrites);
        out.uint32(Replicate.OFFERED_ATTEMPT_FIELD_NUMBER, offeredAttempt);
        out.uint32(Replicate.OFFER_AGE_MILLIS_FIELD_NUMBER, offerAgeMillis);
        writeHandover(out, Replicate.HANDOVER_FIELD_NUMBER);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Replicate.KEY_FIELD_NUMBER | DELIMITED -> mergeKey(in);
                case Replicate.OBJECT_FIELD_NUMBER | DELIMITED -> object = in.bytes();
                case Replicate.CAUSE_FIELD_NUMBER | VARINT -> cause = in.int32();
                case Replicate.HINT_FOR_FIELD_NUMBER | VARINT -> hintFor = in.int32();
                case Replicate.EXPIRES_AT_FIELD_NUMBER | FIXED64 -> expiresAt = in.fixed64();
                case Replicate.ROW_EPOCH_FIELD_NUMBER | VARINT -> rowEpoch = in.int64();
                case Replicate.AS_OF_FIELD_NUMBER | FIXED64 -> asOf = in.fixed64();
                case Replicate.CONDITIONAL_FIELD_NUMBER | VARINT -> conditional = in.bool();
                case Replicate.CHANGED_SECONDS_FIELD_NUMBER | VARINT -> changedSeconds = in.int32();
                case Replicate.CALL_FIELD_NUMBER | FIXED64 -> call = in.fixed64();
                case Replicate.OVERWRITES_FIELD_NUMBER | VARINT -> overwrites = in.bool();
                case Replicate.OFFERED_ATTEMPT_FIELD_NUMBER | VARINT -> offeredAttempt = in.int32();
                case Replicate.OFFER_AGE_MILLIS_FIELD_NUMBER | VARINT -> offerAgeMillis = in.int32();
                case Replicate.HANDOVER_FIELD_NUMBER | DELIMITED -> mergeHandover(in);
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerRequest decoded() {
        PeerRequest.Cause known = switch (cause) {
            case ReplicateCause.REPLICATE_CAUSE_CLIENT_VALUE -> PeerRequest.Cause.CLIENT;
            case ReplicateCause.REPLICATE_CAUSE_READ_REPAIR_VALUE -> PeerRequest.Cause.READ_REPAIR;
            case ReplicateCause.REPLICATE_CAUSE_HINT_VALUE -> PeerRequest.Cause.HINT;
            case ReplicateCause.REPLICATE_CAUSE_ANTI_ENTROPY_VALUE -> PeerRequest.Cause.ANTI_ENTROPY;
            case ReplicateCause.REPLICATE_CAUSE_LINK_VALUE -> PeerRequest.Cause.LINK;
            default -> throw new IllegalArgumentException("an object sent for no known cause");
        };
        PeerRequest.Replicate write = new PeerRequest.Replicate(
                key(),
                VersionedObject.decode(object),
                known,
                PeerCodec.node(hintFor),
                expiresAt,
                rowEpoch,
                handover(),
                asOf,
                conditional,
                PeerCodec.notNegative(changedSeconds),
                call,
                overwrites);
        return offeredAttempt == 0
                ? write
                : new PeerRequest.Offer(
                        write, PeerCodec.notNegative(offeredAttempt), PeerCodec.notNegative(offerAgeMillis));
    }
}
