package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.ClientConnection;
import dev.quorate.gateway.server.Patience;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one client. It reads while its {@link Intake} can decode, and sends the answers of its {@link Pipeline}. Clients resend their commands after
 * a disconnect, so the gateway closes a connection only after QUIT, a malformed request or the end of its input, if the client stalls, and when it stops.
 * Confined to the loop.
 */
final class Connection extends ClientConnection {
    private static final int PIECE_BYTES = 64 << 10;

    /** What Netty needs for each piece that waits for the socket. */
    private static final int PIECE_OVERHEAD_BYTES = 256;

    /** A socket that is closed with unread input is reset, and the client may lose the last replies. So the client gets this long to close first. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Refusal STOPPING =
            new Refusal(Refusal.Kind.BUSY, "the stop of the gateway", "the gateway is stopping; nothing was written");

    private static final Refusal NOT_READING =
            new Refusal(Refusal.Kind.LIMIT, "a client that read no reply for " + Patience.SECONDS + " seconds", "");

    private final Services services;
    private final DuplexChannel channel;
    private final Session session;
    private final Pipeline pipeline;
    private final Intake intake;
    private final Patience forReading = new Patience();
    private @Nullable ByteBuf output;
    private long socketBytes;
    private boolean scheduled;
    private boolean lingers;
    private boolean closed;

    Connection(Services services, DuplexChannel channel, long id) {
        super(services.resources().refusals(), "rediss");
        this.services = services;
        this.channel = channel;
        this.session = new Session(services, id);
        this.pipeline = new Pipeline(services, this::wake);
        this.intake = new Intake(services, session, pipeline, this::wake);
    }

    @Override
    protected void stop() {
        intake.end();
        pipeline.refuseUnstarted(STOPPING);
        wake();
    }

    @Override
    protected void inputEnded() {
        intake.noMoreInput();
        if (lingers) {
            close();
        }
        wake();
    }

    @Override
    protected void secondPassed() {
        if (socketBytes > 0 && forReading.runsOut()) {
            forReading.renew();
            services.resources().refusals().record(NOT_READING);
            close();
        } else {
            intake.secondPassed();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        intake.add((ByteBuf) bytes);
        advance();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        intake.end();
        pipeline.abandon(STOPPING);
        wake();
    }

    private void wake() {
        if (!scheduled) {
            scheduled = true;
            services.loop().execute(() -> {
                scheduled = false;
                try {
                    advance();
                } catch (RuntimeException | OutOfMemoryError defect) {
                    channel.pipeline().fireExceptionCaught(defect);
                }
            });
        }
    }

    private void advance() {
        do {
            intake.decode();
            pipeline.startTasks(takesReplies(), socketBytes);
        } while (answer());
        sendOutput();
        boolean reads = !intake.hasInput();
        if (channel.config().isAutoRead() != reads) {
            services.counts().readingPauses += reads ? 0 : 1;
            channel.config().setAutoRead(reads);
        }
        if (intake.hasEnded() && pipeline.size() == 0 && socketBytes == 0 && !lingers && !closed) {
            lingers = true;
            linger();
        }
    }

    /** Without a password, or while the gateway is short of memory, a client must read each piece before it gets the next. */
    private boolean takesReplies() {
        return socketBytes == 0
                || (socketBytes < Pipeline.MOST_UNSENT_BYTES
                        && session.isAuthenticated()
                        && services.replies().hasRoom(0));
    }

    /** @return whether a job has left the pipeline */
    private boolean answer() {
        boolean any = false;
        while (closed || takesReplies()) {
            Pipeline.Answer answer = pipeline.nextAnswer();
            if (answer == null) {
                break;
            }
            any = true;
            // Most libraries send a whole pipeline before they read, however long that takes.
            forReading.renew();
            intake.release(answer.requestBytes());
            if (!closed) {
                answer.protocol().encode(answer.reply(), this::append);
            }
        }
        return any;
    }

    private void append(byte[] bytes) {
        if (output == null) {
            output = channel.alloc().ioBuffer();
        }
        if (output.writeBytes(bytes).readableBytes() >= PIECE_BYTES) {
            sendOutput();
        }
    }

    private void sendOutput() {
        ByteBuf piece = output;
        if (piece == null) {
            return;
        }
        output = null;
        int bytes = piece.capacity() + PIECE_OVERHEAD_BYTES;
        socketBytes += bytes;
        services.replies().take(bytes);
        var unused = channel.writeAndFlush(piece).addListener(sent -> {
            forReading.renew();
            socketBytes -= bytes;
            services.replies().release(bytes);
            if (!sent.isSuccess()) {
                close();
            } else if (pipeline.size() > 0 || intake.hasEnded()) {
                wake();
            }
        });
    }

    private void linger() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        ChannelFuture ended = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
        var unused = ended.addListener(done -> {
            var ignored = intake.hasAllInput() ? channel.close() : channel.shutdownOutput();
        });
        services.loop().after(LINGER_NANOS, this::close);
    }

    private void close() {
        var unused = channel.close();
    }
}
