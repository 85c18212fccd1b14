package dev.quorate.server.grpc.calls;

import dev.quorate.core.model.Check;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientQueue;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListener;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection: the answers that wait for the client, and whether it reads. As the handler below HTTP/2 it sees which frames leave. Confined
 * to the event loop.
 */
public final class ClientConnection extends ChannelOutboundHandlerAdapter {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int FRAME_TYPE_AT = 3;
    private static final int DATA_FRAME = 0;

    /** The usual size is the average of this many answers, so that one large value among small ones changes little. */
    private static final int REMEMBERED_ANSWERS = 256;

    /** The average starts as if this many empty answers had been sent. */
    private static final int ASSUMED_ANSWERS = 16;

    /**
     * Concurrent calls of a client while the node refuses some of them. Further calls wait in the client, where they cost the node nothing. A refused client
     * tries again at once, and a thousand such calls would take the node's time.
     */
    private static final int FEW_CALLS = 64;

    /**
     * Limit for the answers under way to a client, by their usual size. More would not arrive sooner, and small answers of peers and to other clients would wait
     * behind them.
     */
    private static final int BYTES_AT_ONCE = 1 << 20;

    /** A client may have this many calls, however large the answers. */
    private static final int LEAST_CALLS = 4;

    /** After this many looks without a refusal, the client may have twice as many calls. */
    private static final int LOOKS_TO_GROW = 10;

    private final Capacity capacity;
    private final ClientQueue queue;
    private final @Nullable Channel channel;
    private final int mostCalls;
    private int calls;
    private int toldCalls;
    /** Calls of many messages, which are not limited: some stay open for as long as a program runs. */
    private int streams;

    /** Calls of feeds that may wait for seconds, and mostly end without values. They take no place of another call. */
    private int longWatches;

    private boolean madeUnaryCall;
    private boolean sentAway;
    private long crowdedAtNanos = System.nanoTime();
    private int looksSinceRefusal;
    private @Nullable ChannelHandlerContext http2Context;
    private @Nullable Http2ConnectionHandler http2;
    private @Nullable LastAnswers lastAnswers;
    private int passingStream;
    private long owedBytes;
    /** Of incomplete requests. */
    private long arrivedBytes;

    /** Of these, the bytes of calls with one request. */
    private long arrivedUnaryBytes;

    private long progress;

    /** By the number of their stream. */
    private final Map<Integer, Runnable> arrivalWatchers = new HashMap<>(0);

    private int underWay;
    /** Of these, operations of MultiGet, MultiWrite and pipelines, which limit themselves. */
    private int ofStreams;

    /** Of the operations under way, values that were read already. */
    private long readBytes;

    private double usualAnswerBytes;
    private int answersSeen = ASSUMED_ANSWERS;

    // Bytes sent to the socket, now and at the last look.
    private long sentBytes;
    private long sentBefore;
    private long waitingBefore;
    private int looksWithoutProgress;

    /**
     * @param channel null for calls without a socket
     * @param mostCalls concurrent calls of the client while none is refused
     */
    ClientConnection(Capacity capacity, ClientQueue queue, @Nullable Channel channel, int mostCalls) {
        this.capacity = capacity;
        this.queue = queue;
        this.channel = channel;
        this.mostCalls = mostCalls;
        this.calls = mostCalls;
        this.toldCalls = mostCalls;
    }

    /** gRPC has taken over the connection. */
    void established() {
        ChannelHandlerContext context =
                channel == null ? null : channel.pipeline().context(Http2ConnectionHandler.class);
        if (context != null) {
            // Before TLS encrypts the frames.
            context.pipeline().addBefore(context.name(), null, this);
            http2Context = context;
            http2 = (Http2ConnectionHandler) context.handler();
            RequestDiscarder.discard(http2);
            lastAnswers = LastAnswers.of(http2, bytes -> owe(-bytes));
        }
    }

    /** Puts a listener before all others that get the frames of the client. */
    public void intercept(BiFunction<Http2ConnectionHandler, ChannelHandlerContext, Http2FrameListener> listener) {
        if (http2 != null && http2Context != null) {
            http2.decoder().frameListener(listener.apply(http2, http2Context));
        }
    }

    /** Where its operations wait for their start. */
    public ClientQueue queue() {
        return queue;
    }

    /** @param stream whose admitted headers gRPC gets now, though later ones may have arrived; 0 afterwards. gRPC runs its interceptors meanwhile, on this thread */
    public void passing(int stream) {
        passingStream = stream;
    }

    boolean isPassing() {
        return passingStream != 0;
    }

