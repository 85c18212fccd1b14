package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.wire.FieldReader;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One page of a query in a pipeline. It keeps its generated class, as a {@link TransactionRequest} does.
 *
 * @param <A> core's answer
 */
abstract sealed class ShortQuery<A> implements PipelinedRequest {
    /** A longer page gains nothing from a stream, and would delay its other operations. */
    static final int MAX_KEYS = 128;

    /** Of the outcome. */
    final int answerField;

    final FieldWriter.Layout<A> answerLayout;

    private ShortQuery(int answerField, FieldWriter.Layout<A> answerLayout) {
        this.answerField = answerField;
        this.answerLayout = answerLayout;
    }

    static boolean isPage(WireOutcome<?> outcome) {
        return outcome.field() == Outcome.QUERY_FIELD_NUMBER || outcome.field() == Outcome.QUERY_INDEX_FIELD_NUMBER;
    }

    @Override
    public final boolean reads() {
        return true;
    }

    abstract void start(
            ClientOperations operations,
            CallContext call,
            @Nullable Duration timeout,
            long requestBytes,
            ClientOperations.Recipient<A> recipient);

    /** @param rpc the call that has neither restriction */
    private static @Nullable Failure objection(boolean countOnly, int limit, String rpc) {
        if (countOnly) {
            return StatusMapping.invalidField("count_only", "must be false in a pipeline; call " + rpc + " to count");
        }
        if (limit < 1 || limit > MAX_KEYS) {
            return StatusMapping.invalidField(
                    "limit",
                    "must be from 1 to " + MAX_KEYS + " in a pipeline, not " + Integer.toUnsignedString(limit)
                            + "; call " + rpc + " for a longer page");
        }
        return null;
    }

    /** The operation {@code query}. */
    static final class OfPartition extends ShortQuery<ClientQuery.QueryAnswer> {
        private final QueryRequest.Builder fields = QueryRequest.newBuilder();

        private OfPartition() {
            super(Outcome.QUERY_FIELD_NUMBER, AnswerLayouts::query);
        }

        /** Reads a member of a oneof, as {@link KeyRequest#merged} does. */
        static OfPartition merged(FieldReader in, @Nullable PipelinedRequest earlier) throws IOException {
            OfPartition query = earlier instanceof OfPartition same ? same : new OfPartition();
            in.mergeIntoGenerated(query.fields);
            return query;
        }

        Result<ClientQuery> decoded() {
            return decoded(fields.build());
        }

        static Result<ClientQuery> decoded(QueryRequest request) {
            Failure objection = objection(request.getCountOnly(), request.getLimit(), "Query");
            return objection == null ? KvCodec.query(request) : Result.failed(objection);
        }

        @Override
        void start(
                ClientOperations operations,
                CallContext call,
                @Nullable Duration timeout,
                long requestBytes,
                ClientOperations.Recipient<ClientQuery.QueryAnswer> recipient) {
            operations.query(call, decoded(), timeout, requestBytes, recipient);
        }
    }

    /** The operation {@code query_index}. */
    static final class OfIndex extends ShortQuery<ClientIndexQuery.IndexAnswer> {
        private final QueryIndexRequest.Builder fields = QueryIndexRequest.newBuilder();

        private OfIndex() {
            super(Outcome.QUERY_INDEX_FIELD_NUMBER, AnswerLayouts::queryIndex);
        }

        static OfIndex merged(FieldReader in, @Nullable PipelinedRequest earlier) throws IOException {
            OfIndex query = earlier instanceof OfIndex same ? same : new OfIndex();
            in.mergeIntoGenerated(query.fields);
            return query;
        }

        Result<ClientIndexQuery> decoded() {
            return decoded(fields.build());
        }

        static Result<ClientIndexQuery> decoded(QueryIndexRequest request) {
            Failure objection = objection(request.getCountOnly(), request.getLimit(), "QueryIndex");
            return objection == null ? KvCodec.queryIndex(request) : Result.failed(objection);
        }

        @Override
        void start(
                ClientOperations operations,
                CallContext call,
                @Nullable Duration timeout,
                long requestBytes,
                ClientOperations.Recipient<ClientIndexQuery.IndexAnswer> recipient) {
            operations.queryIndex(call, decoded(), timeout, requestBytes, recipient);
        }
    }
}
