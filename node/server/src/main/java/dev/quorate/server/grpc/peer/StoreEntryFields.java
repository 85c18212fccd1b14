package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.StoreEntry;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** A {@link StoreEntry} on the wire. Its receiver refuses an object that is no entry. */
final class StoreEntryFields extends KeyedFields {
    private Bytes object = Bytes.EMPTY;
    private long rowEpoch;
    private long asOf;
    private boolean forBuild;

    StoreEntryFields() {}

    StoreEntryFields(PeerRequest.StoreEntry request) {
        super(request.key(), null);
        object = request.object().encoded();
        rowEpoch = request.rowEpoch();
        asOf = request.asOf();
        forBuild = request.forBuild();
    }

    @Override
    public int field() {
        return PeerOperation.STORE_ENTRY_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        writeKey(out, StoreEntry.KEY_FIELD_NUMBER);
        out.bytes(StoreEntry.OBJECT_FIELD_NUMBER, object);
        out.int64(StoreEntry.ROW_EPOCH_FIELD_NUMBER, rowEpoch);
        out.int64(StoreEntry.AS_OF_FIELD_NUMBER, asOf);
        out.bool(StoreEntry.FOR_BUILD_FIELD_NUMBER, forBuild);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case StoreEntry.KEY_FIELD_NUMBER | DELIMITED -> mergeKey(in);
                case StoreEntry.OBJECT_FIELD_NUMBER | DELIMITED -> object = in.bytes();
                case StoreEntry.ROW_EPOCH_FIELD_NUMBER | VARINT -> rowEpoch = in.int64();
                case StoreEntry.AS_OF_FIELD_NUMBER | VARINT -> asOf = in.int64();
                case StoreEntry.FOR_BUILD_FIELD_NUMBER | VARINT -> forBuild = in.bool();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerRequest decoded() {
        return new PeerRequest.StoreEntry(key(), VersionedObject.decode(object), rowEpoch, asOf, forBuild);
    }
}