    /** The number of the stream whose call starts now; 0 for calls without a socket. */
    int startingStream() {
        if (isPassing()) {
            return passingStream;
        }
        return http2 == null ? 0 : http2.connection().remote().lastStreamCreated();
    }

    /**
     * Call before gRPC resets a stream that was closed with a reason: the waiting answers and the reason are sent first. Returns false if the stream is gone.
     */
    boolean keepLastAnswers(int stream, long bytes) {
        return lastAnswers != null && lastAnswers.awaitEndOf(stream, bytes);
    }

    /** A call of the client was refused for lack of time or memory. */
    void refused() {
        looksSinceRefusal = 0;
        if (calls > FEW_CALLS) {
            calls = FEW_CALLS;
            tellCalls();
        }
    }

    /** @param change 1 when a stream starts, -1 when it ends */
    void streams(int change) {
        streams += change;
        if (toldCalls < mostCalls) {
            tellCalls();
        }
    }

    /** @param change 1 when such a call starts, -1 when it ends */
    public void longWatches(int change) {
        longWatches += change;
        if (change > 0 && toldCalls < allowedCalls()) {
            tellCalls();
        }
    }

    private void tellCalls() {
        int now = allowedCalls();
        if (now != toldCalls && http2 != null && http2Context != null) {
            toldCalls = now;
            Http2Settings settings = new Http2Settings().maxConcurrentStreams(now);
            var unused = http2.encoder().writeSettings(http2Context, settings, http2Context.newPromise());
            http2Context.flush();
        }
    }

    /** Concurrent calls that the client may have now. */
    int allowedCalls() {
        int bySize = (int) Math.max(LEAST_CALLS, BYTES_AT_ONCE / Math.max(1, usualAnswerBytes));
        return Math.min(mostCalls, Math.min(calls, bySize) + streams + longWatches);
    }

    /** Whether the answers to this many reads would reach the limit for one client. */
    public boolean areEnough(int operations) {
        return operations >= LEAST_CALLS && operations * usualAnswerBytes >= BYTES_AT_ONCE;
    }

    /**
     * Whether the next call must wait until operations have ended. HTTP/2 does not ensure that: a client that cancels a call may start another at once, while
     * the node still reads for the first. When the deadlines of a thousand calls pass together, that would be a thousand large answers in memory.
     */
    public boolean hasEnough() {
        return areEnough(underWay - ofStreams - longWatches);
    }

    /** The same for the operations of all its calls. */
    boolean isReadingEnough() {
        return areEnough(underWay);
    }

    /** Call while a stream starts. The watcher runs when a part of a request arrives in that stream, or in a unary call beside it. */
    public void watchArrivals(Runnable watcher) {
        arrivalWatchers.put(startingStream(), watcher);
    }

    public void stopWatchingArrivals(Runnable watcher) {
        arrivalWatchers.values().remove(watcher);
    }

    /** A part of a request has arrived in this stream. */
    void arrived(int stream, long bytes, boolean unary) {
        arrivedBytes += bytes;
        arrivedUnaryBytes += unary ? bytes : 0;
        capacity.arrived(bytes);
        if (!arrivalWatchers.isEmpty()) {
            Runnable own = arrivalWatchers.get(stream);
            (own == null ? arrivalWatchers.values().iterator().next() : own).run();
        }
    }

    /** A request of this size is complete, or cancelled. */
    void completed(long bytes, boolean unary) {
        arrivedBytes -= bytes;
        arrivedUnaryBytes -= unary ? bytes : 0;
        capacity.arrived(-bytes);
        progress++;
    }

    /** Of incomplete requests. */
    public long arrivedBytes() {
        return arrivedBytes;
    }

    /**
     * Whether unary calls are still on the line, or may wait in the client's gRPC for the limit of calls. A ping overtakes them, whereas it waits behind the
     * messages of its own stream. A few open pages are no backlog, however low large answers have made that limit.
     */
    public boolean awaitsUnaryCalls() {
        return arrivedUnaryBytes > 0 || hasOpenHalfOf(Math.max(FEW_CALLS, toldCalls));
    }

    /** Grows whenever a request of the client is complete, or an operation of it begins. It also does while the client reads a backlog of answers, behind which its requests wait. */
    long progress() {
        return progress;
    }

    /** Bytes of answers that wait for the client; negative when it has read them. */
    public void owe(long bytes) {
        owedBytes += bytes;
        Check.state(owedBytes >= 0, "a client has read more than was sent to it");
        capacity.hold(bytes);
    }

    public long owedBytes() {
        return owedBytes;
    }

