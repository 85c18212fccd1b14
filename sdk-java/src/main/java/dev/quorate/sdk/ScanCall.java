package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.transport.NodeConnection;

/** One page of a scan. It has no key, so any node may answer it. */
final class ScanCall extends Call<ScanResponse> {
    private final ScanRequest request;
    private final boolean first;

    /** @param first whether the scan has yet to learn the id of its bucket */
    ScanCall(Engine engine, ScanRequest request, boolean first, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), new byte[0], false, startNanos, deadlineNanos);
        this.request = request;
        this.first = first;
        persistent = true;
        rounds = 1; // twice the attempt timeout: a node works on a page for 200 ms, longer during a flush
    }

    @Override
    public RequestKind kind() {
        return RequestKind.SCAN;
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
        return "scan";
    }

    @Override
    boolean needsPresentTopology() {
        return first;
    }

    @Override
    protected MessageLite request() {
        return request;
    }

    @Override
    protected void scanned(NodeConnection from, ScanResponse response) {
        engine.succeed(this, response);
    }
}
