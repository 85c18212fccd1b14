package dev.quorate.dynamodb.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.ClientConnection;
import dev.quorate.gateway.server.ClientSocket;
import dev.quorate.gateway.server.Patience;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one client, which speaks HTTP/1.1. Pipelined requests run one after the other, and each begins when the system has taken the answer before it. So
 * a connection holds at most one body or one answer. Confined to the loop.
 */
final class Connection extends ClientConnection {
    private static final byte[] CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n".getBytes(US_ASCII);
    private static final Rejection STOPPING = Rejection.busy("the stop of the gateway", "The gateway is stopping");
    private static final Rejection SLOW_SENDER = Rejection.busy(
            "a slow sender",
            "The request arrived with less than " + Pace.MIN_BYTES_PER_SECOND
                    + " bytes a second, while others waited for its memory");
    private static final Refusal SLOW_READER =
            new Refusal(Refusal.Kind.LIMIT, "a slow reader while others waited for its memory", "");
    private static final Rejection LATE = new Rejection(
            ErrorType.THROTTLING,
            Refusal.Kind.MALFORMED,
            "half a request for " + Patience.SECONDS + " seconds",
            "The request was not complete after " + Patience.SECONDS + " seconds; nothing was written");

    private enum Stage {
        HEAD,
        BODY,
        /** The request has its error already. Most clients send their whole body before they read. */
        SKIPPED_BODY,
        CALL,
        /** The last answer is on its way. */
        END
    }

    private final Services services;
    private final DuplexChannel channel;
    private final ClientSocket socket;
    private final HttpInput input = new HttpInput();
    private final Patience forRequest = new Patience();
    private final Patience forSignature = new Patience();
    private final Pace pace = new Pace();
    private Stage stage = Stage.HEAD;

    /** It stays until its answer is sent. */
    private @Nullable Exchange exchange;

    private boolean keepsAlive;
    private boolean isHead;
    private boolean awaitsContinue;
    private boolean isTrusted;
    private boolean hasAllInput;

    Connection(Services services, DuplexChannel channel) {
        super(services.resources.refusals(), "https");
        this.services = services;
        this.channel = channel;
        socket = new ClientSocket(services.resources, channel, this::advance);
        isTrusted = services.signatures == null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        input.add(context, (ByteBuf) bytes);
        advance();
    }

    @Override
    protected void inputEnded() {
        hasAllInput = true;
        socket.inputEnded();
        socket.wake();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stage = Stage.END;
        input.clear();
        endExchange();
    }

    @Override
    protected void stop() {
        keepsAlive = false;
        if (stage == Stage.BODY || (stage == Stage.CALL && exchange != null && !exchange.hasStarted())) {
            reject(STOPPING);
        }
        if (stage != Stage.CALL) {
            stage = Stage.END;
        }
        socket.wake();
    }

    @Override
    protected void secondPassed() {
        if (socket.closesStalledReader()) {
            return;
        }
        boolean isReading = socket.unsentBytes() > 0;
        boolean isSending = !isReading
                && channel.config().isAutoRead()
                && (stage == Stage.BODY || stage == Stage.SKIPPED_BODY || (stage == Stage.HEAD && input.hasBegun()));
        boolean isInTheWay =
                (isReading || isSending) && pace.isTooSlow() && exchange != null && exchange.keepsOthersWaiting();
        if (isReading && isInTheWay) {
            services.resources.refusals().record(SLOW_READER);
            socket.close();
        } else if (isSending && isInTheWay) {
            reject(SLOW_SENDER);
        } else if (isSending && forRequest.runsOut()) {
            endWith(LATE);
        } else if (!isTrusted && forSignature.runsOut() && stage != Stage.BODY) {
            // Otherwise clients without credentials could keep all connections.
            stage = Stage.END;
        } else {
            return;
        }
        socket.wake();
    }

