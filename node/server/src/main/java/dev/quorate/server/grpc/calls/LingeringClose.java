package dev.quorate.server.grpc.calls;

import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Lets the client close a connection first. The last answers may still be in the kernel's buffer when gRPC closes the socket. The client's next frame, such
 * as a window update, would then reset the connection and discard them. This handler belongs at the head of the pipeline.
 */
final class LingeringClose extends ChannelDuplexHandler {
    private final Duration limit;
    private boolean lingering;

    /** @param limit how long a client may keep its end open */
    LingeringClose(Duration limit) {
        this.limit = limit;
    }

    /** A second request, as when the node stops, closes the socket at once. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (lingering || !(context.channel() instanceof DuplexChannel socket) || !socket.isActive()) {
            var unused = context.close(promise);
            return;
        }
        lingering = true;
        Runnable giveUp = () -> {
            var unused = context.close();
        };
        var timer = context.executor().schedule(giveUp, limit.toMillis(), TimeUnit.MILLISECONDS);
        var unused = socket.closeFuture().addListener(closed -> {
            timer.cancel(false);
            promise.trySuccess();
        });
        unused = socket.shutdownOutput();
    }

    /** Nothing could be answered any more. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (lingering) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }
}
