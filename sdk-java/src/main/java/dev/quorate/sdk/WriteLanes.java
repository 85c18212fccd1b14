package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.transport.Line;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One lane per key: a client's writes of a key go one after the other, each with the context that the one before it was answered. So a
 * client's own sequence of writes never conflicts with itself, in the order in which the program made the calls. Keys that no call writes
 * just now have no lane, and their context is in {@link CarriedContexts}. Confined to the client's loop.
 */
final class WriteLanes {
    /** The writes of one key. */
    static final class Lane {
        private final LaneKey key;
        private ByteString context;
        private boolean taken;
        private final Line<Runnable> waiting = new Line<>();

        private Lane(LaneKey key, ByteString context) {
            this.key = key;
            this.context = context;
        }

        /** Of this client's last answered write of the key; empty when there is none. */
        ByteString context() {
            return context;
        }

        /** Remembers what the last write was answered. */
        void answered(ByteString answeredContext) {
            context = answeredContext;
        }

        /** The call whose turn is next; null if none waits. */
        @Nullable
        Call<?> nextCall() {
            return waiting.peek() instanceof LaneTurn turn ? turn.call() : null;
        }

        /** The next call needs no turn of its own, because it goes with the present one. */
        void skipNext() {
            waiting.next();
        }

        /** The node no longer takes the remembered context. */
        void forget() {
            context = ByteString.EMPTY;
        }
    }

    private final Map<LaneKey, Lane> inUse = new HashMap<>();
    private final CarriedContexts carried;
    private final Executor loop;

    WriteLanes(Executor loop, int maxContexts, long maxContextBytes) {
        this.loop = loop;
        this.carried = new CarriedContexts(maxContexts, maxContextBytes);
    }

    /** The lane of a key, to be entered at once. */
    Lane lane(LaneKey key) {
        Lane lane = inUse.get(key);
        if (lane == null) {
            lane = new Lane(key, carried.take(key));
            inUse.put(key, lane);
        }
        return lane;
    }

    /** Runs the writer when all writers of the key before it have left. Returns the ticket by which to {@link #withdraw} until then. */
    long enter(Lane lane, Runnable writer) {
        if (lane.taken) {
            return lane.waiting.join(writer);
        }
        lane.taken = true;
        writer.run();
        return -1;
    }

    /** The writer gives up its place: its time was over before its turn came. */
    void withdraw(Lane lane, long ticket) {
        lane.waiting.leave(ticket);
    }

    /** The writer is done; the next one runs soon, not at once: a thousand that fail in turn would nest a thousand deep. */
    void leave(Lane lane) {
        Runnable next = lane.waiting.next();
        if (next != null) {
            loop.execute(next);
            return;
        }
        lane.taken = false;
        inUse.remove(lane.key);
        if (!lane.context.isEmpty()) {
            carried.add(lane.key, lane.context);
        }
    }

    int contexts() {
        return carried.size() + inUse.size();
    }

    /** Contexts dropped for the bounds; the next write of such a key goes without one. */
    long evictions() {
        return carried.evictions();
    }
}
