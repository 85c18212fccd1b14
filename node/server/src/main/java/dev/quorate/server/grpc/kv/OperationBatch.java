package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PipelineRequest} on the wire.
 *
 * @param size in bytes
 */
record OperationBatch(CountedList<PipelinedOperation> operations, int size) {
    /**
     * @param timeout null for the default
     * @param request null if it is of no known kind
     * @param size in bytes
     */
    record PipelinedOperation(
            long id, @Nullable Duration timeout, @Nullable PipelinedRequest request, int size) {}

    static OperationBatch read(FieldReader in) throws IOException {
        OperationBatch batch =
                new OperationBatch(new CountedList<>(PipelineStream.MAX_OPERATIONS_PER_MESSAGE), in.remainingBytes());
        while (in.next()) {
            switch (in.field()) {
                case PipelineRequest.OPERATIONS_FIELD_NUMBER | DELIMITED ->
                    batch.operations.add(in.message(OperationBatch::operation));
                default -> in.skip();
            }
        }
        return batch;
    }

    private static PipelinedOperation operation(FieldReader in) throws IOException {
        int size = in.remainingBytes();
        long id = 0;
        TimeFields timeout = null;
        PipelinedRequest request = null;
        while (in.next()) {
            switch (in.field()) {
                case Operation.ID_FIELD_NUMBER | VARINT -> id = in.int64();
                case Operation.TIMEOUT_FIELD_NUMBER | DELIMITED -> timeout = TimeFields.merged(in, timeout);
                case Operation.GET_FIELD_NUMBER | DELIMITED -> request = KeyRequest.merged(in, KeyCall.GET, request);
                case Operation.PUT_FIELD_NUMBER | DELIMITED -> request = KeyRequest.merged(in, KeyCall.PUT, request);
                case Operation.DELETE_FIELD_NUMBER | DELIMITED ->
                    request = KeyRequest.merged(in, KeyCall.DELETE, request);
                case Operation.INCREMENT_FIELD_NUMBER | DELIMITED ->
                    request = KeyRequest.merged(in, KeyCall.INCREMENT, request);
                case Operation.UPDATE_SET_FIELD_NUMBER | DELIMITED ->
                    request = KeyRequest.merged(in, KeyCall.UPDATE_SET, request);
                case Operation.TRANSACT_WRITE_FIELD_NUMBER | DELIMITED ->
                    request = TransactionRequest.merged(in, /* reads= */ false, request);
                case Operation.TRANSACT_GET_FIELD_NUMBER | DELIMITED ->
                    request = TransactionRequest.merged(in, /* reads= */ true, request);
                case Operation.QUERY_FIELD_NUMBER | DELIMITED -> request = ShortQuery.OfPartition.merged(in, request);
                case Operation.QUERY_INDEX_FIELD_NUMBER | DELIMITED -> request = ShortQuery.OfIndex.merged(in, request);
                default -> in.skip();
            }
        }
        return new PipelinedOperation(id, timeout == null ? null : timeout.timeout(), request, size);
    }
}
