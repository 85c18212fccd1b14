package dev.quorate.core.coordination.write;

import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;

/**
 * Mints one shard's dots, the unique names of its writes. Replicas drop a write whose dot they know already, so no dot
 * may repeat: sequence numbers strictly grow within a boot, and a boot number is never used twice (rules.md A2).
 */
public final class DotMint {
    private final ShardRange range;
    private Dot next;

    public DotMint(Actor self, ShardRange range) {
        this.range = range;
        this.next = new Dot(self, sequenceFrom(1));
    }

    /** Continues under a boot number that is on disk. */
    public void use(long boot) {
        Actor self = next.actor();
        next = new Dot(new Actor(self.cluster(), self.node(), boot), sequenceFrom(1));
    }

    public long boot() {
        return next.actor().boot();
    }

    /** The dot the next {@link #mint} returns. */
    Dot peek() {
        return next;
    }

    Dot mint() {
        Dot dot = next;
        next = new Dot(dot.actor(), sequenceFrom(dot.sequence() + 1));
        return dot;
    }

    /** This loop's first sequence number that is not below {@code lowest}. No two loops share one (rules.md C2). */
    private long sequenceFrom(long lowest) {
        return range.isAll() ? lowest : lowest + Math.floorMod(range.loop() - lowest, range.loops());
    }

    /**
     * Whether a client's context covers dots of this boot that were never minted: then it is forged, or from before a
     * restore of this node.
     */
    boolean neverMinted(CausalContext seen) {
        return seen.highest(next.actor()) >= next.sequence();
    }
}
