package dev.quorate.server.grpc.calls;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListener;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LocalFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads the rest of requests that were answered before they were complete, for example refused ones. gRPC drops this data without returning it to the flow
 * control window, so a few large requests would use up the window of the connection, and stop all its calls. A reset would cost more, since the node would
 * answer each frame that is already under way. Confined to the event loop.
 */
final class RequestDiscarder extends Http2FrameListenerDecorator {
    private final Http2Connection connection;
    private final Http2LocalFlowController window;
    private final Set<Http2Stream> answered = new HashSet<>();

    private RequestDiscarder(Http2ConnectionHandler handler, Http2FrameListener grpc) {
        super(grpc);
        this.connection = handler.connection();
        this.window = handler.decoder().flowController();
    }

    static void discard(Http2ConnectionHandler handler) {
        RequestDiscarder unread =
                new RequestDiscarder(handler, handler.decoder().frameListener());
        handler.decoder().frameListener(unread);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                    unread.answered.add(stream);
                    unread.take(stream);
                }
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                unread.answered.remove(stream);
            }
        });
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        int taken = super.onDataRead(context, streamId, data, padding, endOfStream);
        Http2Stream stream = connection.stream(streamId);
        if (stream == null) {
            return taken;
        }
        if (!answered.isEmpty() && answered.contains(stream)) {
            take(stream);
            return 0;
        }
        return taken;
    }

    private void take(Http2Stream stream) {
        try {
            window.consumeBytes(stream, window.unconsumedBytes(stream));
        } catch (Http2Exception closed) {
            // The connection is closed, so its window does not matter.
        }
    }
}
