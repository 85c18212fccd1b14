package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.Exchange.RequestKind;

/** Waits for the present topology, without which no key of a bucket can be hashed: the bucket may have been created again. It is never sent. */
final class PlacementCall extends Call<Ring> {
    PlacementCall(Engine engine, String bucket, long startNanos, long deadlineNanos) {
        super(engine, bucket, new byte[0], false, startNanos, deadlineNanos);
    }

    @Override
    boolean endsWith(Ring ring) {
        if (topologyRefreshed) {
            engine.succeed(this, ring);
        }
        return topologyRefreshed;
    }

    @Override
    boolean needsPresentTopology() {
        return true;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.SCAN;
    }

    @Override
    boolean isObserved() {
        return false;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        throw new IllegalStateException("the wait for a topology has no request");
    }
}
