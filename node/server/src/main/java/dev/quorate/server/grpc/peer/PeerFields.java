package dev.quorate.server.grpc.peer;

import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;

/**
 * The fields of a frequent request or reply between nodes, which has no conversion through its generated class. Records are held in their encoded form,
 * so that a waiting message takes about the memory that is counted for it.
 */
interface PeerFields<T> extends FieldReader.Mergeable {
    /** Its number in the operation or answer. */
    int field();

    void writeTo(FieldWriter out);

    /** Checks the fields, and throws as the decoders of {@link PeerCodec} do. */
    T decoded();
}
