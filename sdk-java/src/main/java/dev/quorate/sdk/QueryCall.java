package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;

/** One page of a query. Its prefix takes the place of a key, so it goes to an owner of the group, and is retried and hedged like a get. */
final class QueryCall extends Call<QueryResponse> {
    /** A node takes no longer page in a stream. */
    private static final int MAX_STREAMED_KEYS = 128;

    private final QueryRequest request;

    /** @throws QuorateException if no node would take so large a request */
    QueryCall(Engine engine, QueryRequest request, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), request.getPrefix().toByteArray(), false, startNanos, deadlineNanos);
        Sizes.checkQuery(request);
        this.request = request;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.QUERY;
    }

    @Override
    boolean isShortQuery() {
        return isShort(request.getCountOnly(), request.getLimit());
    }

    static boolean isShort(boolean countOnly, int limit) {
        return !countOnly && limit > 0 && limit <= MAX_STREAMED_KEYS;
    }

    @Override
    int requestBytes() {
        return request.getSerializedSize();
    }

    @Override
    boolean isLocalQuorum() {
        return request.getOptions().getConsistency() == Consistency.CONSISTENCY_LOCAL_QUORUM
                && !request.getOptions().hasR();
    }

    /** If the ring shows no separator, the bucket was probably created since. */
    @Override
    boolean needsPresentTopology() {
        return !hasSeparator() || super.needsPresentTopology();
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
