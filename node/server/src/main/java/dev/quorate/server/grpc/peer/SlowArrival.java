package dev.quorate.server.grpc.peer;

import dev.quorate.core.runtime.Clock;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.time.Duration;

/**
 * Notices a message of a stream that takes long to arrive. A mebibyte needs 0.8 s at 10 Mbit/s, and pings wait behind it, so only its bytes show that the
 * line and the peer work. Confined to the thread that reads the stream.
 */
final class SlowArrival {
    /** Between two reports, and before the first. It is below the 50 ms after which a peer counts as quiet. */
    static final Duration REPORT_INTERVAL = Duration.ofMillis(20);

    private static final Context.Key<SlowArrival> OF_CALL = Context.key("slow arrival");

    private final Clock clock;
    private Runnable listener = () -> {};
    private boolean underWay;
    private long reportedNanos;

    SlowArrival(Clock clock) {
        this.clock = clock;
    }

    /** The listener runs only when bytes have just arrived, so a message that is stuck causes no report. */
    void reportTo(Runnable onProgress) {
        listener = onProgress;
    }

    void bytesArrived() {
        long nowNanos = clock.nanos();
        if (!underWay) {
            underWay = true;
            reportedNanos = nowNanos;
        } else if (nowNanos - reportedNanos >= REPORT_INTERVAL.toNanos()) {
            reportedNanos = nowNanos;
            listener.run();
        }
    }

    void messageEnded() {
        underWay = false;
    }

    /** The options of a call whose answers this watches. */
    CallOptions watchingAnswers() {
        return CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long bytes) {
                        bytesArrived();
                    }

                    @Override
                    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
                        messageEnded();
                    }
                };
            }
        });
    }

    /** Watches the requests of each call of a listener, for {@link #reportRequestsTo}. */
    static ServerStreamTracer.Factory watchingRequests(Clock clock) {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                SlowArrival arrival = new SlowArrival(clock);
                return new ServerStreamTracer() {
                    @Override
                    public Context filterContext(Context context) {
                        return context.withValue(OF_CALL, arrival);
                    }

                    @Override
                    public void inboundWireSize(long bytes) {
                        arrival.bytesArrived();
                    }

                    @Override
                    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
                        arrival.messageEnded();
                    }
                };
            }
        };
    }

    /** Call from a service method. It has no effect if the listener does not watch its requests. */
    static void reportRequestsTo(Runnable onProgress) {
        SlowArrival arrival = OF_CALL.get();
        if (arrival != null) {
            arrival.reportTo(onProgress);
        }
    }
}
