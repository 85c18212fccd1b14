package dev.quorate.gateway.server;

import dev.quorate.gateway.refusals.Refusal;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/** The sending side of a client's socket, whatever the protocol. It counts unsent replies in the budget, and gives up on a client that reads none. Confined to the loop. */
public final class ClientSocket {
    /** A reply is sent in pieces of about this size, so that its memory returns while the client reads. */
    public static final int PIECE_BYTES = 64 << 10;

    /** What Netty needs for each piece that waits for the socket. */
    private static final int PIECE_OVERHEAD_BYTES = 256;

    /** A socket that is closed with unread input is reset, and the client may lose the last replies. So the client gets this long to close first. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Refusal NOT_READING =
            new Refusal(Refusal.Kind.LIMIT, "a client that read no reply for " + Patience.SECONDS + " seconds", "");

    private final Resources<?> resources;
    private final DuplexChannel channel;
    private final Runnable advance;
    private final Patience forReading = new Patience();
    private long unsentBytes;
    private boolean scheduled;
    private boolean lingers;
    private boolean hasAllInput;

    /** @param advance does whatever the connection can do now */
    public ClientSocket(Resources<?> resources, DuplexChannel channel, Runnable advance) {
        this.resources = resources;
        this.channel = channel;
        this.advance = advance;
    }

    /** Lets the connection advance soon, but never during this call. A defect then ends only this connection. */
    public void wake() {
        if (!scheduled) {
            scheduled = true;
            resources.loop().execute(() -> {
                scheduled = false;
                try {
                    advance.run();
                } catch (RuntimeException | OutOfMemoryError defect) {
                    channel.pipeline().fireExceptionCaught(defect);
                }
            });
        }
    }

    /** @param sent runs once the system has taken the piece, which needs a {@link #flush} */
    public void write(ByteBuf piece, Runnable sent) {
        int bytes = piece.capacity() + PIECE_OVERHEAD_BYTES;
        unsentBytes += bytes;
        resources.replies().take(bytes);
        var unused = channel.write(piece).addListener(written -> {
            forReading.renew();
            unsentBytes -= bytes;
            resources.replies().release(bytes);
            if (written.isSuccess()) {
                sent.run();
            } else {
                close();
            }
        });
    }

    public void flush() {
        channel.flush();
    }

    /** The memory of the pieces that the system has not taken yet. */
    public long unsentBytes() {
        return unsentBytes;
    }

    public void renewPatience() {
        forReading.renew();
    }

    /** Called once a second. It closes the socket, and returns true, if the client has read nothing for too long. */
    public boolean closesStalledReader() {
        if (unsentBytes == 0 || !forReading.runsOut()) {
            return false;
        }
        forReading.renew();
        resources.refusals().record(NOT_READING);
        close();
        return true;
    }

    public void inputEnded() {
        hasAllInput = true;
        if (lingers) {
            close();
        }
    }

    /** Ends the output, and closes when the client does, or after a second. Further calls do nothing. */
    public void linger() {
        if (lingers) {
            return;
        }
        lingers = true;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        ChannelFuture ended = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
        var unused = ended.addListener(done -> {
            var ignored = hasAllInput ? channel.close() : channel.shutdownOutput();
        });
        resources.loop().after(LINGER_NANOS, this::close);
    }

    public void close() {
        var unused = channel.close();
    }
}
