package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.sdk.transport.Exchange.RequestKind;

/** Waits for a key's lane and keeps it until {@link Engine#release}: no other call of this client writes the key meanwhile. */
final class LaneCall extends Call<WriteLanes.Lane> {
    LaneCall(Engine engine, String bucket, byte[] key, long startNanos, long deadlineNanos) {
        super(engine, bucket, key, true, startNanos, deadlineNanos);
    }

    @Override
    void proceed() {
        engine.grant(this);
    }

    @Override
    boolean isObserved() {
        return false;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.GET;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        throw new IllegalStateException("waiting for a lane is not sent to a node");
    }
}
