package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.FIXED64;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** An {@link ExchangeRequest} on the wire. */
final class RequestBatch extends PeerBatch {
    final List<WireOperation> operations = new ArrayList<>();

    /** The stream on which the answers were asked for. */
    long answeredStream;

    static RequestBatch read(FieldReader in) throws IOException {
        RequestBatch batch = new RequestBatch();
        PeerGreeting.Builder greeting = null;
        while (in.next()) {
            switch (in.field()) {
                case ExchangeRequest.GREETING_FIELD_NUMBER | DELIMITED -> greeting = mergeGreeting(in, greeting);
                case ExchangeRequest.OPERATIONS_FIELD_NUMBER | DELIMITED ->
                    batch.operations.add(in.message(WireOperation::new));
                case ExchangeRequest.ANSWERS_FIELD_NUMBER | DELIMITED -> batch.answers.add(in.message(WireAnswer::new));
                case ExchangeRequest.ANSWERED_STREAM_FIELD_NUMBER | FIXED64 -> batch.answeredStream = in.fixed64();
                case ExchangeRequest.SHARE_FIELD_NUMBER | VARINT -> batch.share = in.int32();
                case ExchangeRequest.CLUSTER_MILLIS_FIELD_NUMBER | FIXED64 -> batch.clusterMillis = in.fixed64();
                default -> in.skip();
            }
        }
        batch.greeting = greeting == null ? null : greeting.build();
        return batch;
    }

    @Override
    protected void writeFields(FieldWriter out) {
        out.generated(ExchangeRequest.GREETING_FIELD_NUMBER, greeting);
        for (WireOperation operation : operations) {
            out.message(ExchangeRequest.OPERATIONS_FIELD_NUMBER, operation);
        }
        writeAnswers(out, ExchangeRequest.ANSWERS_FIELD_NUMBER);
        out.fixed64(ExchangeRequest.ANSWERED_STREAM_FIELD_NUMBER, answeredStream);
        writeShare(out, ExchangeRequest.SHARE_FIELD_NUMBER);
        out.fixed64(ExchangeRequest.CLUSTER_MILLIS_FIELD_NUMBER, clusterMillis);
    }
}
