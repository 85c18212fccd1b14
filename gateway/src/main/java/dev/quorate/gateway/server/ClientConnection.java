package dev.quorate.gateway.server;

import dev.quorate.gateway.refusals.Refusal;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import javax.net.ssl.SSLException;

/** The last handler of a client's socket. A subclass reads the requests and sends the replies, and has to close the socket itself. Confined to the loop. */
public abstract class ClientConnection extends ChannelInboundHandlerAdapter {
    private final RefusalLog refusals;
    private final String tlsScheme;
    private boolean hasInputEnded;

    /** @param tlsScheme such as {@code https}, for the log */
    protected ClientConnection(RefusalLog refusals, String tlsScheme) {
        this.refusals = refusals;
        this.tlsScheme = tlsScheme;
    }

    /** The gateway stops. The connection must answer what has begun, refuse the rest, and close. */
    protected abstract void stop();

    /** For the connection's {@link Patience}. */
    protected abstract void secondPassed();

    /**
     * Called once, after the client's last bytes. It may still read, so the connection must run the complete requests, answer them, and then close. Only
     * {@link #channelInactive}, after a reset or a failed write, allows it to drop them.
     */
    protected abstract void inputEnded();

    @Override
    public final void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean isEnd = event instanceof ChannelInputShutdownEvent
                || (event instanceof SslCloseCompletionEvent closing && closing.isSuccess());
        if (isEnd && !hasInputEnded) {
            hasInputEnded = true;
            inputEnded();
        }
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof SSLException || failure.getCause() instanceof SSLException) {
            // The exception quotes the client's bytes, which may be a password in plaintext.
            refusals.record(new Refusal(
                    Refusal.Kind.MALFORMED, "TLS failed; clients need " + tlsScheme + ":// and the CA", ""));
        } else if (!(failure instanceof IOException)) {
            refusals.record(new Refusal(Refusal.Kind.FAILED, failure.getClass().getName() + " in a connection", ""));
        }
        var unused = context.channel().close();
    }
}