    /** An operation starts, whose answer will take memory; {@link #ended} follows. */
    public void began(boolean ofStream) {
        underWay++;
        progress++;
        ofStreams += ofStream ? 1 : 0;
        madeUnaryCall |= !ofStream;
        if (isCrowded()) {
            crowdedAtNanos = System.nanoTime();
        }
    }

    /** Bytes of values that were read for an operation under way; negative when it is complete. */
    public void read(long bytes) {
        readBytes += bytes;
    }

    public void ended(boolean ofStream) {
        Check.state(underWay > 0, "more operations of a client ended than began");
        underWay--;
        ofStreams -= ofStream ? 1 : 0;
        queue.wake();
    }

    /** The size of the answer to a complete operation. */
    public void answered(long bytes) {
        answersSeen = Math.min(REMEMBERED_ANSWERS, answersSeen + 1);
        usualAnswerBytes += (bytes - usualAnswerBytes) / answersSeen;
        if (toldCalls > LEAST_CALLS + streams + longWatches && toldCalls * usualAnswerBytes > 2 * BYTES_AT_ONCE) {
            tellCalls();
        }
    }

    /** Of the answers that wait for this client, and of those to its operations under way. */
    long expectedBytes() {
        return owedBytes + Math.max(readBytes, (long) (underWay * usualAnswerBytes));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes
                && bytes.readableBytes() == FRAME_HEADER_BYTES
                && bytes.getByte(bytes.readerIndex() + FRAME_TYPE_AT) == DATA_FRAME) {
            sentBytes += bytes.getUnsignedMedium(bytes.readerIndex());
            progress += owedBytes > BYTES_AT_ONCE ? 1 : 0;
        }
        // The caller looks at its promise.
        var unused = context.write(message, promise);
    }

    /**
     * Checks whether the client has read anything since the last look. Answers to pings do not count.
     *
     * @return the number of looks in a row at which answers waited and the client had read nothing
     */
    int look() {
        if (calls < mostCalls && ++looksSinceRefusal % LOOKS_TO_GROW == 0) {
            calls = Math.min(mostCalls, 2 * calls);
        }
        if (toldCalls < mostCalls) {
            tellCalls();
        }
        ChannelOutboundBuffer buffer = channel == null ? null : channel.unsafe().outboundBuffer();
        long waiting = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        boolean progress = sentBytes != sentBefore || waiting < waitingBefore;
        looksWithoutProgress =
                owedBytes == 0 || progress || waiting == 0 && !waitsForWindow() ? 0 : looksWithoutProgress + 1;
        sentBefore = sentBytes;
        waitingBefore = waiting;
        return looksWithoutProgress;
    }

    /** Whether the client's flow control window is used up. */
    private boolean waitsForWindow() {
        if (http2 == null) {
            return true;
        }
        try {
            Http2RemoteFlowController flow = http2.encoder().flowController();
            return http2.connection().forEachActiveStream(stream -> !flow.hasFlowControlled(stream)) != null;
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Whether the client has made unary calls for keys, has no pipeline or other stream open, and has not been sent away yet. */
    boolean isOfUnaryClient() {
        return madeUnaryCall && streams == 0 && !sentAway;
    }

    /**
     * Whether the connection has been open for that long, and far from its limit of calls. Calls beyond the limit wait in the client, where the node
     * cannot see them, and gRPC fails those at a GOAWAY.
     */
    boolean hasHadRoomFor(Duration time) {
        return !isCrowded() && System.nanoTime() - crowdedAtNanos > time.toNanos();
    }

    /** Half of the limit counts, since a client fills the places of answered calls a round trip later. */
    private boolean isCrowded() {
        return hasOpenHalfOf(toldCalls);
    }

    private boolean hasOpenHalfOf(int limit) {
        return http2 != null && 2L * http2.connection().numActiveStreams() >= limit;
    }

    /** gRPC sends GOAWAY, and closes the socket when all calls have ended, also those that were on their way. */
    void sendAway() {
        sentAway = true;
        if (channel != null) {
            channel.pipeline().addFirst(new LingeringClose(ClientConnections.PATIENCE));
            var unused = channel.close();
        }
    }

    /** Closes the socket at once: a GOAWAY would wait behind the answers that the client does not read. */
    void disconnect() {
        if (channel != null) {
            channel.unsafe().close(channel.voidPromise());
        }
    }

    /** The host without the port, which is different in each connection. */
    String host() {
        return channel != null && channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getHostString()
                : "";
    }

    @Override
    public String toString() {
        return channel == null ? "a client in this process" : String.valueOf(channel.remoteAddress());
    }
}
