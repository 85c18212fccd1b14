package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.ReadReply;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link ReadReply} on the wire. */
final class ReadReplyFields implements PeerFields<PeerReply> {
    private @Nullable Bytes object;

    ReadReplyFields() {}

    ReadReplyFields(PeerReply.ReadReply read) {
        object = read.object() == null ? null : read.object().encoded();
    }

    @Override
    public int field() {
        return PeerAnswer.READ_FIELD_NUMBER;
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.optionalBytes(ReadReply.OBJECT_FIELD_NUMBER, object);
    }

    @Override
    public void mergeFrom(FieldReader in) throws IOException {
        while (in.next()) {
            switch (in.field()) {
                case ReadReply.OBJECT_FIELD_NUMBER | DELIMITED -> object = in.bytes();
                default -> in.skip();
            }
        }
    }

    @Override
    public PeerReply decoded() {
        return new PeerReply.ReadReply(object == null ? null : VersionedObject.decode(object));
    }
}
