package dev.quorate.server.grpc.kv;

import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link PipelineResponse} on the wire, whose fields these are. The stream sets them before it sends the message. */
final class OutcomeBatch extends WireMessage {
    final List<WireMessage> outcomes = new ArrayList<>();
    PipelineResponse.@Nullable Greeting greeting;
    int load;
    long epoch;

    /** A full one is not sent. */
    int share = OwnerOrder.FULL_SHARE;

    boolean pong;

    /** Sent only with a pong. */
    boolean backlog;

    long timeMillis;
    long leadMillis;

    @Override
    protected void writeFields(FieldWriter out) {
        out.generated(PipelineResponse.GREETING_FIELD_NUMBER, greeting);
        for (WireMessage outcome : outcomes) {
            out.message(PipelineResponse.OUTCOMES_FIELD_NUMBER, outcome);
        }
        out.uint32(PipelineResponse.LOAD_FIELD_NUMBER, load);
        out.int64(PipelineResponse.EPOCH_FIELD_NUMBER, epoch);
        if (share < OwnerOrder.FULL_SHARE) {
            out.optionalUint32(PipelineResponse.SHARE_FIELD_NUMBER, share);
        }
        out.bool(PipelineResponse.PONG_FIELD_NUMBER, pong);
        out.int64(PipelineResponse.TIME_MILLIS_FIELD_NUMBER, timeMillis);
        out.int64(PipelineResponse.LEAD_MILLIS_FIELD_NUMBER, leadMillis);
        if (pong) {
            out.optionalUint32(PipelineResponse.BACKLOG_FIELD_NUMBER, backlog ? 1 : 0);
        }
    }
}
