package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.Result;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** One page of a query in a pipeline. It keeps its generated class, as a {@link TransactionRequest} does. */
final class ShortQuery implements PipelinedRequest {
    /** A longer page gains nothing from a stream, and would delay its other operations. */
    static final int MAX_KEYS = 128;

    private final QueryRequest.Builder fields = QueryRequest.newBuilder();

    private ShortQuery() {}

    /** Reads a member of a oneof, as {@link KeyRequest#merged} does. */
    static ShortQuery merged(FieldReader in, @Nullable PipelinedRequest earlier) throws IOException {
        ShortQuery query = earlier instanceof ShortQuery same ? same : new ShortQuery();
        in.mergeIntoGenerated(query.fields);
        return query;
    }

    @Override
    public boolean reads() {
        return true;
    }

    Result<ClientQuery> decoded() {
        return decoded(fields.build());
    }

    static Result<ClientQuery> decoded(QueryRequest request) {
        if (request.getCountOnly()) {
            return Result.failed(
                    StatusMapping.invalidField("count_only", "must be false in a pipeline; call Query to count"));
        }
        if (request.getLimit() < 1 || request.getLimit() > MAX_KEYS) {
            return Result.failed(StatusMapping.invalidField(
                    "limit",
                    "must be from 1 to " + MAX_KEYS + " in a pipeline, not "
                            + Integer.toUnsignedString(request.getLimit()) + "; call Query for a longer page"));
        }
        return KvCodec.query(request);
    }
}
