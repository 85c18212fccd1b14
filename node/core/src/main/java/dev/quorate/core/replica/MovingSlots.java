package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.runtime.Metrics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The slots that this shard receives, gives away or has given away, as far as that changes what it may hold and answer (rules.md A12). Package {@code transfer}
 * writes this state; requests for keys read it. Confined to the event loop.
 */
public final class MovingSlots {
    /** Lets the receiver of a slot answer a read. */
    public interface ReadProxy {
        void read(Key key, boolean forTouch, Consumer<PeerReply> answer);
    }

    /** Data of a slot that this node neither owns nor receives, since that version of the ring. */
    public record Leftover(RingVersion version, long sinceNanos) {}

    /** The attempt in the marker of a slot that has lost received records. The others stay, but no request of the move is admitted (rules.md R7). */
    public static final int VOIDED = -1;

    private final NodeContext node;
    private final SortedMap<Integer, MoveAttempt> markers = new TreeMap<>();
    private final SortedMap<Integer, Long> heardAtNanos = new TreeMap<>();
    private final SortedMap<Integer, ReadProxy> proxies = new TreeMap<>();
    private final SortedMap<Integer, Leftover> leftovers = new TreeMap<>();
    private final Metrics.Counter unknown;

    MovingSlots(NodeContext node) {
        this.node = node;
        this.unknown = node.metrics().counter("transfers_unknown_total", "Requests refused: unknown transfer");
    }

    /** By slot, the attempt in which this node receives it, or received it. */
    public SortedMap<Integer, MoveAttempt> markers() {
        return markers;
    }

    /** By slot, when its old owner last sent a request. */
    public SortedMap<Integer, Long> heardAtNanos() {
        return heardAtNanos;
    }

    public SortedMap<Integer, Leftover> leftovers() {
        return leftovers;
    }

    /** Whether this node receives the slot, or did: then its records stay, even if it does not own them yet (rules.md A8). */
    public boolean receives(int slot) {
        return markers.containsKey(slot);
    }

    public boolean isVoided(int slot) {
        MoveAttempt marker = markers.get(slot);
        return marker != null && marker.attempt() == VOIDED;
    }

    /** Whether this attempt of the move has this node as its receiver: it is under way, or ended with this node as the owner. */
    boolean admits(int slot, MoveAttempt attempt) {
        boolean admits = attempt.equals(markers.get(slot))
                && (node.ring().state().isUnderWay(slot, attempt.moveId(), attempt.attempt())
                        || node.table().owns(node.self(), slot));
        if (admits) {
            heardAtNanos.put(slot, node.clock().nanos());
        } else {
            refusedUnknown();
        }
        return admits;
    }

    public void refusedUnknown() {
        unknown.increment();
    }

    /** @param proxy answers the reads of the slot from now on, since its receiver may own it already; null if this node does */
    public void proxyReads(int slot, @Nullable ReadProxy proxy) {
        proxies.compute(slot, (same, former) -> proxy);
    }

    public @Nullable ReadProxy proxyOf(int slot) {
        return proxies.isEmpty() ? null : proxies.get(slot);
    }
}
