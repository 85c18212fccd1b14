package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;

/** One page of a scan. */
final class ScanCall extends PageCall<ScanResponse> {
    private final boolean first;

    /** @param first whether the scan has yet to learn the id of its bucket */
    ScanCall(Engine engine, ScanRequest request, boolean first, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), request, startNanos, deadlineNanos);
        this.first = first;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.SCAN;
    }

    @Override
    boolean needsPresentTopology() {
        return first;
    }

    @Override
    protected void scanned(NodeConnection from, ScanResponse response) {
        engine.succeed(this, response);
    }
}
