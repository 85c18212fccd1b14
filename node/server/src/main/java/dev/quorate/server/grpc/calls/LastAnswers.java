package dev.quorate.server.grpc.calls;

import dev.quorate.server.system.TransportErrors;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LifecycleManager;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Sends the last answers of a stream, and then the reason, when gRPC refuses one of its messages. gRPC resets such a stream at once, and the reset would
 * overtake all answers that still wait. So this class drops the reset: the client ends the stream itself when it has the reason, as after every other refusal.
 * Confined to the event loop.
 */
final class LastAnswers extends Http2ConnectionAdapter implements Http2LifecycleManager {
    private final Http2ConnectionHandler handler;
    private final LongConsumer taken;
    /** By stream, until it is closed: the bytes of its waiting answers. With a reset after the reason, clients in Python would report only the reset. */
    private final Map<Integer, Long> waiting = new HashMap<>();

    private LastAnswers(Http2ConnectionHandler handler, LongConsumer taken) {
        this.handler = handler;
        this.taken = taken;
    }

    /** @param taken receives the number of bytes of a stream that were sent, or were dropped with it */
    static LastAnswers of(Http2ConnectionHandler handler, LongConsumer taken) {
        LastAnswers answers = new LastAnswers(handler, taken);
        handler.connection().addListener(answers);
        handler.encoder().lifecycleManager(answers);
        return answers;
    }

    /** The stream has its last answer. Returns false if it is already closed. */
    boolean awaitEndOf(int stream, long bytes) {
        if (handler.connection().stream(stream) == null) {
            return false;
        }
        waiting.put(stream, bytes);
        return true;
    }

    private void left(Http2Stream stream) {
        Long bytes = waiting.replace(stream.id(), 0L);
        if (bytes != null) {
            taken.accept(bytes);
        }
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            left(stream);
        }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        // Each call ends here, and hardly any was refused in the middle.
        if (waiting.isEmpty()) {
            return;
        }
        left(stream);
        waiting.remove(stream.id());
    }

    @Override
    public ChannelFuture resetStream(ChannelHandlerContext context, int stream, long error, ChannelPromise promise) {
        return waiting.containsKey(stream)
                ? promise.setSuccess()
                : handler.resetStream(context, stream, error, promise);
    }

    @Override
    public void closeStreamLocal(Http2Stream stream, ChannelFuture future) {
        handler.closeStreamLocal(stream, future);
    }

    @Override
    public void closeStreamRemote(Http2Stream stream, ChannelFuture future) {
        handler.closeStreamRemote(stream, future);
    }

    @Override
    public void closeStream(Http2Stream stream, ChannelFuture future) {
        handler.closeStream(stream, future);
    }

    @Override
    public ChannelFuture goAway(
            ChannelHandlerContext context, int lastStream, long error, ByteBuf reason, ChannelPromise promise) {
        return handler.goAway(context, lastStream, error, reason, promise);
    }

    @Override
    public void onError(ChannelHandlerContext context, boolean outbound, Throwable cause) {
        TransportErrors.examine(cause);
        handler.onError(context, outbound, cause);
    }
}
