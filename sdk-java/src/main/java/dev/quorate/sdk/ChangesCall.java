package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.sdk.transport.NodeConnection;

/** One page of the change feed. It has no key, so any node may answer it. */
final class ChangesCall extends Call<ChangesResponse> {
    private final ChangesRequest request;

    ChangesCall(Engine engine, ChangesRequest request, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), new byte[0], false, startNanos, deadlineNanos);
        this.request = request;
        persistent = true;
        rounds = 1; // twice the attempt timeout: a node waits for a first change, and then reads the keys
    }

    @Override
    public RequestKind kind() {
        return RequestKind.CHANGES;
    }

    @Override
    boolean isWrite() {
        return false;
    }

    @Override
    boolean allowsDuplicates() {
        return true;
    }

    @Override
    boolean isObserved() {
        return false;
    }

    @Override
    String feature() {
        return "watch";
    }

    @Override
    int featureLevel() {
        return TopologyCheck.CHANGES_LEVEL;
    }

    @Override
    protected MessageLite request() {
        return request;
    }

    @Override
    protected void changed(NodeConnection from, ChangesResponse response) {
        engine.succeed(this, response);
    }
}
