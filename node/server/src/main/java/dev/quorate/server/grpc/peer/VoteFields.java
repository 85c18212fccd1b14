package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Vote;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link Vote} on the wire. */
final class VoteFields extends KeyedFields {
    private @Nullable Bytes object;
    private long rowEpoch;
    private long asOf;
    private boolean hasKnownBallot;
    private long knownBallot;
    private boolean addsValue;
    private long indexesSince;

    VoteFields() {}

    VoteFields(PeerRequest.Vote request) {
        super(request.key(), null);
        object = request.object() == null ? null : request.object().encoded();
        rowEpoch = request.rowEpoch();
        asOf = request.asOf();
        hasKnownBallot = request.knownBallot() != PeerRequest.Vote.BALLOTS_ONLY;
        knownBallot = request.knownBallot();
        addsValue = request.addsValue();
        indexesSince = request.indexesSince();
    }

    @Override
    public int field() {
        return PeerOperation.VOTE_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        writeKey(out, Vote.KEY_FIELD_NUMBER);
        out.optionalBytes(Vote.OBJECT_FIELD_NUMBER, object);
        out.int64(Vote.ROW_EPOCH_FIELD_NUMBER, rowEpoch);
        out.int64(Vote.AS_OF_FIELD_NUMBER, asOf);
        if (hasKnownBallot) {
            out.optionalInt64(Vote.KNOWN_BALLOT_FIELD_NUMBER, knownBallot);
        }
        out.bool(Vote.ADDS_VALUE_FIELD_NUMBER, addsValue);
        out.int64(Vote.INDEXES_SINCE_FIELD_NUMBER, indexesSince);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Vote.KEY_FIELD_NUMBER | DELIMITED -> mergeKey(in);
                case Vote.OBJECT_FIELD_NUMBER | DELIMITED -> object = in.bytes();
                case Vote.ROW_EPOCH_FIELD_NUMBER | VARINT -> rowEpoch = in.int64();
                case Vote.AS_OF_FIELD_NUMBER | VARINT -> asOf = in.int64();
                case Vote.KNOWN_BALLOT_FIELD_NUMBER | VARINT -> {
                    hasKnownBallot = true;
                    knownBallot = in.int64();
                }
                case Vote.ADDS_VALUE_FIELD_NUMBER | VARINT -> addsValue = in.bool();
                case Vote.INDEXES_SINCE_FIELD_NUMBER | VARINT -> indexesSince = in.int64();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerRequest decoded() {
        return new PeerRequest.Vote(
                key(),
                register(object),
                rowEpoch,
                asOf,
                hasKnownBallot ? ballot(knownBallot) : PeerRequest.Vote.BALLOTS_ONLY,
                addsValue,
                IndexMessageCodec.ringVersion(indexesSince));
    }

    static @Nullable VersionedObject register(@Nullable Bytes encoded) {
        if (encoded == null) {
            return null;
        }
        VersionedObject object = VersionedObject.decode(encoded);
        Check.argument(
                Ballots.areIn(object)
                        && RegisterState.of(object).version()
                                <= Ballots.of(object).accepted(),
                "a vote with an object that is no register");
        return object;
    }

    static long ballot(long number) {
        Check.argument(number >= 0, "a ballot of more than 63 bits");
        return number;
    }
}
