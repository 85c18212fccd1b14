package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Read;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** A {@link Read} on the wire. */
final class ReadFields extends KeyedFields {
    private int standingFor;
    private long rowEpoch;
    private boolean forTouch;

    ReadFields() {}

    ReadFields(PeerRequest.Read read) {
        super(read.key(), read.moveAttempt());
        standingFor = PeerCodec.number(read.standingFor());
        rowEpoch = read.rowEpoch();
        forTouch = read.forTouch();
    }

    @Override
    public int field() {
        return PeerOperation.READ_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        writeKey(out, Read.KEY_FIELD_NUMBER);
        out.uint32(Read.STANDING_FOR_FIELD_NUMBER, standingFor);
        out.int64(Read.ROW_EPOCH_FIELD_NUMBER, rowEpoch);
        out.bool(Read.FOR_TOUCH_FIELD_NUMBER, forTouch);
        writeHandover(out, Read.HANDOVER_FIELD_NUMBER);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case Read.KEY_FIELD_NUMBER | DELIMITED -> mergeKey(in);
                case Read.STANDING_FOR_FIELD_NUMBER | VARINT -> standingFor = in.int32();
                case Read.ROW_EPOCH_FIELD_NUMBER | VARINT -> rowEpoch = in.int64();
                case Read.FOR_TOUCH_FIELD_NUMBER | VARINT -> forTouch = in.bool();
                case Read.HANDOVER_FIELD_NUMBER | DELIMITED -> mergeHandover(in);
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerRequest decoded() {
        return new PeerRequest.Read(key(), PeerCodec.node(standingFor), rowEpoch, handover(), forTouch);
    }
}
