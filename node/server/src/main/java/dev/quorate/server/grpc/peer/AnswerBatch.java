package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.FIXED64;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.proto.peer.v1.ExchangeResponse;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;

/** An {@link ExchangeResponse} on the wire. */
final class AnswerBatch extends PeerBatch {
    /** 0 to 100. */
    int load;

    /** Packed. Only another cluster gets it; otherwise it is 0. */
    long ringVersion;

    /** Whether the sender is in the middle of a {@link SlowArrival}. */
    boolean receiving;

    static AnswerBatch read(FieldReader in) throws IOException {
        AnswerBatch batch = new AnswerBatch();
        PeerGreeting.Builder greeting = null;
        while (in.next()) {
            switch (in.field()) {
                case ExchangeResponse.GREETING_FIELD_NUMBER | DELIMITED -> greeting = mergeGreeting(in, greeting);
                case ExchangeResponse.ANSWERS_FIELD_NUMBER | DELIMITED ->
                    batch.answers.add(in.message(WireAnswer::new));
                case ExchangeResponse.LOAD_FIELD_NUMBER | VARINT -> batch.load = in.int32();
                case ExchangeResponse.RING_VERSION_FIELD_NUMBER | FIXED64 -> batch.ringVersion = in.fixed64();
                case ExchangeResponse.SHARE_FIELD_NUMBER | VARINT -> batch.share = in.int32();
                case ExchangeResponse.CLUSTER_MILLIS_FIELD_NUMBER | FIXED64 -> batch.clusterMillis = in.fixed64();
                case ExchangeResponse.RECEIVING_FIELD_NUMBER | VARINT -> batch.receiving = in.bool();
                default -> in.skip();
            }
        }
        batch.greeting = greeting == null ? null : greeting.build();
        return batch;
    }

    @Override
    protected void writeFields(FieldWriter out) {
        out.generated(ExchangeResponse.GREETING_FIELD_NUMBER, greeting);
        writeAnswers(out, ExchangeResponse.ANSWERS_FIELD_NUMBER);
        out.uint32(ExchangeResponse.LOAD_FIELD_NUMBER, load);
        out.fixed64(ExchangeResponse.RING_VERSION_FIELD_NUMBER, ringVersion);
        writeShare(out, ExchangeResponse.SHARE_FIELD_NUMBER);
        out.fixed64(ExchangeResponse.CLUSTER_MILLIS_FIELD_NUMBER, clusterMillis);
        out.bool(ExchangeResponse.RECEIVING_FIELD_NUMBER, receiving);
    }
}
