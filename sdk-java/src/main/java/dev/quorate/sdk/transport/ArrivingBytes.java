package dev.quorate.sdk.transport;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.function.LongConsumer;

/** Tells of each part of a call's answers. On a slow line, a whole message can take longer than a healthy node may be silent. */
final class ArrivingBytes extends ClientStreamTracer.Factory {
    private final LongConsumer arrived;

    private ArrivingBytes(LongConsumer arrived) {
        this.arrived = arrived;
    }

    /** @param arrived runs on the client's loop, which is that of the socket */
    static CallOptions telling(CallOptions options, LongConsumer arrived) {
        return options.withStreamTracerFactory(new ArrivingBytes(arrived));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                arrived.accept(bytes);
            }
        };
    }
}
