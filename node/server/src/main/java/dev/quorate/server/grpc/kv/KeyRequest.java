package dev.quorate.server.grpc.kv;

import dev.quorate.core.model.Bytes;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A client's request about one key, as it was on the wire. Its fields are checked when its operation starts. */
abstract sealed class KeyRequest implements PipelinedRequest, FieldReader.Mergeable permits GetFields, WriteFields {
    /** Empty for the default bucket. */
    String bucket = "";

    Bytes key = Bytes.EMPTY;

    /** Of its fields on the wire, in bytes. */
    private int size;

    abstract KeyCall kind();

    /** Whether the client says that it has sent the request before. */
    abstract boolean isRetry();

    /** Reads or skips the current field. */
    abstract void mergeField(FieldReader in) throws IOException;

    @Override
    public final void mergeFrom(FieldReader in) throws IOException {
        size += in.remainingBytes();
        while (in.next()) {
            mergeField(in);
        }
    }

    @Override
    public final boolean reads() {
        return kind() == KeyCall.GET;
    }

    final int size() {
        return size;
    }

    /** For a call that has only this request. */
    static FieldReader.Decoder<KeyRequest> decoder(KeyCall kind) {
        return in -> {
            KeyRequest request = empty(kind);
            request.mergeFrom(in);
            return request;
        };
    }

    /** Reads a member of a oneof. It replaces an earlier one of another kind, and is merged into one of the same kind. */
    static KeyRequest merged(FieldReader in, KeyCall kind, @Nullable PipelinedRequest earlier) throws IOException {
        return in.mergeInto(earlier instanceof KeyRequest same && same.kind() == kind ? same : empty(kind));
    }

    private static KeyRequest empty(KeyCall kind) {
        return kind == KeyCall.GET ? new GetFields() : new WriteFields(kind);
    }
}
