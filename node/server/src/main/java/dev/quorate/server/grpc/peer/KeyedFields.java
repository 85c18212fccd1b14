package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.proto.peer.v1.Handover;
import dev.quorate.proto.peer.v1.PeerKey;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The messages that requests about one key have in common: the key, and the transfer that a request may belong to. */
abstract class KeyedFields implements PeerFields<PeerRequest> {
    private int bucket;
    private Bytes key = Bytes.EMPTY;
    private @Nullable MoveAttempt handover;

    KeyedFields() {}

    KeyedFields(Key key, @Nullable MoveAttempt handover) {
        this.bucket = key.bucketId();
        this.key = key.bytes();
        this.handover = handover;
    }

    final Key key() {
        return PeerCodec.key(bucket, key);
    }

    final @Nullable MoveAttempt handover() {
        return handover;
    }

    final void mergeKey(FieldReader in) throws IOException {
        int outer = in.enter();
        while (in.next()) {
            switch (in.field()) {
                case PeerKey.BUCKET_FIELD_NUMBER | VARINT -> bucket = in.int32();
                case PeerKey.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
                default -> in.skip();
            }
        }
        in.leave(outer);
    }

    final void writeKey(FieldWriter out, int field) {
        out.message(field, this, (inner, fields) -> {
            inner.uint32(PeerKey.BUCKET_FIELD_NUMBER, fields.bucket);
            inner.bytes(PeerKey.KEY_FIELD_NUMBER, fields.key);
        });
    }

    /** Only transfers have one, so it keeps its generated class. */
    final void mergeHandover(FieldReader in) throws IOException {
        Handover.Builder message = handover == null ? Handover.newBuilder() : PeerCodec.handover(handover).toBuilder();
        in.mergeIntoGenerated(message);
        handover = PeerCodec.handover(message.build());
    }

    final void writeHandover(FieldWriter out, int field) {
        out.generated(field, handover == null ? null : PeerCodec.handover(handover));
    }
}
