package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.ClientConnection;
import dev.quorate.gateway.server.ClientSocket;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one client. It reads while its {@link Intake} can decode, and sends the answers of its {@link Pipeline}. Clients resend their commands after
 * a disconnect, so the gateway closes a connection only after QUIT, a malformed request or the end of its input, if the client stalls, and when it stops.
 * Confined to the loop.
 */
final class Connection extends ClientConnection {
    private static final Refusal STOPPING =
            new Refusal(Refusal.Kind.BUSY, "the stop of the gateway", "the gateway is stopping; nothing was written");

    private final Services services;
    private final DuplexChannel channel;
    private final Session session;
    private final Pipeline pipeline;
    private final Intake intake;
    private final ClientSocket socket;
    private @Nullable ByteBuf output;
    private boolean closed;

    Connection(Services services, DuplexChannel channel, long id) {
        super(services.resources().refusals(), "rediss");
        this.services = services;
        this.channel = channel;
        this.socket = new ClientSocket(services.resources(), channel, this::advance);
        this.session = new Session(services, id);
        this.pipeline = new Pipeline(services, socket::wake);
        this.intake = new Intake(services, session, pipeline, socket::wake);
    }

    @Override
    protected void stop() {
        intake.end();
        pipeline.refuseUnstarted(STOPPING);
        socket.wake();
    }

    @Override
    protected void inputEnded() {
        intake.noMoreInput();
        socket.inputEnded();
        socket.wake();
    }

    @Override
    protected void secondPassed() {
        if (!socket.closesStalledReader()) {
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
        socket.wake();
    }

    private void advance() {
        do {
            intake.decode();
            pipeline.startTasks(takesReplies(), socket.unsentBytes());
        } while (answer());
        sendOutput();
        boolean reads = !intake.hasInput();
        if (channel.config().isAutoRead() != reads) {
            services.counts().readingPauses += reads ? 0 : 1;
            channel.config().setAutoRead(reads);
        }
        if (intake.hasEnded() && pipeline.size() == 0 && socket.unsentBytes() == 0 && !closed) {
            socket.linger();
        }
    }

    /** Without a password, or while the gateway is short of memory, a client must read each piece before it gets the next. */
    private boolean takesReplies() {
        return socket.unsentBytes() == 0
                || (socket.unsentBytes() < Pipeline.MOST_UNSENT_BYTES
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
            socket.renewPatience();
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
        if (output.writeBytes(bytes).readableBytes() >= ClientSocket.PIECE_BYTES) {
            sendOutput();
        }
    }

    private void sendOutput() {
        ByteBuf piece = output;
        if (piece == null) {
            return;
        }
        output = null;
        socket.write(piece, () -> {
            if (pipeline.size() > 0 || intake.hasEnded()) {
                socket.wake();
            }
        });
        socket.flush();
    }
}
