package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.concurrent.TimeUnit;

/** One page of the change feed. */
final class ChangesCall extends PageCall<ChangesResponse> {
    private final boolean first;

    /** @param first whether the watch has yet to learn the separator of its bucket */
    ChangesCall(Engine engine, ChangesRequest request, boolean first, long startNanos, long deadlineNanos) {
        super(engine, request.getBucket(), request, startNanos, deadlineNanos);
        this.first = first;
        var wait = request.getWait();
        attempts.allowWait(TimeUnit.SECONDS.toNanos(wait.getSeconds()) + wait.getNanos());
    }

    @Override
    public RequestKind kind() {
        return RequestKind.CHANGES;
    }

    @Override
    boolean needsPresentTopology() {
        return first;
    }

    @Override
    protected void changed(NodeConnection from, ChangesResponse response) {
        engine.succeed(this, response);
    }
}
