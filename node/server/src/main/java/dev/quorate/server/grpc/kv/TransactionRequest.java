package dev.quorate.server.grpc.kv;

import com.google.protobuf.MessageLite;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A transaction or an atomic read in a pipeline. It keeps its generated class, as in a unary call. The builder stays open until the operation starts, so
 * that a field which occurs many times is merged without copies.
 */
final class TransactionRequest implements PipelinedRequest {
    private final MessageLite.Builder fields;
    /** Of a request that has too many, and waits without them. */
    private long droppedKeys;

    private TransactionRequest(boolean reads) {
        this.fields = reads ? TransactGetRequest.newBuilder() : TransactWriteRequest.newBuilder();
    }

    /** Reads a member of a oneof, as {@link KeyRequest#merged} does. */
    static TransactionRequest merged(FieldReader in, boolean reads, @Nullable PipelinedRequest earlier)
            throws IOException {
        TransactionRequest request = earlier instanceof TransactionRequest same && same.reads() == reads
                ? same
                : new TransactionRequest(reads);
        in.mergeIntoGenerated(request.fields);
        if (request.keys() > ClientTransaction.MAX_ACTIONS) {
            request.droppedKeys = request.keys();
            request.fields.clear();
        }
        return request;
    }

    private long keys() {
        return droppedKeys
                + (fields instanceof TransactGetRequest.Builder get
                        ? get.getItemsCount()
                        : ((TransactWriteRequest.Builder) fields).getActionsCount());
    }

    @Override
    public boolean reads() {
        return fields instanceof TransactGetRequest.Builder;
    }

    /** @param repeated whether gRPC has repeated the call */
    Result<ClientTransaction> decoded(String user, boolean repeated) {
        if (droppedKeys > 0) {
            return TransactionCodec.tooMany(reads(), droppedKeys);
        }
        return reads()
                ? TransactionCodec.get((TransactGetRequest) fields.build())
                : TransactionCodec.write((TransactWriteRequest) fields.build(), user, repeated);
    }

    /** The number of the answer in an outcome. */
    int pipelineField() {
        return reads() ? Outcome.TRANSACT_GET_FIELD_NUMBER : Outcome.TRANSACT_WRITE_FIELD_NUMBER;
    }

    FieldWriter.Layout<TransactionAnswer> answer() {
        return reads() ? TransactionCodec::values : TransactionCodec::results;
    }
}