    private void advance() {
        boolean needsInput = false;
        // An error may wait for a client that first sends the rest of its body.
        while (stage != Stage.END && (socket.unsentBytes() == 0 || stage == Stage.SKIPPED_BODY)) {
            try {
                if (stage == Stage.HEAD) {
                    endExchange();
                }
                if (!(stage == Stage.CALL ? call() : receive())) {
                    needsInput = stage != Stage.CALL && input.peek() == null && !waitsForMemory();
                    break;
                }
            } catch (Rejection rejection) {
                reject(rejection);
            }
        }
        if (needsInput && hasAllInput) {
            stage = Stage.END;
        }
        if (stage == Stage.END) {
            input.clear();
            if (socket.unsentBytes() == 0 && channel.isActive()) {
                endExchange();
                socket.linger();
            }
        }
        // A connection that reads while its call runs notices a reset, and saves two calls of the system.
        channel.config().setAutoRead(needsInput || (input.isEmpty() && !waitsForMemory()));
    }

    private boolean waitsForMemory() {
        return stage == Stage.BODY && exchange != null && exchange.isWaiting();
    }

    /** @return false if it has to wait for input or memory */
    private boolean receive() {
        if (stage == Stage.BODY && exchange != null && !exchange.takes(0)) {
            return false;
        }
        HttpObject next = input.peek();
        if (next == null) {
            inviteBody();
            return false;
        }
        if (next.decoderResult().isFailure()) {
            endWith(Rejection.malformed(
                    "input that is no HTTP",
                    "The request is not HTTP/1.1, or its head is too large: "
                            + next.decoderResult().cause().getMessage()));
        } else if (next instanceof HttpRequest head) {
            input.remove();
            begin(head);
        } else if (stage == Stage.BODY && exchange != null) {
            return append(exchange, (HttpContent) next);
        } else {
            input.remove();
            if (next instanceof LastHttpContent) {
                awaitNext();
            }
        }
        return true;
    }

    private void begin(HttpRequest head) {
        stage = Stage.BODY;
        keepsAlive = HttpUtil.isKeepAlive(head);
        isHead = head.method().equals(HttpMethod.HEAD);
        awaitsContinue = HttpUtil.is100ContinueExpected(head);
        pace.renew();
        exchange = new Exchange(
                services, new Request(head, services.signatures, services.now()), channel.alloc(), socket::wake);
    }

    private void inviteBody() {
        if (stage == Stage.BODY && awaitsContinue) {
            awaitsContinue = false;
            socket.write(Unpooled.wrappedBuffer(CONTINUE), socket::wake);
            socket.flush();
        }
    }

    private boolean append(Exchange receiving, HttpContent piece) {
        int bytes = piece.content().readableBytes();
        awaitsContinue = false;
        if (!receiving.takes(bytes)) {
            return false;
        }
        receiving.append(piece.content());
        pace.moved(bytes);
        input.remove();
        if (piece instanceof LastHttpContent) {
            stage = Stage.CALL;
            receiving.bodyEnded();
            isTrusted = true;
        }
        return true;
    }

    /** @return false if it has to wait for memory or for the answer */
    private boolean call() {
        Answer answer = exchange == null ? null : exchange.advance();
        if (answer == null) {
            return false;
        }
        send(answer);
        awaitNext();
        return true;
    }

    private void reject(Rejection rejection) {
        endExchange();
        // A client that was not invited may or may not send its body, so the next request could not be found.
        keepsAlive &= !awaitsContinue;
        services.resources.refusals().record(rejection.refusal());
        send(Answer.of(channel.alloc(), rejection.error()));
        if (stage == Stage.BODY && !awaitsContinue) {
            stage = Stage.SKIPPED_BODY;
        } else {
            awaitNext();
        }
    }

    private void endWith(Rejection rejection) {
        keepsAlive = false;
        if (stage != Stage.SKIPPED_BODY) {
            reject(rejection);
        }
        stage = Stage.END;
    }

    private void awaitNext() {
        stage = keepsAlive && channel.isActive() ? Stage.HEAD : Stage.END;
        isHead = false;
        forRequest.renew();
    }

    private void send(Answer answer) {
        if (isHead) {
            answer.releaseBody();
        }
        pace.renew();
        for (ByteBuf piece : answer.toPieces(services, keepsAlive)) {
            int bytes = piece.readableBytes();
            socket.write(piece, () -> sent(bytes));
        }
        socket.flush();
    }

    private void sent(int bytes) {
        pace.moved(bytes);
        if (socket.unsentBytes() == 0) {
            socket.wake();
        }
    }

    private void endExchange() {
        if (exchange != null) {
            exchange.close();
            exchange = null;
        }
    }
}
