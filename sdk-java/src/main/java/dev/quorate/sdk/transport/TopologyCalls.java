package dev.quorate.sdk.transport;

import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.NodeConnection.TopologyReceiver;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Questions for the topology at one address: they need no greeting. */
final class TopologyCalls {
    private static final Status OUT_OF_TIME = Status.DEADLINE_EXCEEDED.withDescription("no answer in time");

    private final NodeConnection connection;
    private final ClientLoop loop;
    private final Channel channel;
    private @Nullable Failure lastFailure;

    TopologyCalls(NodeConnection connection, ClientLoop loop, Channel channel) {
        this.connection = connection;
        this.loop = loop;
        this.channel = channel;
    }

    /** @param failedBefore whether gRPC would report an earlier failure at once: then the call waits for a connection, though not for long */
    void fetch(long knownEpoch, long timeoutNanos, boolean failedBefore, TopologyReceiver receiver) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        ClientCall<GetTopologyRequest, GetTopologyResponse> call = channel.newCall(
                TopologyServiceGrpc.getGetTopologyMethod(), failedBefore ? options.withWaitForReady() : options);
        ResponseListener listener = new ResponseListener(failedBefore, receiver);
        call.start(listener, connection.headers());
        call.sendMessage(
                GetTopologyRequest.newBuilder().setKnownEpoch(knownEpoch).build());
        call.halfClose();
        call.request(2);
        if (failedBefore) {
            loop.schedule(() -> listener.giveUp(call), NodeConnection.SECOND_TRY_NANOS);
        }
    }

    private final class ResponseListener extends ClientCall.Listener<GetTopologyResponse> {
        private final boolean failedBefore;
        private final TopologyReceiver receiver;
        private @Nullable GetTopologyResponse response;
        private boolean givenUp;

        ResponseListener(boolean failedBefore, TopologyReceiver receiver) {
            this.failedBefore = failedBefore;
            this.receiver = receiver;
        }

        /** Changes nothing for a call that has ended. */
        void giveUp(ClientCall<?, ?> call) {
            givenUp = true;
            call.cancel("out of time", null);
        }

        @Override
        public void onMessage(GetTopologyResponse message) {
            response = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk() || response == null) {
                Failure before = lastFailure;
                Failure failure = failedBefore && connection.hasFailed() && before != null
                        ? before // still refused: the deadline of the second try says less
                        : connection.notConnected(givenUp ? OUT_OF_TIME : status, trailers);
                lastFailure = failure;
                receiver.failed(connection, failure);
                return;
            }
            connection.heard(loop.nanos());
            Ring newer;
            try {
                newer = response.hasTopology() ? TopologyCodec.toRing(response.getTopology()) : null;
            } catch (IllegalArgumentException malformed) {
                String text = "its topology is malformed: " + malformed.getMessage();
                receiver.failed(
                        connection,
                        Failure.local(
                                Failure.Kind.NOT_CONNECTED,
                                connection.node(),
                                connection.address(),
                                0,
                                text,
                                malformed));
                return;
            }
            receiver.received(connection, newer);
        }
    }
}
