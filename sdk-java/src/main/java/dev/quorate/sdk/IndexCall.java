package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import org.jspecify.annotations.Nullable;

/**
 * One page of a query of an index, which is retried and hedged like a get. Any node can answer it. The index's name and the operands take the place of a
 * key, which spreads the queries over the nodes.
 */
final class IndexCall extends Call<QueryResponse> {
    private static final int LEVEL_OF_INDEXES = 12;
    private static final int MAX_ROUTING_BYTES = 256;
    private static final ByteString SPACE = ByteString.copyFromUtf8(" ");

    private final QueryIndexRequest request;

    /** @throws QuorateException if no node would take so large a request */
    IndexCall(Engine engine, QueryIndexRequest request, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), routingKey(request), false, startNanos, deadlineNanos);
        Sizes.checkIndexQuery(request);
        this.request = request;
    }

    private static byte[] routingKey(QueryIndexRequest request) {
        ByteString key = request.getIndexBytes();
        for (ByteString operand : request.getEqualList()) {
            key = key.concat(SPACE).concat(operand);
        }
        return key.substring(0, Math.min(key.size(), MAX_ROUTING_BYTES)).toByteArray();
    }

    @Override
    public RequestKind kind() {
        return RequestKind.QUERY_INDEX;
    }

    @Override
    boolean isShortQuery() {
        return QueryCall.isShort(request.getCountOnly(), request.getLimit());
    }

    @Override
    int requestBytes() {
        return request.getSerializedSize();
    }

    @Override
    @Nullable
    String missingFeature(int level) {
        return level >= LEVEL_OF_INDEXES
                ? null
                : "the cluster has level %s, and indexes need level %s; nothing was sent. Upgrade all nodes, and run 'kvctl cluster upgrade'"
                        .formatted(level, LEVEL_OF_INDEXES);
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        return request;
    }

    @Override
    protected void queried(NodeConnection from, QueryResponse response) {
        engine.succeed(this, response);
    }
}
