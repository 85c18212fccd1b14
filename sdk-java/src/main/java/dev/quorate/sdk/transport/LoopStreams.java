package dev.quorate.sdk.transport;

import dev.quorate.proto.kv.v1.PipelineResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stream to each further event loop of a node, while the client keeps the node busy. Any loop serves any key, but passes those of other loops
 * on, which costs the node time. So all of this is optional: at any trouble the streams retire, and the first one carries everything. Confined to
 * the client's loop.
 */
final class LoopStreams {
    /** With fewer operations under way, small batches would cost more than they save. */
    static final int BUSY = 32;

    private static final int MOST_LOOPS = 64;
    private static final int LOOP_BITS = 10;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Behind a proxy or NAT, connections never end where they should. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Opens a channel from a source port that leads to that loop. */
    interface Dialer {
        ManagedChannel open(int loop, int loops);
    }

    private record LoopChannel(int loop, ManagedChannel channel) {}

    private final NodeConnection connection;
    private final Dialer dialer;

    /** Also retired ones, until they have answered what they carry. */
    private final Map<PipelineStream, LoopChannel> open = new LinkedHashMap<>();

    private final List<ManagedChannel> closing = new ArrayList<>();

    /** By loop, the first stream included; empty unless these streams are in use or on their way. */
    private PipelineStream[] byLoop = {};

    private int ungreeted;
    private long busyAtNanos;
    private long notBeforeNanos;
    private long pauseNanos = PAUSE_NANOS;

    LoopStreams(NodeConnection connection, Dialer dialer) {
        this.connection = connection;
        this.dialer = dialer;
        notBeforeNanos = connection.nanos();
    }

    /** The loop of a key at this position on the ring. */
    static int loopOf(long position, int loops) {
        return (int) (position >>> Long.SIZE - LOOP_BITS) * loops >> LOOP_BITS;
    }

    /** The streams for the next batches, by loop: only the first one, until all have been greeted. */
    PipelineStream[] toUse(PipelineStream first, PipelineResponse.Greeting greeting, long nowNanos) {
        if (connection.inFlight() > BUSY) {
            busyAtNanos = nowNanos;
            int loops = greeting.getLoops();
            boolean several = loops > 1 && loops <= MOST_LOOPS && greeting.getLoop() >= 0 && greeting.getLoop() < loops;
            if (several && open.isEmpty() && nowNanos - notBeforeNanos >= 0) {
                openAll(first, greeting, nowNanos);
            }
        }
        return byLoop.length > 0 && ungreeted == 0 ? byLoop : new PipelineStream[] {first};
    }

    /** The stream that would carry an operation for this position now. */
    PipelineStream streamFor(long position, PipelineStream first) {
        return byLoop.length > 0 && ungreeted == 0 ? byLoop[loopOf(position, byLoop.length)] : first;
    }

    private void openAll(PipelineStream first, PipelineResponse.Greeting greeting, long nowNanos) {
        PipelineStream[] streams = new PipelineStream[greeting.getLoops()];
        Arrays.fill(streams, first);
        for (int loop = 0; loop < streams.length; loop++) {
            if (loop != greeting.getLoop()) {
                ManagedChannel channel = dialer.open(loop, streams.length);
                streams[loop] = new PipelineStream(connection, channel, CallOptions.DEFAULT, first.token);
                open.put(streams[loop], new LoopChannel(loop, channel));
            }
        }
        byLoop = streams;
        ungreeted = open.size();
        // One may fail within its start, which retires the others.
        for (PipelineStream stream : List.copyOf(open.keySet())) {
            if (isInUse(stream)) {
                stream.start();
            } else {
                ended(stream, nowNanos);
            }
        }
    }

    /** Empty unless these streams are in use or on their way. */
    PipelineStream[] inUse() {
        return byLoop;
    }

    boolean has(PipelineStream stream) {
        return open.containsKey(stream);
    }

    /** Nothing is sent on a stream before it is known to end at the right loop of the same process. */
    void greeted(PipelineStream stream, PipelineResponse.Greeting greeting, long nowNanos) {
        LoopChannel wanted = open.get(stream);
        if (wanted == null || !isInUse(stream)) {
            return;
        }
        if (!connection.isFromSameProcess(greeting) || greeting.getLoop() != wanted.loop) {
            giveUp(nowNanos);
            return;
        }
        stream.lag.greeted(nowNanos);
        if (--ungreeted == 0) {
            pauseNanos = PAUSE_NANOS;
        }
    }

    void ended(PipelineStream stream, long nowNanos) {
        boolean unexpected = isInUse(stream);
        @Nullable LoopChannel ended = open.remove(stream);
        if (ended != null) {
            closing.removeIf(ManagedChannel::isTerminated);
            closing.add(ended.channel.shutdownNow());
        }
        if (unexpected) {
            giveUp(nowNanos);
        }
    }

    private boolean isInUse(PipelineStream stream) {
        return Arrays.asList(byLoop).contains(stream);
    }

    private void giveUp(long nowNanos) {
        notBeforeNanos = nowNanos + pauseNanos;
        pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 4 * pauseNanos);
        retire();
    }

    List<PipelineStream> stalled(long nowNanos) {
        return open.keySet().stream()
                .filter(stream -> stream.isStalled(nowNanos))
                .toList();
    }

    void retireIfIdle(long nowNanos) {
        if (nowNanos - busyAtNanos > IDLE_NANOS) {
            retire();
        }
    }

    /** They take no more operations, and end when they have answered theirs. */
    void retire() {
        if (byLoop.length == 0) {
            return;
        }
        byLoop = new PipelineStream[0];
        for (PipelineStream stream : List.copyOf(open.keySet())) {
            if (ungreeted > 0) {
                stream.cancel("not needed");
            } else {
                stream.finish();
            }
        }
    }

    void close() {
        byLoop = new PipelineStream[0];
        List<LoopChannel> all = List.copyOf(open.values());
        open.clear();
        all.forEach(each -> closing.add(each.channel.shutdownNow()));
    }

    boolean isTerminated() {
        return closing.stream().allMatch(ManagedChannel::isTerminated);
    }
}
