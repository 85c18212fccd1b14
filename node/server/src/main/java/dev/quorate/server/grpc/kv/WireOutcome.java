package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;

/** The outcome of one operation of a pipeline, a MultiGet or a MultiWrite on the wire. All three have the id or index in their first field. */
final class WireOutcome<T> extends WireMessage {
    private final long id;
    private final int field;
    private final T content;
    private final FieldWriter.Layout<T> layout;

    private WireOutcome(long id, int field, T content, FieldWriter.Layout<T> layout) {
        this.id = id;
        this.field = field;
        this.content = content;
        this.layout = layout;
    }

    /** Throws if the answer cannot be sent, while its operation can still be failed. */
    static <A> WireMessage answered(long id, int field, FieldWriter.Layout<A> layout, A answer) {
        WireMessage outcome = new WireOutcome<>(id, field, answer, layout);
        var unused = outcome.size();
        return outcome;
    }

    static WireMessage failed(long id, int field, Status error) {
        return new WireOutcome<>(id, field, error, FieldWriter::fieldsOf);
    }

    /** The number of the field that has the answer or the error. */
    int field() {
        return field;
    }

    @Override
    protected void writeFields(FieldWriter out) {
        out.int64(PipelineResponse.Outcome.ID_FIELD_NUMBER, id);
        out.message(field, content, layout);
    }
}
